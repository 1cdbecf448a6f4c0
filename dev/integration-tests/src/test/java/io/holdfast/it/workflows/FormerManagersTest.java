// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Patience;
import io.holdfast.test.Release;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Programs with process managers that were written for a2bd545d or 37a8bd50. */
@Tag("released")
class FormerManagersTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** The program of all builds. Each credit is parked, and its refusal causes a refund. */
  static final class Bank {
    record Requested() {}

    static final EventSerializer SERIALIZER =
        JsonEventSerializer.of(
            WorkflowEvent.class, Requested.class, Visit.class, Doors.Event.class);
    static final ProcessManager<Void, Void> PAYING =
        ProcessManager.named("Paying")
            .sends(Visit.class)
            .on(
                "Transfer",
                Requested.class,
                (step, requested) ->
                    step.send(step.processId(), new Visit("debit"))
                        .send(step.processId(), new Visit("credit"))
                        .send(step.processId(), new Visit("notice")))
            .onRefused(Visit.class, (step, no) -> step.send(step.processId(), new Visit("refund")));

    static Workflows run(EventStore store, boolean parksCredits) {
      return Workflows.builder(store)
          .service(
              Visit.class,
              Doors.on(
                  store,
                  command -> {
                    if (parksCredits && command.equals(new Visit("credit"))) {
                      throw new IllegalArgumentException("a bug");
                    }
                  }))
          .run(PAYING)
          .start();
    }

    static void request(EventStore store, String id) {
      Blocking.await(store.streams("Transfer", Requested.class).append(id, new Requested()));
    }

    /** Drops the credit of one transfer while the manager is stopped, so it gets no answer. */
    public static void main(String[] arguments) throws IOException {
      ReleasedProgram.asNode(system -> {
        EventStore store = EventStore.builder(system).serializer(SERIALIZER).start();
        Blocking.await(store.ready());
        Workflows workflows = run(store, /* parksCredits= */ true);
        DurableSubscription manager = Blocking.await(workflows.subscription("Paying").started());
        request(store, arguments[0]);
        await()
            .atMost(Patience.WHOLE_JOB)
            .until(() -> Blocking.await(manager.parked()).size() == 1);
        Blocking.await(manager.awaitPassed(Patience.LIMIT));
        Blocking.await(workflows.stop());
        Blocking.await(manager.discardParked(Blocking.await(manager.parked()).get(0)));
        return "dropped";
      });
    }
  }

  private final String keyspace = KEYSPACES.empty();

  private TestCluster start(UnaryOperator<EventStoreBuilder> options) {
    return TestCluster.start(
        CASSANDRA, keyspace, 1, "", builder -> options.apply(builder.serializer(Bank.SERIALIZER)));
  }

  private static boolean isKnown(Object payload) {
    return payload instanceof Bank.Requested
        || payload instanceof Visit
        || payload instanceof Doors.Event
        || payload instanceof WorkflowEvent;
  }

  private static void assertTransfers(EventStore store) {
    Workflows workflows = Bank.run(store, /* parksCredits= */ false);
    get(workflows.subscription("Paying").started());
    Bank.request(store, "1");
    get(workflows.awaitIdle(Patience.LIMIT));
    assertThat(Doors.visitors(store, "1")).containsExactly("debit", "credit", "notice");
  }

  @Test
  void aSubjectFunctionMayRejectUnknownClasses(@TempDir Path folder) throws IOException {
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    MasterKey master = MasterKey.ofFile(Files.writeString(folder.resolve("key"), key));
    try (TestCluster cluster =
        start(builder ->
            builder.encryption(
                master,
                (type, payload) -> {
                  if (!isKnown(payload)) {
                    throw new IllegalArgumentException("no subject for " + payload.getClass());
                  }
                  return Optional.empty();
                }))) {
      assertTransfers(cluster.store(0));
    }
  }

  @Test
  void aSubscriptionWithoutAFilterGetsOnlyKnownClasses() {
    try (TestCluster cluster = start(builder -> builder)) {
      EventStore store = cluster.store(0);
      assertTransfers(store);
      Set<Object> payloads = ConcurrentHashMap.newKeySet();
      DurableSubscription all =
          DurableSubscription.named("all")
              .start(store, item -> completedFuture(payloads.add(item.event().payload())));
      get(all.awaitCaughtUp(Patience.LIMIT));
      assertThat(payloads).contains(new Visit("credit")).allMatch(FormerManagersTest::isKnown);
    }
  }

  /** The second drop is made in a keyspace that a2bd545d has used, as after an upgrade. */
  @Test
  void aDropKeepsTheMeaningOfTheReleaseThatHasStoredIt() throws Exception {
    assertThat(visitorsAfterDropBy("a2bd545d")).containsExactly("debit", "notice");
    assertThat(visitorsAfterDropBy("37a8bd50")).containsExactly("debit", "notice", "refund");
  }

  private List<String> visitorsAfterDropBy(String commit) throws Exception {
    assertThat(
            ReleasedProgram.run(
                new Release(commit),
                TestConfig.node(CASSANDRA, keyspace, "holdfast.subscription.max-attempts = 1"),
                Bank.class,
                commit))
        .isEqualTo("dropped");
    try (TestCluster cluster = start(builder -> builder)) {
      EventStore store = cluster.store(0);
      assertThat(Doors.visitors(store, commit)).containsExactly("debit");
      Workflows workflows = Bank.run(store, /* parksCredits= */ true);
      await().until(() -> Doors.visitors(store, commit).contains("notice"));
      get(workflows.awaitIdle(Patience.LIMIT));
      get(workflows.stop());
      return Doors.visitors(store, commit);
    }
  }
}

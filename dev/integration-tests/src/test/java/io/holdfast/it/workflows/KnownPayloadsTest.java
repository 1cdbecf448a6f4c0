// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A process manager stores no payload of a class that its application does not know. */
@Tag("slow")
@Tag("feed")
class KnownPayloadsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  record Requested() {}

  private static final EventSerializer SERIALIZER =
      JsonEventSerializer.of(WorkflowEvent.class, Requested.class, Visit.class, Doors.Event.class);
  private static final ProcessManager<Void, Void> PAYING =
      ProcessManager.named("Paying")
          .sends(Visit.class)
          .on(
              "Transfer",
              Requested.class,
              (step, requested) ->
                  step.send(step.processId(), new Visit("debit"))
                      .send(step.processId(), new Visit("credit"))
                      .send(step.processId(), new Visit("notice")));

  private final String keyspace = KEYSPACES.empty();

  private TestCluster start(UnaryOperator<EventStoreBuilder> options) {
    return TestCluster.start(
        CASSANDRA, keyspace, 1, "", builder -> options.apply(builder.serializer(SERIALIZER)));
  }

  private static boolean isKnown(Object payload) {
    return payload instanceof Requested
        || payload instanceof Visit
        || payload instanceof Doors.Event
        || payload instanceof WorkflowEvent;
  }

  private static void assertTransfers(EventStore store) {
    Workflows workflows =
        Workflows.builder(store)
            .service(Visit.class, Doors.on(store, command -> {}))
            .run(PAYING)
            .start();
    get(workflows.subscription("Paying").started());
    get(store.streams("Transfer", Requested.class).append("1", new Requested()));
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
      assertThat(payloads).contains(new Visit("credit")).allMatch(KnownPayloadsTest::isKnown);
    }
  }
}

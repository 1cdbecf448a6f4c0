// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestProxies;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.TestClock;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.lang.reflect.InvocationHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A manager with a new function meets a store that has another id, and lacks some of its work. */
@Tag("slow")
class WorkflowRestoreTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  record Placed() {}

  record Rewarded() {}

  private static final Duration TIMEOUT = Duration.ofMinutes(15);
  private static final EventSerializer SERIALIZER =
      JsonEventSerializer.of(
          WorkflowEvent.class, Placed.class, Rewarded.class, Visit.class, Doors.Event.class);
  private static final ProcessManager<Void, Void> ORDERS =
      ProcessManager.named("Orders")
          .sends(Visit.class)
          .on(
              "Order",
              Placed.class,
              (step, it) -> step.sendAfter(TIMEOUT, "out", new Visit(step.processId())));
  private static final ProcessManager<Void, Void> WITH_BONUSES =
      ORDERS.on(
          "Order",
          Rewarded.class,
          (step, it) -> step.send("out", new Visit("bonus " + step.processId())));

  private final TestClock clock = TestClock.at(Instant.now());
  private final String keyspace = KEYSPACES.empty();

  private TestCluster start(String on) {
    return TestCluster.start(
        CASSANDRA, on, 1, "", builder -> builder.clock(clock).serializer(SERIALIZER));
  }

  private Workflows run(EventStore store, ProcessManager<?, ?> manager) {
    return Workflows.builder(store)
        .clock(clock)
        .service(Visit.class, Doors.on(store, command -> {}))
        .run(manager)
        .start();
  }

  private static void append(EventStore store, String id, Object event) {
    get(store.appendBatch(AppendBatchInput.of("Order|" + id, List.of(NewEvent.of(event)))));
  }

  /**
   * One process and all deadlines are written elsewhere, as if their files were backed up earlier.
   */
  private void workBeforeTheBackup(TestCluster.Node node) {
    EventStore store = node.store();
    EventStore lost =
        InMemoryEventStore.builder(node.system()).clock(clock).serializer(SERIALIZER).start();
    EventStore view =
        TestProxies.of(
            store,
            (self, method, arguments) -> {
              Object first = arguments == null ? "" : arguments[0];
              String id =
                  first instanceof AppendBatchInput batch
                      ? batch.streamId()
                      : first instanceof String text ? text : "";
              return method.getName().equals("streams")
                  ? InvocationHandler.invokeDefault(self, method, arguments)
                  : Wrapper.call(
                      id.equals("Orders.process|lost") || id.startsWith("Orders.deadlines|")
                          ? lost
                          : store,
                      method,
                      arguments);
            });
    Workflows workflows = run(view, ORDERS);
    append(store, "ignored", new Rewarded());
    List.of("lost", "deleted").forEach(id -> append(store, id, new Placed()));
    clock.advance(Duration.ofMinutes(2));
    append(store, "kept", new Placed());
    get(workflows.awaitIdle(Patience.LIMIT));
    get(workflows.stop());
    get(store.deleteStream("Orders.process|deleted", ExpectedVersion.any()));
    append(store, "waiting", new Rewarded());
  }

  private void assertOnlyTheLostWorkIsDone(EventStore store) {
    Workflows workflows = run(store, WITH_BONUSES);
    for (int resets = 0; resets < 2; resets++) {
      get(workflows.subscription("Orders").reset(FeedOffset.beginning()));
      get(workflows.awaitIdle(Patience.LIMIT));
      clock.advance(TIMEOUT);
      get(workflows.awaitIdle(Patience.LIMIT));
      assertThat(Doors.visitors(store, "out"))
          .containsExactlyInAnyOrder("kept", "lost", "bonus waiting");
    }
  }

  @Test
  void afterARestore() {
    try (TestCluster cluster = start(keyspace)) {
      workBeforeTheBackup(cluster.node(0));
    }
    CASSANDRA
        .session()
        .execute("DELETE FROM %s.settings WHERE name = 'store-id' IF EXISTS".formatted(keyspace));

    try (TestCluster cluster = start(keyspace)) {
      assertOnlyTheLostWorkIsDone(cluster.store(0));
      assertThat(get(cluster.store(0).getStreamVersion("Orders.start|marks")))
          .as("no mark by time")
          .isOne();
    }
  }

  @Test
  @Tag("feed")
  void inACopyWithOtherLogs() {
    try (TestCluster original = start(keyspace);
        TestCluster copy = start(KEYSPACES.empty())) {
      workBeforeTheBackup(original.node(0));
      List<FeedEvent> all =
          new ArrayList<>(
              get(
                  original
                      .store(0)
                      .readAll(FeedFilter.all(), FeedOffset.streamsFirst())
                      .runWith(Sink.seq(), original.node(0).system())));
      all.removeIf(
          it -> it.event().streamId().equals("Order|deleted")); // Appends cannot copy a deletion.
      Instant now = clock.instant();
      for (FeedEvent item : all) {
        StreamDomainEvent<?> event = item.event();
        clock.set(event.recordedAt());
        get(
            copy.store(0)
                .appendBatch(
                    AppendBatchInput.of(
                        event.streamId(),
                        List.of(
                            new NewEvent<>(
                                event.id(),
                                event.type(),
                                event.payload(),
                                event.metadata(),
                                event.tags())))));
      }
      clock.set(now);

      assertOnlyTheLostWorkIsDone(copy.store(0));
    }
  }
}

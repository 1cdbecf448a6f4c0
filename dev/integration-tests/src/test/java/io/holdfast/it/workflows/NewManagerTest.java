// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.LoggedWarnings;
import io.holdfast.it.fixtures.TestCluster;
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
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A manager that is renamed or added must not act on the store's past unless it says so. */
@Tag("slow")
@Tag("feed")
class NewManagerTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  record Returned() {}

  record Rated() {}

  private static final EventSerializer SERIALIZER =
      JsonEventSerializer.of(
          WorkflowEvent.class, Returned.class, Rated.class, Visit.class, Doors.Event.class);

  private final String keyspace = KEYSPACES.empty();

  private TestCluster deploy() {
    return TestCluster.start(CASSANDRA, keyspace, 1, "", it -> it.serializer(SERIALIZER));
  }

  private static ProcessManager<Void, Void> refunds(String name) {
    return ProcessManager.named(name)
        .sends(Visit.class)
        .on("Order", Returned.class, (step, _) -> step.send("till", new Visit(name)));
  }

  private static Workflows.Builder builder(EventStore store, ProcessManager<?, ?> manager) {
    return Workflows.builder(store).service(Visit.class, Doors.on(store, _ -> {})).run(manager);
  }

  private static List<String> refundsAfter(EventStore store, ProcessManager<?, ?> manager) {
    Workflows workflows = builder(store, manager).start();
    get(workflows.subscription(manager.name()).started());
    get(workflows.awaitIdle(Patience.LIMIT));
    get(workflows.stop());
    return Doors.visitors(store, "till");
  }

  private static void assertRefused(EventStore store, ProcessManager<?, ?> manager) {
    Workflows workflows = builder(store, manager).start();
    assertThat(failure(workflows.subscription(manager.name()).started(), RejectedException.class))
        .hasMessageContainingAll(manager.name(), "Order|1", "storedAs", "FeedOffset.since(");
    get(workflows.stop());
  }

  @Test
  void isRefusedOnlyIfItWouldActOnThePastUnasked() {
    try (TestCluster first = deploy()) {
      get(first.store(0).streams("Order", Returned.class).append("1", new Returned()));
      assertThat(refundsAfter(first.store(0), refunds("Old")))
          .as("a request that came before the manager")
          .containsExactly("Old");
    }

    try (TestCluster second = deploy()) {
      EventStore store = second.store(0);
      assertRefused(store, refunds("New"));
      assertRefused(store, refunds("New"));
      assertRefused(store, refunds("New").storedAs("Odl"));

      refundsAfter(store, refunds("New").storedAs("Old"));
      refundsAfter(store, refunds("New").from(FeedOffset.now()));
      refundsAfter(store, refunds("New"));
      refundsAfter(store, ProcessManager.named("Thanks").on("Order", Rated.class, (it, _) -> it));
      get(DurableSubscription.delete(store, "Old.process"));
      assertThat(refundsAfter(store, refunds("Old"))).containsExactly("Old");

      assertThat(refundsAfter(store, refunds("Chosen").from(FeedOffset.beginning())))
          .containsExactly("Old", "Chosen");
    }
  }

  @Test
  void aNodeThatJoinsANewServiceWaitsForTheFirstNodesManager() {
    try (TestCluster cluster = deploy();
        LoggedWarnings log = new LoggedWarnings()) {
      get(cluster.store(0).streams("Order", Returned.class).append("1", new Returned()));
      Workflows later = builder(cluster.addNode().store(), refunds("Both")).start();
      var started = later.subscription("Both").started().toCompletableFuture();
      await().until(() -> started.isDone() || !log.containing("Both.process").isEmpty());

      builder(cluster.store(0), refunds("Both")).start();
      get(started);
      await().until(() -> Doors.visitors(cluster.store(0), "till").equals(List.of("Both")));
    }
  }

  @Test
  void aTestInMemoryMayAppendFirst() {
    TestClock clock = TestClock.at(Instant.EPOCH);
    try (TestCluster node = deploy()) {
      EventStore store =
          InMemoryEventStore.builder(node.node(0).system())
              .serializer(SERIALIZER)
              .clock(clock)
              .start();
      get(store.streams("Order", Returned.class).append("1", new Returned()));
      clock.advance(Duration.ofDays(1));

      get(builder(store, refunds("Test")).clock(clock).start().awaitIdle(Patience.LIMIT));

      assertThat(Doors.visitors(store, "till")).containsExactly("Test");
    }
  }
}

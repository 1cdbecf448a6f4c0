// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.workflows.Doors.Lock;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.test.Release;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.TestClock;
import io.holdfast.workflows.DeadlineStatus;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Processes go from this build to the latest release, and back. */
@Tag("released")
class WorkflowRollbackTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /**
   * The program of both builds. As a process, it handles all that is due at a time, and is reset.
   */
  static final class Service {
    record Placed() {}

    static final EventSerializer SERIALIZER =
        JsonEventSerializer.of(WorkflowEvent.class, Placed.class, Visit.class, Doors.Event.class);
    static final ProcessManager<Void, Void> LOAN =
        ProcessManager.named("Loan")
            .sends(Visit.class)
            .withSnapshots(new StateSnapshots<>("loan", 1, Void.class, /* interval= */ 2))
            .on(
                "Order",
                Placed.class,
                (step, placed) ->
                    step.send(step.processId(), new Visit("open " + step.processId()))
                        .sendAfter(Duration.ofMinutes(10), step.processId(), new Visit("lend"))
                        .sendAfter(Duration.ofHours(2), step.processId(), new Visit("collect"))
                        .sendAfter(Duration.ofDays(2), step.processId(), new Visit("close"))
                        .end());

    static Workflows run(
        EventStore store,
        InstantSource clock,
        ProcessManager<?, ?> manager,
        Consumer<Doors.Command> before) {
      return Workflows.builder(store)
          .clock(clock)
          .service(Visit.class, Doors.on(store, before))
          .run(manager)
          .start();
    }

    static void catchUpAndReset(Workflows workflows) {
      Duration limit = Patience.LIMIT;
      Blocking.await(workflows.subscription("Loan").replayParked());
      Blocking.await(workflows.awaitIdle(limit));
      Blocking.await(workflows.subscription("Loan").reset(FeedOffset.beginning()));
      Blocking.await(workflows.awaitIdle(limit));
    }

    public static void main(String[] arguments) throws IOException {
      ReleasedProgram.asNode(system -> {
        InstantSource clock = InstantSource.fixed(Instant.parse(arguments[0]));
        EventStore store = EventStore.builder(system).serializer(SERIALIZER).clock(clock).start();
        Blocking.await(store.ready());
        Workflows workflows = run(store, clock, LOAN, command -> {});
        catchUpAndReset(workflows);
        return workflows.deadlines("Loan")
            + " "
            + Blocking.await(workflows.subscription("Loan").parked());
      });
    }
  }

  private final TestClock clock = TestClock.at(Instant.now());
  private final String keyspace = KEYSPACES.empty();

  private TestCluster start() {
    return TestCluster.start(
        CASSANDRA, keyspace, 1, "", builder -> builder.clock(clock).serializer(Service.SERIALIZER));
  }

  @Test
  void noCommandIsLostOrRepeatedAndNoDeadlineFails() throws Exception {
    ProcessManager<?, ?> deleting = Service.LOAN.deleteAfter(Duration.ofHours(1));
    try (TestCluster cluster = start()) {
      EventStore store = cluster.store(0);
      get(Doors.on(store, command -> {}).handle("refused", new Lock(true)));
      Workflows workflows =
          Service.run(
              store,
              clock,
              deleting,
              command -> {
                if (command.equals(new Visit("open parked"))) {
                  throw new IllegalArgumentException("a bug");
                }
              });
      List.of("plain", "refused", "parked")
          .forEach(id ->
              get(store.streams("Order", Service.Placed.class).append(id, new Service.Placed())));
      get(workflows.awaitIdle(Patience.LIMIT));
      clock.advance(Duration.ofMinutes(10));
      get(workflows.awaitIdle(Patience.LIMIT));
      get(Doors.on(store, command -> {}).handle("refused", new Lock(false)));
      get(workflows.stop());
    }

    clock.advance(Duration.ofHours(3));
    String status =
        ReleasedProgram.run(
            Release.latest(),
            TestConfig.node(CASSANDRA, keyspace, ""),
            Service.class,
            clock.instant().toString());
    assertThat(status).isEqualTo(new DeadlineStatus(0, 0, 0) + " []");

    try (TestCluster cluster = start()) {
      EventStore store = cluster.store(0);
      assertThat(Doors.visitors(store, "parked"))
          .containsExactlyInAnyOrder("open parked", "lend", "collect");
      clock.advance(Duration.ofDays(2));
      Service.catchUpAndReset(Service.run(store, clock, deleting, command -> {}));
      assertThat(Doors.visitors(store, "plain"))
          .containsExactly("open plain", "lend", "collect", "close");
      assertThat(Doors.visitors(store, "refused")).containsExactly("collect", "close");
      assertThat(Doors.visitors(store, "parked")).hasSize(4).endsWith("close");
    }
  }
}

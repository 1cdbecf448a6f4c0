// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.TestClock;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two builds of a service in one cluster. The new one schedules a further class of messages. */
@Tag("slow")
@Tag("feed")
class WorkflowRolloutTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  record Rang() {}

  record Timeout() {}

  record Reminder() {}

  private final TestClock clock = TestClock.at(Instant.now());

  private static ProcessManager<Void, Void> manager(boolean isNew) {
    ProcessManager<Void, Void> old =
        ProcessManager.named("Bell")
            .sends(Visit.class)
            .on(
                "House",
                Rang.class,
                (step, rang) ->
                    (isNew ? step.schedule(Duration.ofMinutes(1), new Reminder()) : step)
                        .schedule(Duration.ofMinutes(2), new Timeout()))
            .onDeadline(
                Timeout.class, (step, it) -> step.send(step.processId(), new Visit("timeout")));
    return isNew
        ? old.onDeadline(
            Reminder.class, (step, it) -> step.send(step.processId(), new Visit("reminder")))
        : old;
  }

  private static EventSerializer serializer(boolean isNew) {
    return JsonEventSerializer.of(
        Stream.concat(
                manager(isNew).storedTypes().stream(), Stream.of(Rang.class, Doors.Event.class))
            .toArray(Class<?>[]::new));
  }

  private Workflows run(TestCluster.Node node, boolean isNew) {
    Workflows workflows =
        Workflows.builder(node.store())
            .clock(clock)
            .service(Visit.class, Doors.on(node.store(), command -> {}))
            .run(manager(isNew))
            .start();
    get(workflows.subscription("Bell").started());
    return workflows;
  }

  @Test
  void deadlinesFireBesideAnOldNodeAndAfterARollback() {
    AtomicBoolean isNew = new AtomicBoolean();
    try (TestCluster cluster =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            1,
            "",
            builder -> builder.clock(clock).serializer(serializer(isNew.get())))) {
      EventStore store = cluster.store(0);
      get(run(cluster.node(0), false).awaitIdle(Patience.LIMIT));
      isNew.set(true);
      TestCluster.Node newNode = cluster.addNode();
      Workflows newBuild = run(newNode, true);
      get(store.streams("House", Rang.class).append("1", new Rang()));

      clock.advance(Duration.ofMinutes(1));
      await().until(() -> Doors.visitors(store, "1").equals(List.of("reminder")));

      get(newBuild.awaitIdle(Patience.LIMIT));
      cluster.leave(newNode);
      clock.advance(Duration.ofMinutes(1));
      await().until(() -> Doors.visitors(store, "1").equals(List.of("reminder", "timeout")));
    }
  }
}

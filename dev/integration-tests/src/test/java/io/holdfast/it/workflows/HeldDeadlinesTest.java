// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.WorkflowMetrics;
import io.holdfast.workflows.Workflows;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An event of an unknown process holds back all deadlines, and the node says which one it is. */
@Tag("slow")
@Tag("feed")
class HeldDeadlinesTest extends WorkflowsFixture {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  @Override
  TestCluster.Node start(UnaryOperator<EventStoreBuilder> builder) {
    return TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, "", builder).node(0);
  }

  private static String orderOf(Knocked payment) {
    throw new IllegalArgumentException("no such order");
  }

  @Test
  void theLogTheHealthCheckAndTheMetricNameTheEventBeforeADeadlineIsDue() {
    Duration timeout = Duration.ofMinutes(15);
    Workflows workflows =
        run(
            onRing((step, rang) -> step.sendAfter(timeout, name, new Visit(rang.who())))
                .on("Payment", Knocked.class, HeldDeadlinesTest::orderOf, (step, knock) -> step));
    MeterRegistry meters = new SimpleMeterRegistry();
    WorkflowMetrics.of(workflows).bindTo(meters);
    HoldfastHealthCheck health = new HoldfastHealthCheck(system.classicSystem());
    IntStream.range(0, 20).forEach(order -> ring("" + order, "" + order));

    List<String> warnings =
        warningsDuring(() -> {
          get(store.streams("Payment", Signal.class).append("7", new Knocked("?")));
          await().until(() -> health.recentProblems().containsKey("deadlines-held"));
        });

    String problem = health.recentProblems().get("deadlines-held");
    assertThat(problem)
        .contains(
            "event 1 of stream 'Payment|7'", "holdfast parked replay", "holdfast parked drop");
    assertThat(warnings).contains(problem);
    assertThat(meters.get("holdfast.deadlines.held").tag("stream", "Payment|7").gauge().value())
        .isOne();
    assertThat(visitorsAfter(workflows, timeout)).isEmpty();

    DurableSubscription subscription = workflows.subscription(name);
    get(subscription.discardParked(get(subscription.parked()).get(0)));
    assertThat(visitorsAfter(workflows, Duration.ZERO)).hasSize(20);
    await()
        .until(() ->
            meters.find("holdfast.deadlines.held").gauges().stream()
                .allMatch(it -> it.value() == 0));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A debit is refused, no function receives that, and a credit waits behind it. */
@Tag("slow")
@Tag("feed")
class UnreceivedRefusalsTest extends WorkflowsFixture {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  @Override
  TestCluster.Node start(UnaryOperator<EventStoreBuilder> builder) {
    return TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, "", builder).node(0);
  }

  @BeforeEach
  void emptyThePayersAccount() {
    get(Doors.on(store, command -> {}).handle(name + "payer", new Doors.Lock(true)));
  }

  private Step<Void, Void> transfer(Step<Void, Void> step) {
    return step.send(name + "payer", new Visit("debit")).send(name, new Visit("credit"));
  }

  private ParkedEvent parkedAfterRing(Workflows workflows) {
    ring("1", "a");
    assertThat(visitorsAfter(workflows, Duration.ZERO)).isEmpty();
    List<ParkedEvent> parked = get(workflows.subscription(name).parked());
    assertThat(parked).hasSize(1);
    return parked.getFirst();
  }

  @Test
  void theProcessIsParkedUntilAFunctionReceivesTheRefusal() {
    ProcessManager<Void, Void> manager = onRing((step, _) -> transfer(step));
    Workflows first = run(manager);

    assertThat(parkedAfterRing(first).error())
        .contains("Door|" + name + "payer", "CommandRefusedException", "onRefused", "--never-mind");
    assertThat(get(first.subscription(name).replayParked()).failed()).isOne();
    get(first.stop());

    Workflows second = run(manager.onRefused(Visit.class, (step, _) -> step));
    get(second.subscription(name).replayParked());
    assertThat(visitorsAfter(second, Duration.ZERO)).containsExactly("credit");
  }

  @Test
  void afterTheEndTheErrorNamesEndWhenAnswered() {
    Workflows workflows =
        run(onRing((step, _) -> transfer(step).end()).onRefused(Visit.class, (step, _) -> step));
    assertThat(parkedAfterRing(workflows).error()).contains("endWhenAnswered()");

    get(Doors.on(store, command -> {}).handle(name + "payer", new Doors.Lock(false)));
    get(workflows.subscription(name).replayParked());

    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("credit");
    assertThat(Doors.visitors(store, name + "payer")).containsExactly("debit");
  }

  @Test
  void aSecondAttemptThatEndsItsProcessIsParkedToo() {
    Workflows workflows =
        run(
            onRing((step, _) -> step.send(name + "payer", new Visit("first debit")))
                .onRefused(Visit.class, (step, _) -> transfer(step).end()));

    assertThat(parkedAfterRing(workflows).error()).contains("endWhenAnswered()");
  }

  /** The knock arrives while the reservation is open, so its release waits behind the debit. */
  private Workflows cancelledDuring(ProcessManager.Reaction<Void, Void, Visit> afterReservation) {
    ProcessManager<Void, Void> manager =
        onRing((step, _) -> step.send(name, new Visit("reserve")))
            .onAccepted(
                Visit.class,
                (step, visit) ->
                    visit.visitor().equals("reserve") ? afterReservation.react(step, visit) : step)
            .on(name, Knocked.class, (step, _) -> step.send(name, new Visit("release")).end());
    get(store.streams(name, Signal.class).append("1", new Rang("a"), new Knocked("a")));
    return run(manager);
  }

  @Test
  void theCommandOfALaterEventDoesNotDependOnAChain() {
    Workflows workflows = cancelledDuring((step, _) -> step.send(name + "payer", new Visit("pay")));

    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("reserve", "release");
    assertThat(get(workflows.subscription(name).parked())).isEmpty();
  }

  @Test
  void aDiscardKeepsTheCommandOfALaterEvent() {
    Workflows workflows = cancelledDuring((step, _) -> transfer(step));
    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("reserve");

    DurableSubscription subscription = workflows.subscription(name);
    get(subscription.discardParked(get(subscription.parked()).getFirst()));

    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("reserve", "release");
  }

  @ParameterizedTest
  @EnumSource
  void aDiscardParksNothingAndSaysWhetherTheCreditIsSent(DiscardMeaning meaning) {
    Workflows workflows = run(onRing((step, _) -> transfer(step).endWhenAnswered()));
    DurableSubscription subscription = workflows.subscription(name);

    get(subscription.discardParkedAs(parkedAfterRing(workflows), meaning));

    assertThat(visitorsAfter(workflows, Duration.ZERO))
        .isEqualTo(meaning == DiscardMeaning.NEVER_MIND ? List.of("credit") : List.of());
    assertThat(get(subscription.parked())).isEmpty();
    assertThat(get(workflows.process(name, "1")).orElseThrow().ended()).isTrue();
  }

  @Test
  void neitherATimedCommandNorAnEarlierRefusalParksAnything() {
    Workflows workflows =
        run(
            onRing((step, rang) ->
                step.sendAfter(Duration.ZERO, name + "payer", new Visit("timed debit"))
                    .sendAfter(Duration.ofSeconds(1), name, new Visit("timed " + rang.who()))
                    .send(name, new Visit(rang.who()))
                    .send(name + "payer", new Visit("last"))));

    get(store.streams(name, Signal.class).append("1", new Rang("a"), new Rang("b")));

    assertThat(visitorsAfter(workflows, Duration.ofMinutes(1)))
        .containsExactly("a", "b", "timed a", "timed b");
    assertThat(get(workflows.subscription(name).parked())).isEmpty();
  }
}

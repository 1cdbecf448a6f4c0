// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.internal.workflows.ProcessReader;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.workflows.Input;
import io.holdfast.workflows.ProcessInfo;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order in which the messages of one process run, and that each command gets an answer. */
abstract class QueueContract extends AnswersContract {
  List<String> visitorsAfterPause(Workflows workflows, Runnable meanwhile) {
    idle(workflows);
    pause(workflows);
    meanwhile.run();
    clock.advance(Duration.ofHours(2));
    get(workflows.subscription(name).resume());
    return visitorsAfter(workflows, Duration.ZERO);
  }

  @Test
  void overdueMessagesRunInTheOrderOfTheirTimesAndThenOfTheirDeclaration() {
    Workflows workflows =
        run(
            onRing((step, rang) -> {
              Duration lent = Duration.ofMinutes(Long.parseLong(rang.who()));
              String loan = name + "-" + rang.who();
              return step.sendAfter(lent.plus(TIMEOUT), loan, new Visit("collect"))
                  .sendAfter(lent.plus(TIMEOUT), loan, new Visit("close"))
                  .sendAfter(lent, loan, new Visit("lend"));
            }));
    List<String> loans = IntStream.rangeClosed(1, 60).mapToObj(String::valueOf).toList();

    visitorsAfterPause(workflows, () -> loans.forEach(loan -> ring(loan, loan)));

    assertThat(loans)
        .filteredOn(loan ->
            !Doors.visitors(store, name + "-" + loan).equals(List.of("lend", "collect", "close")))
        .isEmpty();
  }

  @Test
  void theCommandOfALaterEventFollowsAnOverdueTimedCommand() {
    Workflows workflows =
        run(
            onRing((step, rang) ->
                rang.who().equals("lend")
                    ? step.sendAfter(TIMEOUT, name, new Visit("lend"))
                    : step.send(name, new Visit(rang.who()))));

    List<String> visitors =
        visitorsAfterPause(
            workflows,
            () -> {
              ring("1", "lend");
              ring("1", "check");
              clock.advance(TIMEOUT.plusMinutes(1));
              ring("1", "collect");
            });

    assertThat(visitors).containsExactly("check", "lend", "collect");
  }

  private ProcessManager<Void, Void> withTimeout(String firstTarget) {
    return onRing(
            (step, rang) -> step.send(firstTarget, new Visit("1")).schedule(TIMEOUT, new Wake()))
        .onDeadline(Wake.class, (step, wake) -> step.send(name, new Visit("cancelled")).end());
  }

  @Test
  void anOrderOfSixtyLinesThatWasPaidInTimeShipsAfterAnOutage() {
    String stock = name + "stock";
    Workflows workflows =
        run(
            withTimeout(stock)
                .onAccepted(
                    Visit.class,
                    (step, line) ->
                        line.visitor().equals("60")
                            ? step.send(name, new Visit("shipped")).end()
                            : step.send(
                                stock, new Visit("" + (Integer.parseInt(line.visitor()) + 1)))));

    assertThat(visitorsAfterPause(workflows, () -> ring("1", "paid"))).containsExactly("shipped");
  }

  @Test
  void anEndlessLoopOfRetriesMeetsItsTimeout() {
    lock(name + "stock", true);
    Workflows workflows =
        run(
            withTimeout(name + "stock")
                .onRefused(Visit.class, (step, no) -> step.send(no.target(), no.payload())));

    assertThat(visitorsAfterPause(workflows, () -> ring("1", "paid"))).containsExactly("cancelled");
  }

  /** A whisper is a credit with personal data. Its decider fails, so it is parked. */
  private Workflows withParkedCredit(
      ProcessManager.Reaction<Void, Void, Input.Refusal<Whisper>> onRefused) {
    StreamDecider<Whisper, Boolean, Doors.Event> failing =
        new StreamDecider<>() {
          @Override
          public Boolean initialState() {
            return false;
          }

          @Override
          public StatePolicy<Boolean> statePolicy() {
            return StatePolicy.immutable();
          }

          @Override
          public List<Doors.Event> decide(Whisper credit, Boolean state) {
            throw new IllegalArgumentException("a bug");
          }

          @Override
          public Boolean evolve(Boolean state, Doors.Event event) {
            return state;
          }
        };
    Workflows workflows =
        start(
            builder(store)
                .service(
                    Whisper.class,
                    CommandService.of(store.streams("Payee", Doors.Event.class), failing))
                .run(
                    onRing((step, rang) ->
                            step.send(name, new Visit("debit"))
                                .send(name, new Whisper(name, "credit"))
                                .endWhenAnswered())
                        .sends(Whisper.class)
                        .onRefused(Whisper.class, onRefused)));
    ring("1", "transfer");
    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("debit");
    return workflows;
  }

  @Test
  void anErasedCommandIsRefused() {
    Workflows workflows = withParkedCredit((step, no) -> step.send(name, new Visit("refund")));

    get(store.subjects().erase(name));
    get(workflows.subscription(name).replayParked());

    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("debit", "refund");
    assertThat(get(workflows.process(name, "1")).orElseThrow().refusals()).hasSize(1);
  }

  @Test
  void aCompensationThatNeedsTheErasedCommandStaysParkedUntilItIsDiscarded() {
    Workflows workflows =
        withParkedCredit((step, no) -> step.send(name, new Visit(no.payload().words())));

    get(store.subjects().erase(name));
    assertThat(get(workflows.subscription(name).replayParked()).failed()).isOne();
    discardFirst(workflows);

    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("debit");
    ProcessInfo process = get(workflows.process(name, "1")).orElseThrow();
    assertThat(process.ended()).isTrue();
    assertThat(process.refusals()).hasSize(1);
  }

  @Test
  void aDiscardedCommandIsRefused() {
    Workflows workflows =
        withParkedCredit((step, no) -> step.send(name, new Visit("no " + no.payload().words())));

    discardFirst(workflows);

    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("debit", "no credit");
  }

  @Test
  void aCommandThatIsDiscardedAsNeverMindIsNotCompensated() {
    Workflows workflows = withParkedCredit((step, no) -> step.send(name, new Visit("refund")));
    DurableSubscription subscription = workflows.subscription(name);

    get(subscription.discardParkedAs(get(subscription.parked()).get(0), DiscardMeaning.NEVER_MIND));

    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("debit");
    assertThat(get(workflows.process(name, "1")).orElseThrow().ended()).isTrue();
  }

  @Test
  void aRefusalDoesNotReadItsTargetAgain() {
    List<NewEvent<?>> sales = Collections.nCopies(500, NewEvent.of(new Doors.Locked(true)));
    IntStream.range(0, 4)
        .forEach(i -> get(store.appendBatch(AppendBatchInput.of("Door|sold" + name, sales))));
    AtomicInteger read = new AtomicInteger();
    EventStore view =
        watched((arguments, real) ->
            real.get()
                .whenComplete((result, failure) -> {
                  if (result instanceof ReadStreamResult page
                      && arguments.get(0).equals("Door|sold" + name)) {
                    read.addAndGet(page.events().size());
                  }
                }));
    IntStream.range(0, 30).forEach(order -> ring("" + order, "" + order));

    Workflows workflows =
        start(
            builder(view)
                .run(
                    onRing((step, rang) -> step.send("sold" + name, new Visit(rang.who())))
                        .onRefused(Visit.class, (step, no) -> step.send(name, no.payload()))));

    assertThat(visitorsAfter(workflows, Duration.ZERO)).hasSize(30);
    assertThat(read).hasValue(2_000);
    assertThat(get(workflows.process(name, "0")).orElseThrow().refusals().get(0).message())
        .contains("the door is locked");
  }

  @Test
  void aWrapperMayDemandACorrelationIdOnEachEvent() {
    EventStore strict =
        Wrapper.FORWARDING.around(
            store,
            batch ->
                batch
                    .events()
                    .forEach(event ->
                        requireNonNull(event.metadata().correlationId(), "correlation id")));
    Workflows workflows =
        start(
            builder(strict)
                .run(
                    onRing((step, rang) ->
                        step.send(name, new Visit("now"))
                            .sendAfter(TIMEOUT, name, new Visit("later")))));

    IntStream.range(0, 5).forEach(order -> ring("" + order, "a"));

    assertThat(visitorsAfter(workflows, TIMEOUT)).hasSize(10);
  }

  @Test
  void aFailingCommandHoldsBackTheLaterOnes() {
    beforeDecision =
        command -> {
          if (command.equals(new Visit("lend"))) {
            throw new IllegalStateException("Ada has no account");
          }
        };
    Workflows workflows =
        run(
            onRing((step, rang) ->
                step.sendAfter(TIMEOUT, name, new Visit("lend"))
                    .sendAfter(TIMEOUT.plus(TIMEOUT), name, new Visit("collect"))));
    ring("1", "a");

    assertThat(visitorsAfter(workflows, Duration.ofHours(1))).isEmpty();
    ProcessReader reader =
        ProcessReader.of(store, name, (event, type) -> Optional.of(event.payloadAs(type)));
    assertThat(get(reader.process("1")).messages())
        .hasSize(2)
        .allSatisfy(it ->
            assertThat(it.error().orElseThrow())
                .contains("IllegalStateException", "QueueContract", "the node's log")
                .doesNotContain("Ada"));
    beforeDecision = command -> {};
    assertThat(visitorsAfter(workflows, TIMEOUT)).containsExactly("lend", "collect");
  }

  @Test
  void theTimeoutOfAnEndedProcessWaitsForNothing() {
    Workflows workflows = run(orders(order -> {}));
    ring("paid", "paid");
    idle(workflows);
    pay("paid");
    idle(workflows);
    pause(workflows);
    ring("later", "later");
    String slot = name + ".deadlines|0-" + clock.instant().plus(TIMEOUT).getEpochSecond() / 60 % 32;
    assertThat(get(store.streamExists(slot))).isTrue();

    clock.advance(TIMEOUT);

    await().until(() -> !get(store.streamExists(slot)));
  }

  @Test
  void aFinishedProcessGoesAwayAndOnlyALateEventStartsItAnew() {
    Duration day = Duration.ofDays(1);
    lock(name + "locked", true);
    Workflows workflows =
        run(
            onRing((step, rang) ->
                    step.send(name + "locked", new Visit(""))
                        .sendAfter(day.multipliedBy(2), name, new Visit(rang.who()))
                        .end())
                .deleteAfter(day));
    ring("gone", "first");

    assertThat(visitorsAfter(workflows, day)).isEmpty();
    assertThat(visitorsAfter(workflows, day)).containsExactly("first");
    visitorsAfter(workflows, day.minusMillis(1));
    assertThat(stored("gone")).isNotEmpty();
    visitorsAfter(workflows, Duration.ofMillis(1));
    assertThat(stored("gone")).isEmpty();

    visitorsAfterReset(workflows);
    assertThat(stored("gone")).isEmpty();
    get(store.streams(name, Signal.class).append("other", new Knocked("")));
    await().until(() -> !get(store.readStream(name + ".progress|log")).toString().contains("gone"));
    ring("gone", "late");
    assertThat(visitorsAfter(workflows, day.multipliedBy(2))).containsExactly("first", "late");
  }
}

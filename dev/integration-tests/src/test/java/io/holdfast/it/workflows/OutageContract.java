// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import io.holdfast.workflows.WorkflowEvent.ProcessEnded;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** An outage or a failure changes when things happen, and not what happens. */
abstract class OutageContract extends QueueContract {
  private static final Duration DAY = Duration.ofDays(1);

  private Step<Void, Void> visit(Step<Void, Void> step, String visitor) {
    return step.send(name, new Visit(visitor));
  }

  private void failOn(String visitor) {
    beforeDecision =
        command -> {
          if (command.equals(new Visit(visitor))) {
            throw new IllegalArgumentException("a bug");
          }
        };
  }

  @Test
  void theFollowUpOfAnAnswerTakesNoLaterCommandAlong() {
    Workflows workflows =
        run(
            onRing((step, rang) ->
                    rang.who().equals("open")
                        ? visit(step, "open").sendAfter(TIMEOUT, name, new Visit("lend"))
                        : visit(step, rang.who()))
                .onAccepted(
                    Visit.class,
                    (step, it) -> it.visitor().equals("open") ? visit(step, "letter") : step));

    List<String> visitors =
        visitorsAfterPause(
            workflows,
            () -> {
              ring("1", "open");
              clock.advance(TIMEOUT.multipliedBy(2));
              ring("1", "collect");
            });

    assertThat(visitors).containsExactly("open", "letter", "lend", "collect");
  }

  /** A ring begins a contract with daily bills, and a knock cancels it. */
  private ProcessManager<Void, Void> rent(Runnable beforeCancelling) {
    return onRing((step, rang) -> step.schedule(DAY, new Wake()))
        .onDeadline(Wake.class, (step, wake) -> visit(step, "bill").schedule(DAY, new Wake()))
        .on(
            name + "x",
            Knocked.class,
            Knocked::house,
            (step, knock) -> {
              beforeCancelling.run();
              return visit(step, "cancelled").end();
            });
  }

  private List<String> visitorsAfterLateCancellation(Workflows workflows) {
    ring("1", "signed");
    return visitorsAfterPause(
        workflows,
        () -> {
          clock.advance(Duration.ofHours(60));
          pay("1");
        });
  }

  @Test
  void anEventFollowsTheDeadlinesBeforeItsTime() {
    Workflows workflows = run(rent(() -> {}));

    assertThat(visitorsAfterLateCancellation(workflows))
        .containsExactly("bill", "bill", "cancelled");
  }

  @Test
  void anEventThatFailsAfterItsWaitIsParkedAndHoldsBackTheLaterDeadlines() {
    AtomicBoolean isFixed = new AtomicBoolean();
    Workflows workflows =
        run(
            rent(() -> {
              if (!isFixed.get()) {
                throw new IllegalArgumentException("a bug");
              }
            }));

    visitorsAfterLateCancellation(workflows);
    assertThat(visitorsAfter(workflows, DAY)).containsExactly("bill", "bill");
    assertThat(get(workflows.process(name, "1")).orElseThrow().openCommands()).isEmpty();

    isFixed.set(true);
    assertThat(get(workflows.subscription(name).replayParked()).failed()).isZero();
    assertThat(visitorsAfter(workflows, DAY)).containsExactly("bill", "bill", "cancelled");
  }

  /** The cancellation waits for a bill, which waits for a parked payment. */
  private Workflows withWaitingCancellation(AtomicBoolean isFixed) {
    Workflows workflows =
        run(
            rent(() -> {})
                .on(
                    name + "y",
                    Knocked.class,
                    (step, knock) -> {
                      if (!isFixed.get()) {
                        throw new IllegalArgumentException("a bug");
                      }
                      return step;
                    }));
    ring("1", "signed");
    idle(workflows);
    get(store.streams(name + "y", Signal.class).append("1", new Knocked("1")));
    visitorsAfter(workflows, Duration.ofHours(30));
    pay("1");
    assertThat(visitorsAfter(workflows, Duration.ZERO)).isEmpty();
    return workflows;
  }

  @Test
  void anEventMayBeDeletedWhileItWaits() {
    AtomicBoolean isFixed = new AtomicBoolean();
    Workflows workflows = withWaitingCancellation(isFixed);

    get(store.deleteStream(name + "x|till", ExpectedVersion.any()));
    isFixed.set(true);
    get(workflows.subscription(name).replayParked());

    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("bill", "cancelled");
  }

  @Test
  void anEventKeepsItsTurnAfterAnEarlierReleaseHasFailedAtIt() {
    AtomicBoolean isFixed = new AtomicBoolean();
    Workflows workflows = withWaitingCancellation(isFixed);

    List<Object> stored = stored("1");
    EventMetadata failed = EventMetadata.empty().with("failedCommand", true);
    List<NewEvent<?>> memo =
        stored.subList(stored.size() - 2, stored.size()).stream()
            .<NewEvent<?>>map(it -> NewEvent.of(it).withMetadata(failed))
            .toList();
    get(store.appendBatch(AppendBatchInput.of(name + ".process|1", memo)));
    idle(workflows);
    isFixed.set(true);
    get(workflows.subscription(name).replayParked());

    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("bill", "cancelled");
  }

  /** The payment is in time, but its stream is parked, so the manager gets it last. */
  @Test
  void anEventInTimePrecedesADeadlineForWhichALaterEventWaits() {
    AtomicBoolean isFixed = new AtomicBoolean();
    Workflows workflows =
        run(
            onRing((step, rang) ->
                    rang.who().equals("placed")
                        ? step.schedule(TIMEOUT, new Wake())
                        : visit(step, rang.who()))
                .onDeadline(Wake.class, (step, wake) -> visit(step, "timeout"))
                .on(
                    name + "x",
                    Knocked.class,
                    Knocked::house,
                    (step, knock) -> {
                      if (!isFixed.get()) {
                        throw new IllegalArgumentException("a bug");
                      }
                      return visit(step, "paid");
                    }));
    ring("1", "placed");
    idle(workflows);
    pay("1");
    visitorsAfter(workflows, TIMEOUT.multipliedBy(2));
    ring("1", "asked");
    ring("2", "other process");
    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("other process");

    isFixed.set(true);
    get(workflows.subscription(name).replayParked());

    assertThat(visitorsAfter(workflows, Duration.ZERO))
        .containsExactly("other process", "paid", "timeout", "asked");
  }

  @Test
  void anEventFollowsTheAnswersToTheCommandsOfEarlierOnes() {
    lock(name + "stock", true);
    Workflows workflows =
        run(
            onRing((step, rang) ->
                    rang.who().equals("placed")
                        ? step.send(name + "stock", new Visit("reserve"))
                        : visit(step, "shipped"))
                .onRefused(Visit.class, (step, no) -> visit(step, "sold out").end()));

    List<String> visitors =
        visitorsAfterPause(
            workflows,
            () -> {
              ring("1", "placed");
              clock.advance(TIMEOUT);
              ring("1", "paid");
            });

    assertThat(visitors).containsExactly("sold out");
  }

  @Test
  void anEventEndsAnEndlessLoopOfRetries() {
    lock(name + "stock", true);
    Workflows workflows =
        run(
            onRing((step, rang) ->
                    rang.who().equals("placed")
                        ? step.send(name + "stock", new Visit("reserve"))
                        : visit(step, rang.who()).end())
                .onRefused(Visit.class, (step, no) -> step.send(no.target(), no.payload())));

    assertThat(
            visitorsAfterPause(
                workflows, () -> List.of("placed", "cancelled").forEach(it -> ring("1", it))))
        .containsExactly("cancelled");
  }

  /** The first deadline fails, and the second ends the process. */
  private ProcessManager<Void, Void> failingBill(AtomicBoolean isFixed) {
    return onRing((step, rang) -> step.schedule(TIMEOUT, new Total(1)).schedule(DAY, new Wake()))
        .onDeadline(
            Total.class,
            (step, total) -> {
              if (!isFixed.get()) {
                throw new IllegalStateException("a bug");
              }
              return visit(step, "bill");
            })
        .onDeadline(Wake.class, (step, wake) -> visit(step, "ended").end());
  }

  /** Earlier releases let an event end a process whose deadline was failing. */
  @Test
  void aDeadlineThatWasOvertakenBeforeTheUpgradeIsNamed() {
    Workflows workflows = run(failingBill(new AtomicBoolean()));
    Map<String, Long> endedAt =
        Map.of("late", clock.millis() + DAY.toMillis(), "early", clock.millis());
    endedAt.keySet().forEach(id -> ring(id, "a"));
    visitorsAfter(workflows, TIMEOUT);
    endedAt.forEach((id, millis) -> {
      NewEvent<?> end =
          NewEvent.of(new ProcessEnded())
              .withMetadata(EventMetadata.empty().with("inputMillis", millis));
      get(store.appendBatch(AppendBatchInput.of(name + ".process|" + id, List.of(end))));
    });

    assertThat(warningsDuring(() -> visitorsAfter(workflows, DAY)))
        .filteredOn(it -> it.contains("is never delivered"))
        .singleElement()
        .asString()
        .contains("'late'");
  }

  @Test
  void aFailingDeadlineHoldsBackTheLaterOnes() {
    AtomicBoolean isFixed = new AtomicBoolean();
    Workflows workflows = run(failingBill(isFixed));
    ring("1", "a");
    assertThat(visitorsAfter(workflows, DAY)).isEmpty();

    isFixed.set(true);

    assertThat(visitorsAfter(workflows, TIMEOUT)).containsExactly("bill", "ended");
  }

  @Test
  void aCancellationWaitsForAFailingBill() {
    AtomicBoolean isFixed = new AtomicBoolean();
    Workflows workflows =
        run(
            failingBill(isFixed)
                .on(name + "x", Knocked.class, Knocked::house, (it, _) -> it.end()));
    ring("1", "signed");
    visitorsAfter(workflows, TIMEOUT.plusMinutes(1));
    pay("1");
    visitorsAfter(workflows, TIMEOUT);
    assertThat(get(workflows.lateDeadlines(name, 10))).hasSize(1);

    isFixed.set(true);

    assertThat(visitorsAfter(workflows, TIMEOUT)).containsExactly("bill");
    assertThat(get(workflows.process(name, "1")).orElseThrow().ended()).isTrue();
  }

  @Test
  void aDeadlineSurvivesTheDropOfItsProcessesParkedEvents() {
    failOn("mail");
    Workflows workflows =
        run(
            onRing((step, rang) ->
                rang.who().equals("mail")
                    ? visit(step, "mail")
                    : step.sendAfter(Duration.ofDays(7), name, new Visit("payout"))));
    DurableSubscription subscription = workflows.subscription(name);
    ring("1", "mail");
    idle(workflows);
    ring("1", "paid");
    idle(workflows);
    assertThat(get(workflows.waitingEvents(name, "1"))).hasSize(1);

    get(subscription.parked()).stream()
        .sorted(Comparator.comparingLong(ParkedEvent::version).reversed())
        .forEach(event -> get(subscription.discardParked(event)));

    assertThat(visitorsAfter(workflows, Duration.ofDays(7))).containsExactly("payout");
  }

  @Test
  void theAttemptsOfFailingCommandsGrowWithTheirNumber() {
    int commands = 20;
    AtomicInteger attempts = new AtomicInteger();
    beforeDecision =
        command -> {
          attempts.incrementAndGet();
          throw new IllegalArgumentException("a bug");
        };
    Workflows workflows =
        run(
            onRing((first, rang) -> {
              Step<Void, Void> step = first;
              for (int i = 1; i <= commands; i++) {
                step = step.sendAfter(Duration.ofSeconds(i), name, new Visit("" + i));
              }
              return step;
            }));
    ring("1", "a");

    visitorsAfter(workflows, TIMEOUT);

    await().until(() -> workflows.deadlines(name).failing() >= commands);
    assertThat(attempts.get()).isBetween(commands, 4 * commands);
  }
}

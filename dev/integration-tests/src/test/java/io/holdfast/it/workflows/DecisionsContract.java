// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.workflows.Doors.Lock;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandAnswered;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A decision stands, whatever happens to the manager's subscription. */
abstract class DecisionsContract extends DeadlineOrderContract {
  void lock(String door, boolean isLocked) {
    get(Doors.on(store, command -> {}).handle(door, new Lock(isLocked)));
  }

  List<String> visitorsAfterReset(Workflows workflows) {
    idle(workflows);
    get(workflows.subscription(name).reset(FeedOffset.beginning()));
    return visitorsAfter(workflows, Duration.ZERO);
  }

  ProcessManager<Void, Void> visits() {
    return onRing((step, rang) -> step.send(name, new Visit(rang.who())));
  }

  @Test
  void theRefusalOfATimedCommandIsFinal() {
    clock.set(clock.instant().truncatedTo(ChronoUnit.MINUTES).plusSeconds(60));
    ProcessManager<?, ?> manager =
        onRing((step, rang) ->
            step.sendAfter(Duration.ofSeconds(1), name, new Visit("refused"))
                .sendAfter(Duration.ofSeconds(30), name, new Visit("later")));
    lock(name, true);
    Workflows first = run(manager);
    ring("1", "a");
    assertThat(visitorsAfter(first, Duration.ofSeconds(1))).isEmpty();
    lock(name, false);
    get(first.stop());

    Workflows second = run(manager);
    assertThat(visitorsAfter(second, Duration.ofSeconds(30))).containsExactly("later");
    assertThat(visitorsAfterReset(second)).containsExactly("later");
  }

  /** The clock stands still, so all events have the same timestamp. */
  @Test
  void aResetKeepsTheManagersStart() {
    ring("1", "before the start");
    Workflows workflows = run(visits().from(FeedOffset.now()));
    get(workflows.subscription(name).started());
    ring("1", "after the start");
    assertThat(visitorsAfterReset(workflows)).containsExactly("after the start");

    ring("2", "after the reset");
    assertThat(visitorsAfter(workflows, Duration.ZERO))
        .containsExactly("after the start", "after the reset");
  }

  @Test
  void aResetGivesAnAddedFunctionNoEarlierEvents() {
    Workflows first = run(visits());
    get(store.streams(name, Signal.class).append("1", new Knocked("earlier")));
    idle(first);
    get(first.stop());
    clock.advance(Duration.ofSeconds(1));
    get(store.streams(name, Signal.class).append("1", new Knocked("later")));
    clock.advance(Duration.ofSeconds(1));

    Workflows second =
        run(visits().on(name, Knocked.class, (step, it) -> step.send(name, new Visit(it.house()))));
    assertThat(visitorsAfterReset(second)).containsExactly("later");
  }

  @Test
  void onlyALaterEventStartsADeletedProcessAnew() {
    lock(name, true);
    Workflows workflows = run(onRing((step, rang) -> step.send(name, new Visit(rang.who())).end()));
    ring("1", "refused");
    idle(workflows);
    ring("1", "ignored after the end");
    idle(workflows);
    get(store.deleteStream(name + ".process|1", ExpectedVersion.any()));
    lock(name, false);
    assertThat(visitorsAfterReset(workflows)).isEmpty();

    ring("1", "anew");
    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("anew");
  }

  @Test
  void aDiscardedCommandStaysDiscarded() {
    beforeDecision =
        command -> {
          if (command.equals(new Visit("discarded"))) {
            throw new IllegalArgumentException("a bug");
          }
        };
    Workflows workflows =
        run(
            onRing((step, rang) ->
                step.send(name, new Visit("discarded")).send(name, new Visit("next"))));
    ring("1", "a");
    assertThat(visitorsAfter(workflows, Duration.ZERO)).isEmpty();
    DurableSubscription subscription = workflows.subscription(name);
    get(subscription.discardParkedAs(get(subscription.parked()).get(0), DiscardMeaning.NEVER_MIND));
    beforeDecision = command -> {};
    assertThat(visitorsAfterReset(workflows)).containsExactly("next");
  }

  @Test
  void aDiscardedInputStaysDiscarded() {
    AtomicBoolean isFixed = new AtomicBoolean();
    Workflows workflows =
        run(onRing((step, rang) -> step.send(isFixed.get() ? name : "", new Visit(rang.who()))));
    ring("1", "discarded");
    ring("1", "discarded behind it");
    ring("2", "parked");
    idle(workflows);
    DurableSubscription subscription = workflows.subscription(name);
    get(subscription.discardParked(get(subscription.parked()).get(1)));
    discardFirst(workflows);
    isFixed.set(true);
    assertThat(visitorsAfterReset(workflows)).containsExactly("parked");
  }

  @Test
  void aResetThatMightSkipEventsMustBeForced() {
    Workflows workflows = run(visits());
    DurableSubscription subscription = workflows.subscription(name);
    pause(workflows);
    ring("1", "skipped");
    assertThat(failure(subscription.reset(FeedOffset.now()), RejectedException.class))
        .hasMessageContainingAll(name + ".process", "forceReset");

    get(subscription.forceReset(FeedOffset.now()));
    get(subscription.resume());
    ring("1", "later");
    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("later");
  }

  @Test
  void aRenamedManagerGoesOnWhereItWas() {
    ProcessManager.Reaction<Void, Void, Rang> twoVisits =
        (step, rang) ->
            step.send(name, new Visit("now")).sendAfter(TIMEOUT, name, new Visit("later"));
    Workflows before = run(onRing(twoVisits));
    ring("1", "a");
    idle(before);
    get(before.stop());

    ProcessManager<Void, Void> renamed = ProcessManager.named("Renamed").storedAs(name);
    Workflows after = run(renamed.sends(Visit.class).on(name, Rang.class, twoVisits));
    assertThat(visitorsAfter(after, TIMEOUT)).containsExactly("now", "later");
  }

  /** Releases up to 186bd455 sent a timed command alone, and stored no answer. */
  @Test
  void aTimedCommandThatItsTargetHasAlreadyIsNotSentAgain() {
    Workflows workflows =
        run(onRing((step, rang) -> step.sendAfter(TIMEOUT, name, new Visit("a"))));
    ring("1", "a");
    idle(workflows);
    String id = ((ProcessDeadlineSet) stored("1").get(1)).id();
    get(Doors.on(store, command -> {}).handleOnce(name, id, new Visit("a")));

    assertThat(visitorsAfter(workflows, TIMEOUT)).containsExactly("a");
    assertThat(stored("1")).endsWith(new ProcessCommandAnswered(id, true));
  }

  @Test
  @Tag("slow")
  void aLongProcessBeginsAtItsSnapshotAndStillKnowsItsFirstInput() {
    ProcessManager<?, ?> manager =
        ProcessManager.named(name, new Total(0), Counted.class, (sum, it) -> new Total(sum.n() + 1))
            .withSnapshots(StateSnapshots.of("total", 1, Total.class))
            .on(
                name,
                Rang.class,
                (step, rang) -> {
                  Step<Total, Counted> next = step;
                  for (int i = 0; i < 300; i++) {
                    next = next.record(new Counted(""));
                  }
                  return next;
                });
    String stream = name + ".process|1";
    Workflows first = run(manager);
    for (int i = 0; i < 10; i++) {
      ring("1", "a");
      idle(first);
    }
    get(first.stop());
    StreamInfo info = get(store.getStreamInfo(stream));
    Function<String, Long> savedAt =
        part -> get(store.readSnapshot(info, part, 1)).map(StreamSnapshot::version).orElse(0L);
    await()
        .until(() ->
            savedAt.apply("total.whole.open") >= Math.max(2_000, savedAt.apply("total.whole")));

    AtomicLong lowestRead = new AtomicLong(Long.MAX_VALUE);
    EventStore view =
        watched((arguments, real) -> {
          if (arguments.get(0).equals(stream)
              && arguments.size() > 1
              && arguments.get(1) instanceof ReadStreamOptions range) {
            lowestRead.accumulateAndGet(range.fromVersion(), Math::min);
          }
          return real.get();
        });
    Workflows second = start(builder(view).run(manager));
    ring("1", "a");
    idle(second);
    assertThat(lowestRead).hasValueGreaterThanOrEqualTo(2_000);
    visitorsAfterReset(second);
    assertThat(get(second.process(name, "1")).orElseThrow().state()).isEqualTo(new Total(3_300));
  }

  /** A restore of a backup from before the deployment looks like this. */
  @Test
  void aFunctionThatIsAddedDuringAResetGetsNoEarlierEvents() {
    Workflows first = run(visits());
    get(store.streams(name, Signal.class).append("1", new Knocked("earlier")));
    ring("2", "once");
    idle(first);
    pause(first);
    get(first.subscription(name).reset(FeedOffset.beginning()));
    get(first.stop());
    clock.advance(Duration.ofSeconds(1));
    get(store.streams(name, Signal.class).append("1", new Knocked("later")));

    Workflows second =
        run(visits().on(name, Knocked.class, (step, it) -> step.send(name, new Visit(it.house()))));
    get(second.subscription(name).resume());
    assertThat(visitorsAfter(second, Duration.ZERO)).containsExactly("once", "later");
  }

  @Test
  void aClosedProcessSendsEachTimedCommandOnce() {
    Workflows workflows =
        run(
            onRing((step, rang) ->
                step.sendAfter(TIMEOUT, name, new Visit("refused"))
                    .sendAfter(TIMEOUT.multipliedBy(2), name, new Visit("accepted"))));
    lock(name, true);
    ring("1", "a");
    idle(workflows);
    get(store.closeStream(name + ".process|1", ExpectedVersion.any()));
    assertThat(visitorsAfter(workflows, TIMEOUT)).isEmpty();
    lock(name, false);
    assertThat(visitorsAfter(workflows, TIMEOUT)).containsExactly("accepted");
    assertThat(visitorsAfterReset(workflows)).containsExactly("accepted");
    assertThat(workflows.deadlines(name).failing()).isZero();
  }

  @Test
  void anEndedProcessSendsItsTimedCommandWithoutTheClassesOfItsEvents() {
    Workflows first =
        run(
            ProcessManager.named(name, 0, Counted.class, (count, event) -> count + 1)
                .sends(Visit.class)
                .on(
                    name,
                    Rang.class,
                    (step, rang) ->
                        step.record(new Counted(""))
                            .sendAfter(TIMEOUT, name, new Visit("a"))
                            .end()));
    ring("1", "a");
    idle(first);
    get(first.stop());
    assertThat(visitorsAfter(run(visits()), TIMEOUT)).containsExactly("a");
  }

  @Test
  void aResetGivesAFunctionThatHasReturnedNoEventsOfItsAbsence() {
    ProcessManager<Void, Void> bonuses =
        visits().on(name, Knocked.class, (step, it) -> step.send(name, new Visit("bonus")));
    for (ProcessManager<Void, Void> build : List.of(bonuses, visits(), bonuses)) {
      Workflows workflows = run(build);
      idle(workflows);
      clock.advance(Duration.ofSeconds(1));
      IntStream.range(0, 10)
          .forEach(i -> get(store.streams(name, Signal.class).append("" + i, new Knocked(""))));
      idle(workflows);
      get(workflows.stop());
    }

    assertThat(visitorsAfterReset(run(bonuses))).hasSize(20);
  }

  @Test
  void onlyDeletingItsStartLetsAManagerActOnItsPast() {
    ring("1", "before the start");
    Workflows workflows = run(visits().from(FeedOffset.now()));
    idle(workflows);
    ring("2", "after the start");
    idle(workflows);
    get(workflows.subscription(name).forceReset(FeedOffset.since(Instant.EPOCH)));
    idle(workflows);
    get(workflows.subscription(name).reset(FeedOffset.streamsFirst()));
    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("after the start");

    get(store.deleteStream(name + ".start|marks", ExpectedVersion.any()));
    get(store.deleteStream(name + ".process|2", ExpectedVersion.any()));

    assertThat(visitorsAfterReset(workflows))
        .containsExactly("after the start", "before the start");
    assertThat(stored("2")).isEmpty();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static io.holdfast.internal.errors.Invariant.AT_MOST_ONCE;
import static io.holdfast.internal.errors.Invariant.WHOLE_FEED;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.handler.EventHandling;
import io.holdfast.internal.subscription.instance.InstanceInput.Signal;
import io.holdfast.internal.subscription.instance.InstanceState.Broken;
import io.holdfast.internal.subscription.instance.InstanceState.Busy;
import io.holdfast.internal.subscription.instance.InstanceState.Closed;
import io.holdfast.internal.subscription.instance.InstanceState.Ended;
import io.holdfast.internal.subscription.instance.InstanceState.Following;
import io.holdfast.internal.subscription.instance.InstanceState.HandingOver;
import io.holdfast.internal.subscription.instance.InstanceState.Idle;
import io.holdfast.internal.subscription.instance.InstanceState.Leaving;
import io.holdfast.internal.subscription.instance.InstanceState.Phase;
import io.holdfast.internal.subscription.instance.InstanceState.Placed;
import io.holdfast.internal.subscription.instance.InstanceState.Reading;
import io.holdfast.internal.subscription.instance.InstanceState.Resting;
import io.holdfast.internal.subscription.instance.InstanceState.Skipping;
import io.holdfast.internal.subscription.node.SubscriptionSettings;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one instance of a durable subscription. An <em>instance</em> is a worker
 * that feeds one share of the streams to the application's handler. This class is a pure function
 * from a state and an input to the next state and a list of effects, which {@link InstanceRunner}
 * carries out. So a simulation can test every interleaving.
 *
 * <p>An instance has one step in flight at a time, so the handler is never called twice at once. An
 * input only changes the state. Then, if no step is in flight, {@link Update#proceed} picks the
 * next one. So a pause, a reset, a new deployment or a stop never interrupts a step. The steps come
 * in this order:
 *
 * <ol>
 *   <li>{@code Take} the instance's row in Cassandra from its previous owner, and {@code Open} the
 *       stored offset.
 *   <li>{@code Offer} events to the handler, or {@code Park} them, which stores them for a later
 *       replay. At each poll, {@code Inspect} the stored progress for outside changes. After an
 *       unknown outcome or a new {@link DesiredState}, such as a reset, {@code Open} again.
 *   <li>Store a last <em>report</em>, which is a checkpoint with a status. If the number of
 *       instances changes, {@code HandOver} the offset to the new ones.
 * </ol>
 *
 * <p>Whenever a reset or restore may have undone events, the effect {@code SuspendAnswers} makes
 * callers of {@code awaitHandled} wait. {@code ResumeAnswers} follows once the instance knows its
 * offset again.
 *
 * @param number the index of this instance
 * @param instances the number of instances, which determines this one's share of the streams
 * @param maxEvents the most events of a batch, or {@link EventHandling#ONE_BY_ONE}
 * @param storesOffsets whether the handler stores the offset in its own transactions
 */
record InstanceMachine(
    SubscriptionSettings settings,
    int number,
    int instances,
    int maxEvents,
    boolean storesOffsets) {
  /** The status reports a step as hanging after this many heartbeat intervals. */
  private static final int OVERDUE_HEARTBEATS = 6;

  /**
   * A feed that has been open without trouble for this many heartbeat intervals counts as healthy.
   */
  private static final int STEADY_HEARTBEATS = 2;

  /** A batch that was halved after a failure grows by a sixteenth with each success. */
  private static final int GROWTH_DIVISOR = 16;

  /** Replaces a step's {@code overdueAt} once the status shows it as hanging. It is never due. */
  private static final Instant ALREADY_OVERDUE = Instant.MAX;

  record Transition(InstanceState state, List<Effect> effects) {}

  /** The state before the first input, which should be {@link Signal#POLLED}. */
  InstanceState initial(Subscription known, Instant now) {
    return new InstanceState(
        new Idle(),
        new Closed(),
        ReportSchedule.OFF,
        InstanceProgress.startingAt(known.generation(), known.beginning()),
        /* wanted= */ null,
        /* followed= */ null,
        /* isStopping= */ false,
        /* isInspectionDue= */ false,
        maxEvents,
        now,
        Optional.empty());
  }

  /** The events of a call that the status shows as hanging; none if there is no such call. */
  static List<Delivery> hangingEvents(InstanceState state) {
    return state.phase() instanceof Busy busy
            && busy.overdueAt().equals(ALREADY_OVERDUE)
            && busy.step() instanceof Effect.Offer offer
        ? offer.events()
        : List.of();
  }

  Transition on(InstanceState state, InstanceInput input, Instant now) {
    return state.phase() instanceof Ended
        ? new Transition(state, List.of())
        : new Update(this, state, now).apply(input);
  }

  /** Processes one input, on a mutable copy of the {@link InstanceState}. */
  private static final class Update {
    private final InstanceMachine machine;
    private final SubscriptionSettings settings;
    private final Instant now;
    private final List<Effect> effects = new ArrayList<>();
    private Phase phase; // Busy means that a step is in flight.
    private Reading reading; // The state of the feed; Following means that it is open.
    private ReportSchedule reports;
    private InstanceProgress progress;
    private @Nullable DesiredState latestDesired; // Null until the instance's row is taken.
    private @Nullable DesiredState activeDesired; // Catches up between two steps.
    private boolean isStopping;
    private boolean isInspectionDue;
    private int batchSize;
    private Instant movedAt; // When the offset last moved, or a later one was sought.
    private Optional<String> retryStatus; // Describes a failed event that is still retried.

    Update(InstanceMachine machine, InstanceState state, Instant now) {
      this.machine = machine;
      this.settings = machine.settings;
      this.now = now;
      this.phase = state.phase();
      this.reading = state.reading();
      this.reports = state.checkpoint();
      this.progress = state.progress();
      this.latestDesired = state.wanted();
      this.activeDesired = state.followed();
      this.isStopping = state.isStopping();
      this.isInspectionDue = state.isInspectionDue();
      this.batchSize = state.maxEvents();
      this.movedAt = state.movedAt();
      this.retryStatus = state.retried();
    }

    private InstanceState state() {
      return new InstanceState(
          phase,
          reading,
          reports,
          progress,
          latestDesired,
          activeDesired,
          isStopping,
          isInspectionDue,
          batchSize,
          movedAt,
          retryStatus);
    }

    Transition apply(InstanceInput input) {
      switch (input) {
        case Signal signal -> signalled(signal);
        case InstanceInput.Defined defined -> desiredRead(defined.desired());
        case InstanceInput.Retrying retrying -> recordRetried(retrying.event());
        case InstanceInput.Delivered delivered ->
            changeBacklog(empty -> Backlog.of(delivered.deliveries()));
        case InstanceInput.FeedWaits waits -> heldUp(waits);
        case InstanceInput.FeedEnded ended -> {
          closeFeed();
          reading = new Broken(ended.error());
        }
        case InstanceInput.NothingBetween gap -> skipIfStillIdle(gap);
        case InstanceInput.Reported reported ->
            reports =
                isLast(reported.report()) ? ReportSchedule.OFF : ReportSchedule.written(reported);
        case InstanceInput.NotReported failed when isLast(failed.report()) ->
            // The last report is not retried.
            reports = ReportSchedule.OFF;
        case InstanceInput.NotReported failed -> {
          effects.add(new Effect.Warn("store its offset", failed.error()));
          reports = reports.failed(settings, effects::add);
        }
        default -> { // All other inputs are results of the step in flight, as some signals are.
          Busy busy = (Busy) phase;
          phase = new Idle();
          completed(busy, input);
        }
      }
      proceed();
      if (!(phase instanceof Ended)) {
        boolean isDue = input == Signal.REPORT_DUE;
        reports = reports.next(progress, state().isWaiting(), isDue, settings, effects::add);
      }
      return new Transition(state(), effects);
    }

    private static boolean isLast(Effect.Report report) {
      return report.progress().state() == State.STOPPED;
    }

    private void signalled(Signal signal) {
      switch (signal) {
        case STOP -> isStopping = true;
        case POLLED -> polled();
        case RESTED ->
            phase = phase instanceof Resting || phase instanceof HandingOver ? new Idle() : phase;
        case REPORT_DUE -> {} // apply() passes it to the schedule.
        // The shared heartbeat no longer keeps the report fresh, so a new report is due.
        case PULSE_ENDED ->
            reports = reports.mode() == ReportSchedule.Mode.PULSE ? ReportSchedule.FIRST : reports;
        case SUPERSEDED -> end(/* isReplaced= */ false); // Another owner has taken the row.
        // The remaining signals are results of the step in flight.
        case INSPECTED -> inspected();
        case OUTDATED -> reopen(); // Stored progress, the build or a key has changed.
        case STILL_HANDING_OVER -> {
          phase = new HandingOver();
          effects.add(new Effect.Wake(Signal.RESTED, settings.pollInterval()));
        }
        case HANDED_OVER -> end(/* isReplaced= */ !isStopping);
      }
    }

    /**
     * Ends an inspection. Without events, no success would ever clear an old failure from the
     * status. So it is cleared here, when an {@link #obstacle} replaces it, or when the feed has
     * been open for so long that it would have failed again by now.
     */
    private void inspected() {
      phase = new Idle();
      isInspectionDue = false; // Otherwise slow inspections could starve the events.
      boolean mayFailAgain = reading instanceof Following open && now.isBefore(open.steadyAt());
      if (!mayFailAgain && reading instanceof Following open) {
        reading = new Following(open.backlog(), open.steadyAt(), /* obstacle= */ Optional.empty());
      }
      boolean isFailureOutdated = !mayFailAgain || obstacle().isPresent();
      if (isFailureOutdated && state().isWaiting()) {
        progress = withoutOwnFailure(progress);
      }
    }

    /**
     * Records why the feed waits. The next inspection shows it, so there is at most one report per
     * poll.
     */
    private void heldUp(InstanceInput.FeedWaits waits) {
      if (reading instanceof Following following) {
        Instant steadyAt = newSteadyAt().plus(waits.interval());
        reading = new Following(following.backlog(), steadyAt, Optional.of(waits.cause()));
      }
    }

    /**
     * Shows a retried event in the status, unless the instance has a failure or a hanging call to
     * show.
     */
    private void recordRetried(Optional<String> event) {
      boolean isOverdue = phase instanceof Busy busy && busy.overdueAt().equals(ALREADY_OVERDUE);
      if (!event.equals(retryStatus) && !isOverdue) {
        retryStatus = event;
        if (reading instanceof Following && progress.attempts() == 0) {
          progress = withoutOwnFailure(progress);
        }
      }
    }

    private Instant newSteadyAt() {
      return now.plus(settings.heartbeatInterval().multipliedBy(STEADY_HEARTBEATS));
    }

    /**
     * Trouble other than a failed step: the feed is blocked, or an event is retried in the
     * background.
     */
    private Optional<String> obstacle() {
      return reading instanceof Following following
          ? following.obstacle().or(() -> retryStatus)
          : Optional.empty();
    }

    /**
     * Clears a step's failure. An obstacle stays: the feed may deliver some streams and block
     * others.
     */
    private InstanceProgress withoutOwnFailure(InstanceProgress reached) {
      return obstacle().isPresent()
          ? reached.retrying(0, obstacle().get())
          : reached.in(healthyState());
    }

    private void desiredRead(DesiredState desired) {
      if (latestDesired != null) { // The first one comes with the result of Take.
        if (!desired.generation().equals(latestDesired.generation())) {
          effects.add(new Effect.SuspendAnswers());
        }
        latestDesired = desired;
      }
    }

    private void polled() {
      isInspectionDue = true;
      showOverdueStep();
      // An idle instance must still advance its offset, or retention could delete no logs.
      boolean isLongIdle = awaitsEvents() && !now.isBefore(movedAt.plus(settings.idleTime()));
      if (activeDesired != null && isLongIdle) {
        movedAt = now;
        effects.add(new Effect.Seek(activeDesired, progress.offset())); // May yield NothingBetween.
      }
    }

    private void showOverdueStep() {
      if (phase instanceof Busy busy && !isLeaving() && !now.isBefore(busy.overdueAt())) {
        phase = new Busy(busy.step(), busy.beganAt(), ALREADY_OVERDUE);
        String delay =
            busy.step() instanceof Effect.Offer offer
                ? "its handler has not completed " + Backlog.describe(offer.events())
                : describeStorageDelay();
        String before =
            progress.attempts() == 0 ? "" : "; the last failure was: " + progress.error();
        progress = progress.retrying(progress.attempts(), delay + before);
      }
    }

    /** A handler's offsets may wait for a call of a replay, or of the instance's former run. */
    private String describeStorageDelay() {
      return "the store of its progress does not answer"
          + (machine.storesOffsets ? ", or an earlier call of its handler hangs" : "");
    }

    private boolean awaitsEvents() {
      return reading instanceof Following following && following.backlog().isEmpty();
    }

    private void skipIfStillIdle(InstanceInput.NothingBetween gap) {
      if (activeDesired != null
          && activeDesired.isEquivalent(gap.desired())
          && awaitsEvents()
          && gap.from().equals(progress.offset())) {
        closeFeed();
        reading = new Skipping(gap.later());
      }
    }

    private void completed(Busy busy, InstanceInput result) {
      switch (result) {
        case InstanceInput.Taken taken -> taken(taken);
        case InstanceInput.Opened opened -> opened(opened.offset());
        case InstanceInput.Passed passed -> passed(passed, Duration.between(busy.beganAt(), now));
        case InstanceInput.MustPark parking -> changeBacklog(backlog -> backlog.parking(parking));
        case InstanceInput.Refused refused -> refused(refused);
        case InstanceInput.MovedOn moved ->
            progress = progress.at(progress.generation(), moved.offset());
        default -> stepFailed(busy.step(), ((InstanceInput.Failed) result).error());
      }
    }

    private void stepFailed(Effect.Step step, String error) {
      if (step instanceof Effect.HandOver) {
        effects.add(new Effect.Warn("hand its slices over", error));
        signalled(Signal.STILL_HANDING_OVER);
      } else {
        if (step instanceof Effect.Offer offer) {
          shrink(offer.events());
        }
        closeFeed(); // The outcome is unknown, so the stored offset must be opened again.
        fail(step instanceof Effect.Take ? "start" : "go on", error);
      }
    }

    private void taken(InstanceInput.Taken taken) {
      Subscription definition = taken.desired().definition();
      latestDesired = taken.desired();
      activeDesired = taken.desired();
      if (definition.instances() == machine.instances) { // Otherwise proceed() leaves.
        FeedOffset offset = definition.offsetOf(machine.number, taken.last());
        progress = InstanceProgress.startingAt(definition.generation(), offset).in(healthyState());
        // A report would replace the final offset of a handover.
        reports = definition.isRescaling() ? ReportSchedule.OFF : ReportSchedule.FIRST;
      }
    }

    private void opened(FeedOffset offset) {
      DesiredState desired = requireNonNull(activeDesired);
      progress = progress.at(progress.generation(), offset);
      isInspectionDue = false;
      if (desired.generation().equals(requireNonNull(latestDesired).generation())) {
        effects.add(new Effect.ResumeAnswers());
      }
      if (desired.definition().paused()) {
        reading = new Placed(); // The offset is known, but the feed stays closed.
      } else {
        reading = new Following(Backlog.EMPTY, newSteadyAt(), Optional.empty());
        effects.add(new Effect.Follow(desired, offset));
      }
    }

    private void passed(InstanceInput.Passed passed, Duration time) {
      boolean crashWouldRepeatThem = !machine.storesOffsets;
      progress = withoutOwnFailure(progress.after(passed.events(), time, crashWouldRepeatThem));
      movedAt = now;
      batchSize = Math.min(machine.maxEvents, batchSize + 1 + batchSize / GROWTH_DIVISOR);
      changeBacklog(backlog -> backlog.after(passed.events()));
      if (reading instanceof Following following && following.backlog().isEmpty()) {
        effects.add(new Effect.Demand()); // Asks the feed for more.
      }
      effects.add(new Effect.Announce(passed)); // To the callers of awaitHandled.
    }

    private void refused(InstanceInput.Refused refused) {
      List<Delivery> events = refused.events();
      if (refused.isCausedByEvents()) {
        changeBacklog(backlog -> backlog.blaming(events));
      } else {
        shrink(events);
      }
      // A batch with a bad event is retried at once, one event at a time.
      if (!refused.isCausedByEvents() || Backlog.isSingle(events)) {
        fail("go on", Backlog.describe(events) + ": " + refused.error());
      }
    }

    /** Halves the batch size, because the batch may have been too large for a timeout. */
    private void shrink(List<Delivery> events) {
      if (!Backlog.isSingle(events)) {
        batchSize = Math.max(1, Math.min(batchSize, events.size()) / 2);
      }
    }

    private void changeBacklog(UnaryOperator<Backlog> change) {
      if (reading instanceof Following following) {
        Backlog changed = change.apply(following.backlog());
        reading = new Following(changed, following.steadyAt(), following.obstacle());
      }
    }

    /**
     * Backs off. The status shows the failure until an event succeeds, or the idle feed is healthy.
     */
    private void fail(String operation, String error) {
      progress = progress.retrying(progress.attempts() + 1, error);
      effects.add(new Effect.Warn(operation, error));
      rest(settings.backoff(progress.attempts()));
    }

    private void reopen() {
      closeFeed();
      effects.add(new Effect.SuspendAnswers());
      rest(settings.minBackoff());
    }

    private void rest(Duration delay) {
      phase = new Resting();
      effects.add(new Effect.Wake(Signal.RESTED, delay));
    }

    private void closeFeed() {
      if (reading instanceof Following) {
        effects.add(new Effect.Unfollow());
      }
      reading = new Closed();
    }

    /** {@code isReplaced} asks the node to start a new instance in place of this one. */
    private void end(boolean isReplaced) {
      closeFeed();
      phase = new Ended();
      effects.add(new Effect.End(isReplaced));
    }

    private void begin(Effect.Step step) {
      assert !(phase instanceof Busy || phase instanceof Ended)
          : AT_MOST_ONCE.violated("an instance has one step in flight", machine.number);
      assert !isLeaving() || step instanceof Effect.HandOver
          : AT_MOST_ONCE.violated("only a handover follows the last report", machine.number);
      phase =
          new Busy(
              step, now, now.plus(settings.heartbeatInterval().multipliedBy(OVERDUE_HEARTBEATS)));
      effects.add(step);
    }

    private State healthyState() {
      boolean isPaused = activeDesired != null && activeDesired.definition().paused();
      return isPaused ? State.PAUSED : State.RUNNING;
    }

    /** Picks the next step. Earlier cases have priority. */
    private void proceed() {
      if (phase instanceof Busy || phase instanceof Ended) {
        return;
      }
      DesiredState desired = latestDesired;
      if (isStopping || isLeaving() || (desired != null && changesInstances(desired))) {
        leave();
      } else if (desired != null && !desired.isEquivalent(requireNonNull(activeDesired))) {
        switchTo(desired);
        work(desired);
      } else if (phase instanceof Idle && desired == null) {
        begin(new Effect.Take());
      } else if (phase instanceof Idle && desired != null) {
        work(desired);
      }
    }

    /** Whether the instance has begun to store its last report, after which it cannot continue. */
    private boolean isLeaving() {
      return progress.state() == State.STOPPED;
    }

    private boolean changesInstances(DesiredState desired) {
      return desired.definition().isRescaling()
          || desired.definition().instances() != machine.instances;
    }

    /** Stores the last report, without a retry, and then ends. Runs after each input until then. */
    private void leave() {
      closeFeed();
      if (!isLeaving()) {
        progress = progress.in(State.STOPPED);
        phase = new Leaving();
      }
      if (reports.mode() == ReportSchedule.Mode.OFF) { // The last report is done, or none is due.
        endOrHandOver();
      } else if (reports.mode() != ReportSchedule.Mode.WRITING) {
        reports = reports.write(progress, /* isIdle= */ false, effects::add);
      }
    }

    /** Hands the offset over if the number of instances is being changed; otherwise just ends. */
    private void endOrHandOver() {
      Subscription old = latestDesired == null ? null : latestDesired.definition();
      if (isStopping || old == null || !old.isRescaling() || old.instances() != machine.instances) {
        end(/* isReplaced= */ !isStopping);
      } else if (phase instanceof Leaving || phase instanceof Idle) {
        boolean isReset = !old.generation().equals(progress.generation());
        FeedOffset offset = isReset ? old.beginningOf(machine.number) : progress.offset();
        begin(new Effect.HandOver(old, offset));
      }
    }

    /** Acts on a new desired state. After a reset, the offset moves to the new beginning. */
    private void switchTo(DesiredState desired) {
      closeFeed();
      activeDesired = desired;
      phase = new Idle();
      progress = progress.in(healthyState());
      if (!desired.generation().equals(progress.generation())) {
        progress =
            progress.at(desired.generation(), desired.definition().beginningOf(machine.number));
      }
    }

    private void work(DesiredState desired) {
      assert progress.generation().equals(desired.generation())
          : WHOLE_FEED.violated("no offset outlasts a reset", progress.offset());
      if (!desired.isOurs()) {
        return; // Another build now runs the subscription. The node will stop this instance.
      }
      if (reading instanceof Broken broken) {
        closeFeed();
        broken.error().ifPresentOrElse(error -> fail("read the feed", error), this::reopen);
      } else if (reading instanceof Skipping skipping) {
        closeFeed();
        begin(new Effect.MoveOn(skipping.later()));
      } else if (reading instanceof Closed) {
        effects.add(new Effect.SuspendAnswers());
        begin(new Effect.Open(progress.offset()));
      } else if (isInspectionDue) {
        isInspectionDue = false;
        begin(new Effect.Inspect(desired, progress.offset()));
      } else if (reading instanceof Following following
          && !following.backlog().isEmpty()
          && !reports.isFull(progress, settings)) { // A checkpoint must be stored first.
        begin(parkOrOffer(following.backlog(), desired));
      }
    }

    private Effect.Step parkOrOffer(Backlog backlog, DesiredState desired) {
      if (backlog.parking().isPresent()) {
        return new Effect.Park(desired, backlog.parking().get());
      }
      List<Delivery> next = backlog.next(batchSize);
      int allFailures = progress.attempts();
      return new Effect.Offer(desired, progress.offset(), next, backlog.attempts(), allFailures);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.holdfast.internal.subscription.node.Pulse;
import io.holdfast.internal.subscription.node.SubscriptionSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides when an instance of a durable subscription writes its <em>report</em>: its checkpoint and
 * its status. More reports mean fewer redelivered events after a crash, but cost more writes.
 * Immutable; {@link InstanceMachine} calls {@link #next} after each input.
 *
 * <p>A report is due when the status changes, after {@code checkpoint-events} events, after {@code
 * checkpoint-interval} if there was any event, and otherwise after {@code heartbeat-interval}. One
 * write is in flight at a time. It {@linkplain #gainsByOverlap may begin early}, while the handler
 * continues.
 *
 * <p>An idle instance avoids writes. Its report names the node's shared heartbeat, the {@link
 * Pulse}, whose beats then show that it is alive.
 *
 * <p>With the defaults, an instance that handles 3 events reports them after 1 s (mode {@code
 * EVENTS}). After 5 s more ({@code HEARTBEAT}) it reports that it is idle. From then on it relies
 * on the pulse ({@code PULSE}), and writes once an hour.
 *
 * @param stored the last report that is known to be stored
 * @param writeTime how long the write of that report took
 * @param pulse the pulse that this report names, while the instance may rely on it
 * @param count since that report: the failed writes (BACKOFF, WRITING), or else the beats
 */
record ReportSchedule(
    Mode mode,
    @Nullable InstanceProgress stored,
    Duration writeTime,
    Optional<UUID> pulse,
    int count) {
  /** No reports: the instance does not own its row yet, or has written its last report. */
  static final ReportSchedule OFF =
      new ReportSchedule(Mode.OFF, null, Duration.ZERO, Optional.empty(), 0);

  /** No report counts as stored, so the next call writes one. */
  static final ReportSchedule FIRST =
      new ReportSchedule(Mode.WRITTEN, null, Duration.ZERO, Optional.empty(), 0);

  /** An idle instance checks after this many beats whether another owner has replaced it. */
  private static final int BEATS_PER_OWNER_CHECK = 3;

  /** The event that the next write waits for. */
  enum Mode {
    OFF,
    WRITING, // the write in flight
    WRITTEN, // nothing yet: the next call sets a timer
    BACKOFF, // the delay after a failed write
    EVENTS, // checkpoint-interval, because events are unreported
    HEARTBEAT, // heartbeat-interval
    PULSE // the end of the beats that replace writes
  }

  /** Whether a checkpoint must be stored before the handler gets another event. */
  boolean isFull(InstanceProgress current, SubscriptionSettings settings) {
    return stored == null || current.events() - stored.events() >= settings.checkpointEvents();
  }

  /**
   * Whether to write a checkpoint after half of {@code checkpoint-events}, while the handler works
   * on the other half.
   *
   * <p>Say the handler needs the time H for all these events, and a write takes W. Stopping for one
   * write costs H + W. Two overlapped writes cost the greater of H and 2 W, which is less only if H
   * exceeds W. The times affect speed only: {@link #isFull} alone bounds the redelivery.
   */
  private boolean gainsByOverlap(
      InstanceProgress current, InstanceProgress reported, SubscriptionSettings settings) {
    long unreported = current.events() - reported.events();
    int bound = settings.checkpointEvents();
    if (2 * unreported < bound) {
      return false;
    }
    long nanos = NANOSECONDS.convert(current.handlingTime().minus(reported.handlingTime()));
    return (double) nanos / unreported * bound > (double) NANOSECONDS.convert(writeTime);
  }

  /**
   * Emits whichever effect is due: a write, a beat, or a timer. Returns the next schedule.
   *
   * @param isWaiting whether the instance knows its offset, and has no event to handle
   * @param isTimerDue whether the timer has just ended
   */
  ReportSchedule next(
      InstanceProgress current,
      boolean isWaiting,
      boolean isTimerDue,
      SubscriptionSettings settings,
      Consumer<Effect> effects) {
    if (mode == Mode.OFF || mode == Mode.WRITING || (mode == Mode.BACKOFF && !isTimerDue)) {
      return this;
    } else if (stored == null
        || isFull(current, settings)
        || gainsByOverlap(current, stored, settings)
        || !current.hasSameStatus(stored)) {
      return write(current, /* isIdle= */ false, effects);
    }
    boolean isIdle = isWaiting && current.error() == null && current.equals(stored);
    boolean mayBeat = isIdle && pulse.isPresent() && count < SubscriptionSettings.IDLE_HEARTBEATS;
    if (isTimerDue) {
      boolean beats = mayBeat && mode == Mode.PULSE;
      return beats ? beat(settings, effects) : write(current, isIdle, effects);
    }
    Mode withoutEvents = mayBeat ? Mode.PULSE : Mode.HEARTBEAT;
    Mode next = current.events() > stored.events() ? Mode.EVENTS : withoutEvents;
    if (next == mode) {
      return this; // Its timer is running.
    }
    var delay = next == Mode.EVENTS ? settings.checkpointInterval() : settings.heartbeatInterval();
    effects.accept(new Effect.Wake(InstanceInput.Signal.REPORT_DUE, delay));
    return new ReportSchedule(next, stored, writeTime, mayBeat ? pulse : Optional.empty(), count);
  }

  private ReportSchedule beat(SubscriptionSettings settings, Consumer<Effect> effects) {
    int beats = count + 1;
    boolean checksOwner = beats % BEATS_PER_OWNER_CHECK == 0;
    effects.accept(new Effect.Beat(pulse.orElseThrow(), checksOwner));
    effects.accept(new Effect.Wake(InstanceInput.Signal.REPORT_DUE, settings.heartbeatInterval()));
    return new ReportSchedule(Mode.PULSE, stored, writeTime, pulse, beats);
  }

  ReportSchedule write(InstanceProgress current, boolean isIdle, Consumer<Effect> effects) {
    effects.accept(new Effect.Report(current, isIdle));
    int failedWrites = mode == Mode.BACKOFF ? count : 0;
    return new ReportSchedule(Mode.WRITING, stored, writeTime, Optional.empty(), failedWrites);
  }

  static ReportSchedule written(InstanceInput.Reported done) {
    return new ReportSchedule(
        Mode.WRITTEN, done.report().progress(), done.writeTime(), done.pulse(), 0);
  }

  ReportSchedule failed(SubscriptionSettings settings, Consumer<Effect> effects) {
    effects.accept(new Effect.Wake(InstanceInput.Signal.REPORT_DUE, settings.backoff(count + 1)));
    return new ReportSchedule(Mode.BACKOFF, stored, writeTime, Optional.empty(), count + 1);
  }
}

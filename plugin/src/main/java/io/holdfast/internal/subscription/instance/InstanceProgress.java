// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory offset and status of one instance of a subscription. Immutable.
 *
 * <p>The {@link InstanceMachine} updates it after each step. The {@link ReportSchedule} compares it
 * with the last stored value to decide when the next checkpoint, or <em>report</em>, is due. For
 * example, if {@code events} is 130 here and 100 in the last report, a crash would redeliver 30
 * events.
 *
 * @param generation an id that changes with each reset and each new number of instances. The offset
 *     is valid only within it
 * @param offset the offset from which a restart could continue
 * @param events counts the events that a crash would redeliver unless they are reported. It stays 0
 *     if the handler stores the offset in its own transactions
 * @param handlingTime the time that handling these events has taken
 * @param state the state to report
 * @param attempts the consecutive failures, of any steps
 * @param error the last failure, or why the instance waits
 */
record InstanceProgress(
    UUID generation,
    FeedOffset offset,
    long events,
    Duration handlingTime,
    State state,
    int attempts,
    @Nullable String error) {
  /** The progress of an instance that has neither handled nor reported anything. */
  static InstanceProgress startingAt(UUID generation, FeedOffset offset) {
    return new InstanceProgress(generation, offset, 0, Duration.ZERO, State.UNKNOWN, 0, null);
  }

  /** The same progress at another offset, which is stored already. */
  InstanceProgress at(UUID generation, FeedOffset offset) {
    return new InstanceProgress(generation, offset, events, handlingTime, state, attempts, error);
  }

  /**
   * The progress after events that were handled or parked.
   *
   * @param isAtRisk whether a crash would repeat them until the offset is reported
   */
  InstanceProgress after(List<Delivery> passed, Duration time, boolean isAtRisk) {
    // The offset moves to the last delivery after which the feed can be resumed.
    int last = passed.size() - 1;
    while (last >= 0 && !passed.get(last).isResumable()) {
      last--;
    }
    return new InstanceProgress(
        generation,
        last < 0 ? offset : passed.get(last).offset(),
        events + (isAtRisk ? passed.size() : 0),
        isAtRisk ? handlingTime.plus(time) : handlingTime,
        state,
        attempts,
        error);
  }

  /** The same progress in a state without a failure. */
  InstanceProgress in(State state) {
    return new InstanceProgress(generation, offset, events, handlingTime, state, 0, null);
  }

  InstanceProgress retrying(int attempts, String error) {
    return new InstanceProgress(
        generation, offset, events, handlingTime, State.RETRYING, attempts, error);
  }

  /** Whether the two differ in nothing but their offset and their events. */
  boolean hasSameStatus(InstanceProgress other) {
    return generation.equals(other.generation)
        && state == other.state
        && attempts == other.attempts
        && Objects.equals(error, other.error);
  }

  /**
   * Converts this to a stored report. A special number of attempts stands for "idle".
   *
   * @param pulse the node's shared heartbeat, which then replaces this instance's own
   * @param warning is stored if there is no error
   */
  Progress toStored(Instant now, boolean isIdle, Optional<UUID> pulse, Optional<String> warning) {
    return new Progress(
        generation,
        offset,
        state.name(),
        isIdle && state == State.RUNNING ? Progress.IDLE : attempts,
        error != null ? error : warning.orElse(null),
        now,
        pulse.orElse(null));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All that the {@link InstanceMachine} remembers between two inputs. The {@link Phase} and the
 * {@link Reading} change separately: the feed may break while the handler is busy. Immutable.
 *
 * @param wanted the subscription's definition as last read; null until the instance's row is taken
 * @param followed the orders that it acts on. They change only between two steps
 * @param maxEvents the most events of the next batch
 * @param movedAt when the offset last moved, or the instance last tried to move it on
 * @param retried names an event that is set aside, and still gets its attempts
 */
record InstanceState(
    Phase phase,
    Reading reading,
    ReportSchedule checkpoint,
    InstanceProgress progress,
    @Nullable Orders wanted,
    @Nullable Orders followed,
    boolean isStopping,
    boolean isInspectionDue,
    int maxEvents,
    Instant movedAt,
    Optional<String> retried) {
  /** The present activity. */
  sealed interface Phase {}

  /** Nothing is to be done: no event has come, or the instance is paused, or its report is due. */
  record Idle() implements Phase {}

  /** A step is in flight. From {@code overdueAt} on, the status says that it hangs. */
  record Busy(Effect.Step step, Instant overdueAt) implements Phase {}

  /** The backoff after a failure. */
  record Resting() implements Phase {}

  /** The last report is being stored. */
  record Leaving() implements Phase {}

  /** The instance waits for the next part of the handover. */
  record HandingOver() implements Phase {}

  record Ended() implements Phase {}

  /** The state of the feed. */
  sealed interface Reading {}

  /** The instance must ask its store where to continue. */
  record Closed() implements Reading {}

  /** The place is known, and the instance is paused. */
  record Placed() implements Reading {}

  /**
   * The feed is open.
   *
   * @param steadyAt from then on, its silence shows that earlier failures are over
   * @param obstacle why the feed is held up, as it has said before {@code steadyAt}
   */
  record Following(Backlog backlog, Instant steadyAt, Optional<String> obstacle)
      implements Reading {}

  /** The feed has no event before a later offset, to which the instance moves next. */
  record Skipping(FeedOffset later) implements Reading {}

  /** The feed has ended. A backoff follows when the step in flight has completed. */
  record Broken(Optional<String> error) implements Reading {}

  /** Whether the instance knows its place, and has no event to pass. */
  boolean isWaiting() {
    return reading instanceof Placed
        || (reading instanceof Following following && following.backlog().isEmpty());
  }
}

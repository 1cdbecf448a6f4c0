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
 * @param checkpoint when the instance stores its next report
 * @param wanted the latest orders (the stored definition); null until the instance's row is taken
 * @param followed the orders that it acts on. They catch up with {@code wanted} between two steps
 * @param maxEvents the most events of the next batch
 * @param movedAt when the offset last moved, or the instance last tried to move it on
 * @param retried the status text about an event that is set aside, and is still being retried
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
  record Busy(Effect.Step step, Instant beganAt, Instant overdueAt) implements Phase {}

  /** The backoff after a failure. */
  record Resting() implements Phase {}

  /** The last report is being stored. */
  record Leaving() implements Phase {}

  /** The instance waits for the next part of the handover. */
  record HandingOver() implements Phase {}

  record Ended() implements Phase {}

  /** The state of the feed. */
  sealed interface Reading {}

  /** The instance must read its stored offset before it can open the feed. */
  record Closed() implements Reading {}

  /** The offset is known, but the feed stays closed, because the subscription is paused. */
  record Placed() implements Reading {}

  /**
   * The feed is open.
   *
   * @param steadyAt if the feed reports no trouble until then, earlier failures count as over
   * @param obstacle the feed's last reason for waiting; dropped after {@code steadyAt}
   */
  record Following(Backlog backlog, Instant steadyAt, Optional<String> obstacle)
      implements Reading {}

  /** The feed has no event before a later offset, to which the instance moves next. */
  record Skipping(FeedOffset later) implements Reading {}

  /** The feed has ended. A backoff follows when the step in flight has completed. */
  record Broken(Optional<String> error) implements Reading {}

  /** Whether the instance knows its offset, and has no event to pass. */
  boolean isWaiting() {
    return reading instanceof Placed
        || (reading instanceof Following following && following.backlog().isEmpty());
  }
}

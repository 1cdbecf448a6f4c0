// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of one worker (instance) of a durable subscription, between two inputs of its {@link
 * InstanceMachine}. It has two independent dimensions, because the feed may break while the handler
 * is busy: the {@link Phase} is the current activity, and the {@link Reading} is the state of the
 * feed. Immutable.
 *
 * @param checkpoint when the instance stores its next checkpoint
 * @param wanted the latest desired state; null until the instance owns its row
 * @param followed the desired state that it acts on, which catches up with {@code wanted} between
 *     two steps
 * @param maxEvents the most events of the next batch
 * @param movedAt when the offset last moved, or the instance last tried to advance it
 * @param retried the status text about a failed event that is retried in the background
 */
record InstanceState(
    Phase phase,
    Reading reading,
    ReportSchedule checkpoint,
    InstanceProgress progress,
    @Nullable DesiredState wanted,
    @Nullable DesiredState followed,
    boolean isStopping,
    boolean isInspectionDue,
    int maxEvents,
    Instant movedAt,
    Optional<String> retried) {
  /** The present activity. */
  sealed interface Phase {}

  /** Nothing to do: no event has come, or the instance is paused, or it waits for a checkpoint. */
  record Idle() implements Phase {}

  /** A step is in flight. From {@code overdueAt} on, the status says that it hangs. */
  record Busy(Effect.Step step, Instant beganAt, Instant overdueAt) implements Phase {}

  /** The backoff after a failure. */
  record Resting() implements Phase {}

  /** The last checkpoint is being stored. */
  record Leaving() implements Phase {}

  /** The number of instances is changing, and this one waits for the others. */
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

  /** Whether the instance knows its offset, and has no event to handle. */
  boolean isWaiting() {
    return reading instanceof Placed
        || (reading instanceof Following following && following.backlog().isEmpty());
  }
}

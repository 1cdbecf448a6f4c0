// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * An input of {@link InstanceMachine}, the state machine of one worker of a durable subscription:
 * an outside event, a timer, or the result of an {@link Effect}.
 *
 * <p>An upcaster may split a stored event into parts, so one event is a list of deliveries. A
 * <em>report</em> is the instance's stored checkpoint and status.
 */
sealed interface InstanceInput {
  enum Signal implements InstanceInput {
    /** The node asks the instance to stop. */
    STOP,
    /** A poll interval has passed. */
    POLLED,
    /** The backoff is over. */
    RESTED,
    /** The time until the next report is over. */
    REPORT_DUE,
    /**
     * The node's shared heartbeat, on which the idle instance relies, has ended. A report is due.
     */
    PULSE_ENDED,
    /** Another owner has taken the instance's row. This run ends. */
    SUPERSEDED,
    /** An inspection has found everything in order. */
    INSPECTED,
    /**
     * The stored progress or the deployed build has changed, or a subject was erased. Reopen the
     * feed.
     */
    OUTDATED,
    /** The change of the number of instances waits for other instances. */
    STILL_HANDING_OVER,
    /** That change is complete, or was withdrawn. */
    HANDED_OVER
  }

  /** The node has reread the subscription's stored definition. */
  record Defined(DesiredState desired) implements InstanceInput {}

  /** The instance owns its row now, and has found the last report of earlier owners in it. */
  record Taken(DesiredState desired, Optional<Progress> last) implements InstanceInput {}

  /** Describes, for the status, a failed event or erasure that is still retried, if any. */
  record Retrying(Optional<String> event) implements InstanceInput {}

  record Opened(FeedOffset offset) implements InstanceInput {} // The feed is to be read from here.

  /** These items of the feed join the backlog, where they wait for the handler. */
  record Delivered(List<Delivery> deliveries) implements InstanceInput {}

  /**
   * The feed is open, but blocked.
   *
   * @param interval the delay before it tries again, and reports the cause again if that persists
   */
  record FeedWaits(String cause, Duration interval) implements InstanceInput {}

  /**
   * Reading the feed has ended: with an error, or because a new deployment selects other events.
   */
  record FeedEnded(Optional<String> error) implements InstanceInput {}

  /** The first events of the backlog were handled, or the first one was parked. */
  record Passed(List<Delivery> events, boolean isParked) implements InstanceInput {}

  /**
   * The backlog's first event must be parked for a later replay. {@code row} is empty if it is
   * already.
   */
  record MustPark(List<Delivery> event, Optional<ParkedEvent> row) implements InstanceInput {}

  /**
   * The backlog's first events have failed. This counts towards parking them only if they caused
   * it.
   */
  record Refused(List<Delivery> events, boolean isCausedByEvents, String error)
      implements InstanceInput {}

  /** The step has failed, and its outcome is unknown. */
  record Failed(String error) implements InstanceInput {}

  /** The feed has no event for the instance between two offsets. */
  record NothingBetween(DesiredState desired, FeedOffset from, FeedOffset later)
      implements InstanceInput {}

  record MovedOn(FeedOffset offset) implements InstanceInput {} // It has skipped such a gap.

  /**
   * A report is stored. If it names the node's shared heartbeat, that keeps it fresh from now on.
   */
  record Reported(Effect.Report report, Optional<UUID> pulse, Duration writeTime)
      implements InstanceInput {}

  record NotReported(Effect.Report report, String error) implements InstanceInput {}
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.node.Pulse;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * An input of the {@link InstanceMachine}: news from outside, or an {@link Effect}'s result. An
 * event is a list of deliveries, because an upcaster may split it into parts.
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
    /** The instance's last report relies on a {@link Pulse} that has ended. A new one is due. */
    PULSE_ENDED,
    /** Another owner has taken the instance's row. This run ends. */
    SUPERSEDED,
    /** An inspection has found everything in order. */
    INSPECTED,
    /** Stored progress or build has changed, or a subject was erased. The feed is opened again. */
    DISPLACED,
    /** The handover waits for other instances. */
    STILL_HANDING_OVER,
    /** The handover is complete, or was withdrawn. */
    HANDED_OVER
  }

  /** The node has read the subscription's row. Orders are that row, and what it asks of a build. */
  record Defined(Orders orders) implements InstanceInput {}

  /** The instance owns its row now, and has found the last report of earlier owners in it. */
  record Taken(Orders orders, Optional<Progress> last) implements InstanceInput {}

  /** Describes, for the status, a failed event or erasure that is still retried, if any. */
  record Retrying(Optional<String> event) implements InstanceInput {}

  record Opened(FeedOffset offset) implements InstanceInput {} // The feed is to be read from here.

  /** These items of the feed join the backlog, where they wait for the handler. */
  record Delivered(List<Delivery> deliveries) implements InstanceInput {}

  /**
   * The feed is open, but held up.
   *
   * @param interval the delay before it tries again, and repeats a cause that lasts
   */
  record FeedWaits(String cause, Duration interval) implements InstanceInput {}

  /** The reading has ended: with an error, or because the build or the selection has changed. */
  record FeedEnded(Optional<String> error) implements InstanceInput {}

  /** The first events of the backlog were handled, or the first one was parked. */
  record Passed(List<Delivery> events, boolean isParked) implements InstanceInput {}

  /** The backlog's first event is to be parked. {@code row} is empty if one is stored already. */
  record MustPark(List<Delivery> event, Optional<ParkedEvent> row) implements InstanceInput {}

  /** The backlog's first events have failed. Only their own fault counts towards parking them. */
  record Refused(List<Delivery> events, boolean isTheirFault, String error)
      implements InstanceInput {}

  /** The step has failed, and its outcome is unknown. */
  record Failed(String error) implements InstanceInput {}

  /** The feed has no event for the instance between two offsets. */
  record NothingBetween(Orders orders, FeedOffset from, FeedOffset later)
      implements InstanceInput {}

  record MovedOn(FeedOffset offset) implements InstanceInput {} // It has skipped such a gap.

  /** A report is stored. If it names a pulse, the beats of that pulse keep it fresh. */
  record Reported(Effect.Report report, Optional<UUID> pulse, Duration writeTime)
      implements InstanceInput {}

  record NotReported(Effect.Report report, String error) implements InstanceInput {}
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.Delivery;
import io.holdfast.internal.subscription.Pulse;
import io.holdfast.internal.subscription.store.SubscriptionStore.Progress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Something that happens to an instance. The result of each {@link Effect} is one, too. */
sealed interface Input {
  enum Signal implements Input {
    /** The node asks the instance to stop. */
    STOP,
    /** A poll interval has passed. */
    POLLED,
    /** The backoff is over. */
    RESTED,
    /** The time until the next report is over. */
    REPORT_DUE,
    /** The row names a {@link Pulse} that has ended. */
    PULSE_ENDED,
    /** Another owner has taken the instance. */
    SUPERSEDED,
    /** An inspection has found everything in order. */
    INSPECTED,
    /** The store or the build is not as the instance left it. */
    DISPLACED,
    /** The handover waits for other instances. */
    STILL_HANDING_OVER,
    /** The handover is complete, or was withdrawn. */
    HANDED_OVER
  }

  /** The node has read the definition. */
  record Defined(Orders orders) implements Input {}

  /**
   * The instance owns its row.
   *
   * @param last the last report of the earlier owners
   */
  record Taken(Orders orders, Optional<Progress> last) implements Input {}

  /**
   * The node has looked at the events that are set aside.
   *
   * @param event names one that is still retried
   */
  record Retrying(Optional<String> event) implements Input {}

  record Opened(FeedOffset offset) implements Input {}

  record Delivered(List<Delivery> deliveries) implements Input {}

  /**
   * The feed is open, but held up.
   *
   * @param interval the delay before it tries again, and repeats a cause that lasts
   */
  record FeedWaits(String cause, Duration interval) implements Input {}

  /**
   * The reading has ended by itself.
   *
   * @param error empty if the build or the selection has changed
   */
  record FeedEnded(Optional<String> error) implements Input {}

  /** The first events of the backlog were handled, or the first one was parked. */
  record Passed(List<Delivery> events, boolean isParked) implements Input {}

  /**
   * The first event of the backlog is to be parked.
   *
   * @param row empty if the event has one already
   */
  record MustPark(List<Delivery> event, Optional<ParkedEvent> row) implements Input {}

  /**
   * The first events of the backlog are not passed.
   *
   * @param isTheirFault whether the attempt counts against them
   */
  record Refused(List<Delivery> events, boolean isTheirFault, String error) implements Input {}

  /** The step has failed, and its outcome is unknown. */
  record Failed(String error) implements Input {}

  /** The feed has no event for the instance between two offsets. */
  record NothingBetween(Orders orders, FeedOffset from, FeedOffset later) implements Input {}

  record MovedOn(FeedOffset offset) implements Input {}

  /**
   * A report is stored.
   *
   * @param pulse the one that the row names now
   */
  record Reported(Effect.Report report, Optional<UUID> pulse) implements Input {}

  record NotReported(Effect.Report report, String error) implements Input {}
}

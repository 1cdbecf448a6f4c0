// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * An action that the state machine of a subscription's instance requests. {@link InstanceMachine}
 * is a pure function and only returns these values; {@link InstanceRunner} carries them out. An
 * <em>instance</em> is a worker that feeds one share of the streams to the handler, and keeps its
 * checkpoint in a row of its own.
 */
sealed interface Effect {
  /** Work whose result returns as one {@link InstanceInput}. Only one is in flight at a time. */
  sealed interface Step extends Effect {}

  /** Takes ownership of the instance's row, so that no previous owner can store a checkpoint. */
  record Take() implements Step {}

  /** Finds the offset at which to continue, and loads the list of parked (failed) events. */
  record Open(FeedOffset reported) implements Step {}

  /** Checks that nobody else has changed the stored progress, as a restore or a rebuild does. */
  record Inspect(DesiredState desired, FeedOffset offset) implements Step {}

  /**
   * Passes events from the front of a list to the handler, unless they must wait.
   *
   * @param desired the subscription's desired state
   * @param from the offset before the events
   * @param attempts the failures that count against the first event
   * @param failures all failures since an event was last handled or parked
   */
  record Offer(
      DesiredState desired, FeedOffset from, List<Delivery> events, int attempts, int failures)
      implements Step {}

  record Park(DesiredState desired, InstanceInput.MustPark parking) implements Step {}

  /**
   * Advances an idle instance to the offset that {@link Seek} has found, so old logs can be
   * deleted.
   */
  record MoveOn(FeedOffset later) implements Step {}

  /** Takes the next step in changing the number of instances; see {@link Handover}. */
  record HandOver(Subscription old, FeedOffset reported) implements Step {}

  /** Begins to read the feed. */
  record Follow(DesiredState desired, FeedOffset from) implements Effect {}

  /** Asks the feed for the next deliveries. */
  record Demand() implements Effect {}

  /** Stops reading the feed. No further input comes from that reading. */
  record Unfollow() implements Effect {}

  /** Looks for a later offset to which an idle instance can skip without missing an event. */
  record Seek(DesiredState desired, FeedOffset from) implements Effect {}

  /** Stores the checkpoint and status in the instance's row. */
  record Report(InstanceProgress progress, boolean isIdle) implements Effect {}

  /**
   * Renews the node's shared heartbeat instead of an idle instance's row. May also check its owner.
   */
  record Beat(UUID pulse, boolean checksOwner) implements Effect {}

  /** Sets a timer for a signal, replacing an earlier timer for the same signal. */
  record Wake(InstanceInput.Signal signal, Duration delay) implements Effect {}

  /**
   * Makes callers of {@code awaitHandled} wait, because a reset or restore may have undone events.
   */
  record SuspendAnswers() implements Effect {}

  /** Lets those callers be answered again, because the instance knows its offset. */
  record ResumeAnswers() implements Effect {}

  /** Tells the callers of {@code awaitHandled} that these events are done. */
  record Announce(InstanceInput.Passed passed) implements Effect {}

  /** Logs and counts a failure after which the instance tries again. */
  record Warn(String operation, String error) implements Effect {}

  /** Ends the instance. After a handover, a new one replaces it, unless it was told to stop. */
  record End(boolean isReplaced) implements Effect {}
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** Work that the {@link InstanceMachine} asks for, and the {@link InstanceRunner} carries out. */
sealed interface Effect {
  /** Work whose result returns as one {@link InstanceInput}. Only one is in flight at a time. */
  sealed interface Step extends Effect {}

  /** Takes the instance's row, so that no earlier owner can store an offset. */
  record Take() implements Step {}

  /** Finds where to continue, and lists the parked events. */
  record Open(FeedOffset reported) implements Step {}

  /** Checks that the store is as the instance left it. */
  record Inspect(Orders orders, FeedOffset offset) implements Step {}

  /**
   * Passes events from the front of a list to the handler, unless they must wait.
   *
   * @param orders the subscription's stored definition, and what it means on this node
   * @param from the offset before the events
   * @param attempts the failures that count against the first event
   * @param failures all failures since an event was passed
   */
  record Offer(Orders orders, FeedOffset from, List<Delivery> events, int attempts, int failures)
      implements Step {}

  record Park(Orders orders, InstanceInput.MustPark parking) implements Step {}

  /** Moves an idle instance to the offset that {@link Seek} has found, so that old logs can go. */
  record MoveOn(FeedOffset later) implements Step {}

  /** Does the next part of the {@link Handover}. */
  record HandOver(Subscription old, FeedOffset reported) implements Step {}

  /** Begins to read the feed. */
  record Follow(Orders orders, FeedOffset from) implements Effect {}

  /** Asks the feed for the next deliveries. */
  record Demand() implements Effect {}

  /** Stops reading the feed. No further input comes from that reading. */
  record Unfollow() implements Effect {}

  /** Looks for a later offset that has no event before it. */
  record Seek(Orders orders, FeedOffset from) implements Effect {}

  /** Stores the progress in the instance's row. */
  record Report(InstanceProgress progress, boolean isIdle) implements Effect {}

  /** Keeps an idle report fresh without writing the row. It may also check who owns the row. */
  record Beat(UUID pulse, boolean checksOwner) implements Effect {}

  /** Sends a signal after a delay, in place of an earlier one of its kind. */
  record Wake(InstanceInput.Signal signal, Duration delay) implements Effect {}

  /** A reset or restore may have undone events, so {@code awaitHandled} waits for {@link Begin}. */
  record Doubt() implements Effect {}

  /** The instance knows its place again. */
  record Begin() implements Effect {}

  /** Tells the callers that wait for these events. */
  record Announce(InstanceInput.Passed passed) implements Effect {}

  /** Logs and counts a failure after which the instance tries again. */
  record Warn(String operation, String error) implements Effect {}

  /** Ends the instance. After a handover, a new one replaces it, unless it was told to stop. */
  record End(boolean isReplaced) implements Effect {}
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.subscription.operations.NeededStreams;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The questions that only Holdfast's own modules put to subscriptions. Stages fail like those of
 * {@link DurableSubscription}. Thread-safe.
 */
public interface SubscriptionProbes {
  static SubscriptionProbes of(DurableSubscription subscription) {
    return (SubscriptionProbes) subscription;
  }

  /**
   * Finds the subscriptions that would miss events if some streams were deleted now: those with an
   * unhandled or a parked event there. It reads the feed after the stored offset of each
   * subscription, also of a paused or stopped one. If that fails, it logs why, and the subscription
   * counts for all streams that its filter selects.
   *
   * <p>If a handler stores its own offsets, as a read model in SQL does, the last report of each
   * instance counts. So a rebuild or a restore of its database shows only after an instance has run
   * and noticed it.
   *
   * @return the names in alphabetical order, by the id of each stream that has any
   * @throws IllegalArgumentException if the store is in memory
   */
  static CompletionStage<Map<String, Set<String>>> needing(
      EventStore store, Collection<String> streamIds) {
    String config = Destination.internalsOf(store).config();
    if (config.isEmpty()) {
      throw new IllegalArgumentException(
          "a store in memory has no stored subscriptions; use a store on Cassandra");
    }
    return NeededStreams.find(Destination.systemOf(store), config, Set.copyOf(streamIds));
  }

  /** The parked events and those that are set aside to be retried, grouped by stream. */
  CompletionStage<List<UnhandledEvents>> unhandled();

  /**
   * Waits until each event that was stored before the call is handled, or is among the {@link
   * #unhandled} ones, and returns those. Unlike {@code awaitCaughtUp}, it waits neither for the
   * retries of a failing event nor for erasures.
   *
   * @param timeout up to a day, from when the subscription has started
   * @return fails with a {@code NotHandledException} after the timeout
   */
  CompletionStage<List<UnhandledEvents>> awaitPassed(Duration timeout);

  /**
   * Whether this node runs an instance now, even if it is paused. It is not a lock: a node that is
   * cut off may not know that the instance has moved. Makes no request.
   */
  boolean runsHere(int instance);

  /**
   * The meaning with which an event was last discarded. Empty if it was not discarded, or if a
   * release that stores no meanings has discarded it.
   */
  CompletionStage<Optional<DiscardMeaning>> discardMeaningOf(String streamId, long version);
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import java.util.Optional;

/**
 * A durable subscription as the application has configured it on this node: which events it reads,
 * and how they are handled. Immutable.
 *
 * @param instances the number of parallel workers at the first start; later, the stored number
 *     counts
 * @param allowsQuickTakeover whether an instance may move while its former node may still run it
 * @param checkpointEvents overrides the node's setting {@code checkpoint-events}
 */
public record EventConsumer(
    String name,
    int instances,
    FeedFilter filter,
    EventHandling handling,
    EventStore store,
    boolean allowsQuickTakeover,
    Optional<Integer> checkpointEvents) {
  public EventConsumer(
      String name, int instances, FeedFilter filter, EventHandling handling, EventStore store) {
    this(
        name,
        instances,
        filter,
        handling,
        store,
        /* allowsQuickTakeover= */ false,
        /* checkpointEvents= */ Optional.empty());
  }

  /** Whether a reset that might skip events must be forced. */
  public boolean refusesSkipping() {
    return manager().isPresent();
  }

  public Optional<PositionLog> positionLog() {
    return manager().map(ManagerHandler::positions);
  }

  public Optional<DeferredEvents> deferredEvents() {
    return manager().map(ManagerHandler::deferred);
  }

  private Optional<ManagerHandler> manager() {
    return handling.handler() instanceof ManagerHandler it ? Optional.of(it) : Optional.empty();
  }

  /**
   * Checks that the subscription can be divided among a number of instances. Each gets a range of
   * slices, which are shares of the streams by hash.
   *
   * @throws IllegalArgumentException if the filter leaves an instance without slices
   */
  public void requireSlices(int among) {
    requireSlices(name, filter, among);
  }

  /** The same check without a node's configuration. */
  public static void requireSlices(String name, FeedFilter filter, int among) {
    for (SliceRange slices : FeedFilter.sliceRanges(among)) {
      try {
        filter.slices(slices.min(), slices.max());
      } catch (IllegalArgumentException none) {
        throw new IllegalArgumentException(
            "subscription '%s' with %s instances: the filter leaves nothing to the one with slices %s to %s. Start fewer instances, or leave slices(…) out of the filter"
                .formatted(name, among, slices.min(), slices.max()),
            none);
      }
    }
  }
}

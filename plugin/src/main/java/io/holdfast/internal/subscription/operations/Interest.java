// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.internal.query.ActorBytes;
import io.holdfast.internal.query.StreamReader.FeedItem;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The events that a subscription may get, as far as its row tells. The application's own filter may
 * select fewer.
 */
public record Interest(Optional<Build.Stored> build) {
  public static Interest of(Subscription row) {
    return new Interest(Build.Stored.in(row));
  }

  /** A build that was rolled back gets its events when it returns. */
  List<FeedFilter> filters() {
    return build
        .map(stored ->
            Stream.concat(Stream.of(stored.build()), stored.lineage().awaited().stream())
                .map(Build::ofStoredEvents)
                .toList())
        .orElse(List.of(FeedFilter.all()));
  }

  /** The filters of one instance. */
  public List<FeedFilter> filtersIn(SliceRange slices) {
    return filters().stream()
        .filter(
            it -> it.sliceRange().min() <= slices.max() && slices.min() <= it.sliceRange().max())
        .map(filter -> filter.slices(slices.min(), slices.max()))
        .toList();
  }

  /**
   * Whether an event of {@link io.holdfast.internal.query.StreamReader#ofAll} has the right kind.
   * An offset moves only with delivered events, so those of the other kind may lie after it.
   */
  public boolean mayGet(FeedItem item) {
    boolean isOfActor = ActorBytes.read(item.event().event().data().payload()).isPresent();
    return build.map(Build.Stored::readsActors).orElse(isOfActor) == isOfActor;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.builds.Selection;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscription.reading.FeedReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Reads the events that a selection has in a range of slices. */
public record RangeReads(LocalSubscription local, Selection selection, SliceRange slices) {
  /**
   * Reads all events after an offset, until {@link LocalSubscription#confirm} says no.
   *
   * @return stops reading
   */
  public Runnable follow(FeedOffset from, FeedReader.Follower follower) {
    return narrowed()
        .map(
            own ->
                local
                    .feed()
                    .follow(
                        own,
                        InstanceSlices.within(from, slices),
                        local.handling().maxEvents(),
                        this::sift,
                        follower))
        .orElse(() -> {});
  }

  private CompletionStage<Optional<List<List<Delivery>>>> sift(List<List<Delivery>> events) {
    return selection
        .sortAll(events)
        .thenCompose(
            sorted ->
                local
                    .confirm(selection)
                    .thenApply(counts -> counts ? Optional.of(sorted) : Optional.empty()));
  }

  /** Reads the events after an offset that are stored now, for as long as the reader says true. */
  public CompletionStage<Void> scan(FeedOffset from, Predicate<Delivery> reader) {
    return narrowed()
        .map(
            own ->
                local
                    .feed()
                    .scan(
                        own,
                        InstanceSlices.within(from, slices),
                        event ->
                            selection
                                .sort(event)
                                .thenApply(parts -> parts.stream().allMatch(reader))))
        .orElse(completedFuture(null));
  }

  /**
   * Empty if the filter has none of the slices. The tool, which sets any number of instances, knows
   * no filters.
   */
  private Optional<FeedFilter> narrowed() {
    try {
      return Optional.of(selection.widest().slices(slices.min(), slices.max()));
    } catch (IllegalArgumentException none) {
      return Optional.empty();
    }
  }
}

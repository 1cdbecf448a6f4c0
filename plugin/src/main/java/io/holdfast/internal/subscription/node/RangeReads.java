// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.builds.Selection;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscription.reading.FeedReader;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reads the feed for a range of slices, usually the streams of one instance. After a rollback, the
 * <em>widest</em> filter also matches the events of newer builds. The {@link Selection} then
 * <em>sorts</em> each event, a list of its parts: this build handles, skips or defers it.
 */
public record RangeReads(LocalSubscription local, Selection selection, SliceRange slices) {
  /** Reads until the returned action is run, or this node's build or selection is replaced. */
  public Runnable follow(FeedOffset from, FeedReader.Follower follower) {
    Optional<FeedFilter> filter = narrowed();
    if (filter.isEmpty()) {
      return () -> {};
    }
    FeedOffset start = InstanceSlices.within(from, slices);
    return local
        .feed()
        .follow(filter.get(), start, local.handling().maxEvents(), this::usable, follower);
  }

  private CompletionStage<Optional<List<List<Delivery>>>> usable(List<List<Delivery>> events) {
    return selection
        .sortAll(events)
        .thenCompose(sorted ->
            local
                .confirm(selection)
                .thenApply(mayRun -> mayRun ? Optional.of(sorted) : Optional.empty()));
  }

  /** Reads the events after an offset that are stored now, for as long as the reader says true. */
  public CompletionStage<Void> scan(FeedOffset from, Predicate<Delivery> reader) {
    Optional<FeedFilter> filter = narrowed();
    if (filter.isEmpty()) {
      return completedFuture(null);
    }
    return local
        .feed()
        .scan(
            filter.get(),
            InstanceSlices.within(from, slices),
            event -> selection.sort(event).thenApply(parts -> parts.stream().allMatch(reader)));
  }

  /**
   * Those parked events that a reader at an offset has yet to pass. The feed keeps the order of a
   * stream. So if a later event of its stream comes first, an event is passed, even if the feed
   * repeats it afterwards. An event that never comes is passed, too.
   */
  public CompletionStage<Set<ParkedEvent>> ahead(FeedOffset offset, Set<ParkedEvent> events) {
    Map<String, List<ParkedEvent>> byStream =
        events.stream().collect(Collectors.groupingBy(ParkedEvent::streamId));
    Set<ParkedEvent> sought = new HashSet<>(events);
    Set<ParkedEvent> ahead = new HashSet<>();
    Predicate<Delivery> seek =
        delivery -> {
          for (ParkedEvent event : byStream.getOrDefault(delivery.streamId(), List.of())) {
            if (delivery.version() > event.version()) {
              sought.remove(event);
            } else if (delivery.isParkedAs(event) && sought.remove(event)) {
              ahead.add(event);
            }
          }
          return !sought.isEmpty();
        };
    return scan(offset, seek).thenApply(done -> ahead);
  }

  /**
   * Empty if the filter has none of the slices. That can happen because the command-line tool sets
   * the number of instances without knowing the filter.
   */
  private Optional<FeedFilter> narrowed() {
    try {
      return Optional.of(selection.widest().slices(slices.min(), slices.max()));
    } catch (IllegalArgumentException none) {
      return Optional.empty();
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.InstanceSlices;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.javadsl.Source;
import scala.PartialFunction;

/**
 * Reads the events of a range of slices. A source ends after an event that cannot be deserialized,
 * and is for one run.
 */
public record RangeReads(EventStore store, Selection selection, SliceRange slices) {
  private static final PartialFunction<Throwable, Delivery> UNREADABLE =
      new PFBuilder<Throwable, Delivery>()
          .match(
              UnreadableEventException.class,
              failure -> failure.offset().isPresent(),
              failure -> new Delivery.Unreadable(failure, failure.offset().orElseThrow()))
          .build();

  /** All events after an offset, without an end. */
  public Source<Delivery, NotUsed> subscribe(FeedOffset from) {
    return selected(from, this::endless);
  }

  private Source<Delivery, NotUsed> endless(FeedOffset from) {
    return narrowed()
        .map(own -> deliveries(store.subscribeAll(own, InstanceSlices.within(from, slices))))
        .orElseGet(Source::never);
  }

  /** The events after an offset that are stored now. */
  Source<Delivery, NotUsed> current(FeedOffset from) {
    return selected(from, this::stored);
  }

  private Source<Delivery, NotUsed> stored(FeedOffset from) {
    return narrowed()
        .map(own -> deliveries(store.readAll(own, InstanceSlices.within(from, slices))))
        .orElseGet(Source::empty);
  }

  private Source<Delivery, NotUsed> selected(
      FeedOffset from, Function<FeedOffset, Source<Delivery, NotUsed>> read) {
    if (!selection.awaitsBuilds()) {
      return read.apply(from);
    }
    return InTurn.failing(
            InTurn.failing(WholeEvents.of(pastUnreadable(from, read))).mapAsync(1, selection::sort))
        .<Delivery>mapConcat(parts -> parts)
        .takeWhile(delivery -> !(delivery instanceof Delivery.Unreadable), true);
  }

  /** Like {@link #current}, but goes on after events that cannot be deserialized. */
  public Source<Delivery, NotUsed> pastUnreadable(FeedOffset from) {
    return pastUnreadable(from, this::current);
  }

  private static Source<Delivery, NotUsed> pastUnreadable(
      FeedOffset from, Function<FeedOffset, Source<Delivery, NotUsed>> read) {
    Queue<FeedOffset> next = new ConcurrentLinkedQueue<>(List.of(from));
    return Source.unfold(
            next, left -> Optional.ofNullable(left.poll()).map(offset -> Pair.create(left, offset)))
        .flatMapConcat(
            offset ->
                read.apply(offset)
                    .map(
                        delivery -> {
                          if (delivery instanceof Delivery.Unreadable) {
                            next.add(delivery.offset());
                          }
                          return delivery;
                        }));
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

  private static Source<Delivery, NotUsed> deliveries(Source<FeedEvent, NotUsed> events) {
    // As an element, it stays behind the events before it. A failure would overtake them.
    return events.<Delivery>map(Delivery.Given::new).recover(UNREADABLE);
  }
}

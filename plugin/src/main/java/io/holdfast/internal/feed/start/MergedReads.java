// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.start;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.feed.common.FeedInterruptedException;
import io.holdfast.internal.feed.logs.FeedRange;
import io.holdfast.internal.feed.logs.FeedSnapshot;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.offset.SliceOffsets;
import io.holdfast.internal.feed.offset.SliceOffsets.Range;
import io.holdfast.internal.feed.paging.FeedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * One run of a reader that begins at a merged offset, as after two instances of a subscription have
 * become one. Suppose slices 0–511 are at row 40, slices 512–1023 at row 70, and the log ends at
 * 90, the <em>common place</em>. The reader reads the first range from 40 to 90, the second from 70
 * to 90, and then all slices together. So no event is missed or repeated. Until then, each event
 * has a merged offset, too, with the place of each range.
 *
 * @param begin the ranges of the filter's slices, each with its positions in the logs (40 and 70)
 * @param end the common place (90): the ends of the logs, read after {@code begin} was found
 * @param afterEnd the same place as a beginning. It also names earlier entries whose events may
 *     still arrive, because a read up to {@code end} does not wait for these
 * @param events reads a part of the feed
 */
public record MergedReads(
    String storeId,
    FeedFilter filter,
    List<Range> begin,
    FeedSnapshot end,
    LogPositions afterEnd,
    BiFunction<FeedFilter, FeedRange, Source<FeedRow, NotUsed>> events) {

  /** The events before the common place. */
  public Source<FeedRow, NotUsed> current() {
    return Source.from(IntStream.range(0, begin.size()).boxed().toList())
        .flatMapConcat(this::catchUp)
        // Drops the failure's offset: it is that of one range only, so no reader may resume there.
        .mapError(FeedInterruptedException.class, FeedInterruptedException::reason);
  }

  /** All events. The source does not end. */
  public Source<FeedRow, NotUsed> live() {
    FeedRange rest = new FeedRange(storeId, afterEnd, Optional.empty());
    return current().concatLazy(Source.lazySource(() -> events.apply(filter, rest)));
  }

  /** Reads one range to the common place. In its events' offsets, only its own place moves. */
  private Source<FeedRow, NotUsed> catchUp(int index) {
    FeedPosition common = FeedPosition.of(afterEnd).in(storeId);
    List<Range> ranges = new ArrayList<>(begin);
    ranges.subList(0, index).replaceAll(done -> done.at(common));
    SliceOffsets places = new SliceOffsets(ranges);
    Range range = begin.get(index);
    LogPositions from = range.offset().logPositions().orElseThrow();
    FeedRange toCommon = new FeedRange(storeId, from, Optional.of(end));
    return events
        .apply(filter.slices(range.min(), range.max()), toCommon)
        .map(event -> withMergedOffset(event, places));
  }

  private static FeedRow withMergedOffset(FeedRow event, SliceOffsets places) {
    FeedPosition placeOfItsRange = FeedPosition.of(event.offset());
    return new FeedRow(event.row(), places.with(event.row().persistenceId(), placeOfItsRange));
  }
}

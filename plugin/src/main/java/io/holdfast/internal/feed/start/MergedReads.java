// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.start;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.common.FeedInterruptedException;
import io.holdfast.internal.feed.logs.FeedRange;
import io.holdfast.internal.feed.logs.FeedSnapshot;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.DecidedRow;
import io.holdfast.internal.feed.offset.EntryPlace;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.offset.PositionInRow;
import io.holdfast.internal.feed.offset.SliceOffsets;
import io.holdfast.internal.feed.offset.SliceOffsets.Range;
import io.holdfast.internal.feed.paging.FeedRow;
import io.holdfast.internal.feed.selection.DecidedRows;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * One run of a reader that begins at a merged offset, as after two instances of a subscription have
 * become one. Suppose slices 0–511 are at row 40, slices 512–1023 at row 70, and the log ends at
 * 90, the common place. The reader reads the first range from 40 to 90, the second from 70 to 90,
 * and then all slices together. So no event is missed or repeated. Until then, each event has a
 * merged offset, too, with the place of each range.
 *
 * @param begin the ranges of the filter's slices, each with its positions in the logs (40 and 70)
 * @param end the common place (90): the ends of the logs, read after {@code begin} was found
 * @param afterEnd the same place as a beginning. It also names earlier entries whose events may
 *     still arrive, because a read up to {@code end} does not wait for these
 * @param events reads a part of the feed
 */
public record MergedReads(
    LogCache logs,
    String storeId,
    FeedFilter filter,
    List<Range> begin,
    FeedSnapshot end,
    LogPositions afterEnd,
    BiFunction<FeedFilter, FeedRange, Source<FeedRow, NotUsed>> events) {

  /** The events before the common place. */
  public Source<FeedRow, NotUsed> current() {
    return catchUp(new CopyOnWriteArrayList<>(begin));
  }

  /** All events. The source does not end. */
  public Source<FeedRow, NotUsed> live() {
    List<Range> reached = new CopyOnWriteArrayList<>(begin);
    return catchUp(reached)
        .concatLazy(
            Source.lazyCompletionStageSource(() ->
                commonPlace(reached)
                    .thenApply(place ->
                        events.apply(filter, new FeedRange(storeId, place, Optional.empty())))));
  }

  /** Keeps the offset of each range's last event in {@code reached}. */
  private Source<FeedRow, NotUsed> catchUp(List<Range> reached) {
    return Source.from(IntStream.range(0, begin.size()).boxed().toList())
        .flatMapConcat(index -> catchUp(index, reached))
        // Drops the failure's offset: it is that of one range only, so no reader may resume there.
        .mapError(FeedInterruptedException.class, FeedInterruptedException::reason);
  }

  /** Reads one range to the common place. In its events' offsets, only its own place moves. */
  private Source<FeedRow, NotUsed> catchUp(int index, List<Range> reached) {
    Range range = begin.get(index);
    LogPositions from = range.offset().logPositions().orElseThrow();
    FeedRange toCommon = new FeedRange(storeId, from, Optional.of(end));
    return events
        .apply(filter.slices(range.min(), range.max()), toCommon)
        .map(event -> {
          reached.set(index, range.at(FeedPosition.of(event.offset())));
          List<Range> places = new ArrayList<>(reached);
          places
              .subList(0, index)
              .replaceAll(done ->
                  done.at(
                      FeedPosition.of(
                              afterEnd.withDecided(
                                  done.offset().logPositions().orElseThrow().decided()))
                          .in(storeId)));
          return withMergedOffset(event, new SliceOffsets(places));
        });
  }

  /** An offset within a row does not say whether the entry of its own event was decided. */
  private static List<DecidedRow> decidedIn(Range range) {
    LogPositions last = range.offset().logPositions().orElseThrow();
    List<DecidedRow> rows = new ArrayList<>(last.decided());
    PositionInRow used = last.positionInRow();
    if (used != null) {
      EntryPlace entry =
          new EntryPlace(used.writer(), last.firstNeeded(used.writer()), used.entry());
      rows.add(new DecidedRow(entry, IntStream.range(0, used.entry()).boxed().toList()));
    }
    return rows;
  }

  /** The common place, with the rows that any of the ranges has decided. */
  private CompletionStage<LogPositions> commonPlace(List<Range> reached) {
    DecidedRows all = new DecidedRows(logs, selectedBy(filter));
    return Stages.oneByOne(
            reached,
            range ->
                all.join(decidedIn(range), selectedBy(filter.slices(range.min(), range.max()))))
        .thenApply(joined -> afterEnd.withDecided(all.inOffset()));
  }

  private static Predicate<LogEntry> selectedBy(FeedFilter filter) {
    return entry -> filter.mayInclude(entry.persistenceId(), entry.eventTypes(), entry.tags());
  }

  private static FeedRow withMergedOffset(FeedRow event, SliceOffsets places) {
    FeedPosition placeOfItsRange = FeedPosition.of(event.offset());
    return new FeedRow(event.row(), places.with(event.row().persistenceId(), placeOfItsRange));
  }
}

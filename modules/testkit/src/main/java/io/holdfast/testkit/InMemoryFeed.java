// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ForeignOffsetException;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.SliceOffsets;
import io.holdfast.internal.feed.search.SearchPage;
import io.holdfast.internal.feed.search.SearchQuery;
import io.holdfast.internal.query.StreamReader.FeedItem;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The feed of {@link InMemoryStreams}: a single log with the events of all streams, in the order of
 * their appends. A position is the number of an event in that log. An <em>offset</em>, the class
 * {@link FeedPosition}, is fixed if it has the position of the next event to read. It may also say
 * "now", or name a time. Thread-safe.
 *
 * <p>A merged offset has a position for each range of slices (shares of all streams), because it
 * combines the offsets of several readers. A read begins at the lowest, and skips the events that
 * their own range has passed. For example, the slices 0–511 are at 5, and the others at 9. Of the
 * events 5–8, the read delivers only those of the first range. After event 6, the offset is (7, 9);
 * after event 9, it is (10, 10).
 */
final class InMemoryFeed {
  private static final long FIRST = 1;

  /** Offsets carry it, so that those of another store are refused. */
  private final String storeId =
      String.format(Locale.ROOT, "%016x", UUID.randomUUID().getMostSignificantBits());

  /** The events by position, beginning at {@link #FIRST}. */
  @GuardedBy("this")
  private final List<FeedItem> items = new ArrayList<>();

  /** Completes when the next event is added. */
  @GuardedBy("this")
  private CompletableFuture<Void> added = new CompletableFuture<>();

  void add(String streamId, VersionedEvent event) {
    CompletableFuture<Void> waiting;
    synchronized (this) {
      FeedOffset after =
          FeedPosition.afterEventInSingleLog(storeId, FIRST + items.size(), event.version());
      items.add(new FeedItem(streamId, event, after));
      waiting = added;
      added = new CompletableFuture<>();
    }
    if (waiting.getNumberOfDependents() > 0) {
      // On another thread, because the thread that appends holds the lock of the stream.
      waiting.completeAsync(() -> null, SharedThreads.workers());
    }
  }

  /** Resolves an offset such as "now" or a time to a fixed position of this log. */
  FeedPosition find(FeedPosition from) {
    if (from.merged().isPresent()) {
      return from.merged().get().map(this::find);
    }
    long position = position(from); // Also refuses a fixed offset of another store.
    boolean isFixed = from.isKnown();
    return isFixed ? from : FeedPosition.inSingleLog(position).in(storeId);
  }

  /**
   * The events after an offset, as far as they are in the filter's slices.
   *
   * @param readFrom reads the log from a position on
   */
  Source<FeedItem, NotUsed> read(
      FeedFilter filter, FeedPosition from, LongFunction<Source<FeedItem, NotUsed>> readFrom) {
    FeedPosition ofOwnSlices =
        from.merged().map(merged -> merged.within(filter.sliceRange())).orElse(from);
    FeedPosition begin = find(ofOwnSlices);
    return begin.merged().isEmpty()
        ? readFrom.apply(position(begin))
        : readMerged(filter, begin.merged().get(), readFrom);
  }

  private Source<FeedItem, NotUsed> readMerged(
      FeedFilter filter, SliceOffsets ranges, LongFunction<Source<FeedItem, NotUsed>> readFrom) {
    long first =
        ranges.ranges().stream().mapToLong(range -> position(range.offset())).min().orElseThrow();
    return readFrom
        .apply(first)
        .filter(item -> filter.includesStream(item.streamId()))
        .filter(item -> !isPassed(item, ranges.ofStream(item.streamId())))
        .map(item -> withMergedOffset(item, ranges));
  }

  /** After an item, each range has advanced to the item's offset, unless it began further on. */
  private FeedItem withMergedOffset(FeedItem item, SliceOffsets ranges) {
    FeedPosition after = ranges.map(rangeOffset -> laterOffset(item, rangeOffset));
    return new FeedItem(item.streamId(), item.event(), after);
  }

  /**
   * The later of the two offsets. If they are equal, it is the item's, because only that one also
   * has the event's version.
   */
  private FeedPosition laterOffset(FeedItem item, FeedPosition rangeOffset) {
    FeedPosition itemOffset = FeedPosition.of(item.offset());
    boolean isRangeAhead = isPassed(item, rangeOffset) && !rangeOffset.equals(itemOffset);
    return isRangeAhead ? rangeOffset : itemOffset;
  }

  private boolean isPassed(FeedItem item, FeedPosition rangeOffset) {
    return position(rangeOffset) >= position(FeedPosition.of(item.offset()));
  }

  /** The position of the next event, for an offset that is a position, "now" or a time. */
  private synchronized long position(FeedPosition from) {
    long end = FIRST + items.size();
    OptionalLong fixed = from.positionInSingleLog();
    if (fixed.isPresent()) {
      requireOfThisFeed(from, fixed.getAsLong(), end);
      return fixed.getAsLong();
    }
    boolean isNow = from.time().isEmpty();
    return isNow ? end : firstPositionSince(from.time().orElseThrow(), end);
  }

  @GuardedBy("this")
  private void requireOfThisFeed(FeedPosition from, long position, long end) {
    from.checkedFor(storeId); // Throws if it names another store.
    if (position > end) {
      throw new ForeignOffsetException(
          from,
          String.format(
              Locale.ROOT,
              "goes on after event %,d, but this feed has only %,d",
              position - 1,
              items.size()));
    }
  }

  @GuardedBy("this")
  private long firstPositionSince(Instant since, long end) {
    long position = FIRST;
    while (position < end && timeOf(item(position)).isBefore(since)) {
      position++;
    }
    return position;
  }

  /**
   * Counts the wanted events backwards from a time, and returns the time of the last one counted.
   *
   * @param events how many to count; the result is empty if there are fewer
   */
  Optional<Instant> findLatest(Predicate<FeedItem> isWanted, Instant before, int events) {
    // A copy: the predicate locks a stream, and an append locks its stream before the feed.
    List<FeedItem> all = all(FIRST);
    int found = 0;
    for (int i = all.size() - 1; i >= 0; i--) {
      Instant time = timeOf(all.get(i));
      if (time.isBefore(before) && isWanted.test(all.get(i))) {
        found++;
        if (found == events) {
          return Optional.of(time);
        }
      }
    }
    return Optional.empty();
  }

  /** Everything is in memory, so a search has a single page. */
  SearchPage<Map.Entry<String, VersionedEvent>> search(
      SearchQuery query, Predicate<FeedItem> isWanted) {
    if (query.cursor() != null) {
      throw query.foreignCursor();
    }
    List<Map.Entry<String, VersionedEvent>> found =
        all(FIRST).stream()
            .filter(item -> query.includesTime(item.event().event().timestampMillis()))
            .filter(isWanted)
            .map(item -> Map.entry(item.streamId(), item.event()))
            .toList();
    return new SearchPage<>(found, found.size(), 1, query.to(), Optional.empty(), Optional.empty());
  }

  private static Instant timeOf(FeedItem item) {
    return Instant.ofEpochMilli(item.event().event().timestampMillis());
  }

  /** The event at a position. Completes when there is one. */
  synchronized CompletionStage<FeedItem> from(long position) {
    return position < FIRST + items.size()
        ? completedFuture(item(position))
        : added.thenCompose(none -> from(position));
  }

  /** The present events from a position on. */
  synchronized List<FeedItem> all(long position) {
    int begin = (int) Math.min(items.size(), position - FIRST);
    return List.copyOf(items.subList(begin, items.size()));
  }

  @GuardedBy("this")
  private FeedItem item(long position) {
    return items.get((int) (position - FIRST));
  }
}

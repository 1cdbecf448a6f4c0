// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.selection.AwaitedEntries.Awaited;
import io.holdfast.internal.feed.summary.NeededRows;
import io.holdfast.internal.feed.summary.SoughtKeys;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.internal.writerlog.LogStorage;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Tells {@link PassedBatches} whether a reader has passed an acknowledged entry of a batch in the
 * log of the batch's writer. Its calls share their reads. Thread-safe.
 */
final class PassedOriginals {
  private record Page(UUID log, long from, Lanes lane) {}

  private final LogCache logs;
  private final LogStorage storage;
  private final List<Awaited> awaited;
  private final SoughtKeys sought;
  private final Map<Page, CompletionStage<List<LogRow>>> pages = new ConcurrentHashMap<>();

  PassedOriginals(LogCache logs, List<Awaited> awaited, SoughtKeys sought) {
    this.logs = logs;
    this.storage = logs.storage();
    this.awaited = awaited;
    this.sought = sought;
  }

  /**
   * Fails with an {@link ExpiredOffsetException} if the entry may be in deleted rows that the
   * reader still needs.
   */
  CompletionStage<Boolean> contains(StoredBatch batch, long passedTo) {
    return passedTo <= batch.logPosition()
            || awaited.stream().map(Awaited::entry).anyMatch(batch.entry()::isSame)
        ? completedFuture(false)
        : search(batch, batch.logPosition(), passedTo);
  }

  /** Retention has given up the rows between the batch's log position and {@code start}. */
  private CompletionStage<Boolean> search(StoredBatch batch, long start, long passedTo) {
    return find(batch, start)
        .thenCompose(found -> {
          if (found.isPresent() && found.get().isAcknowledged()) {
            return completedFuture(wasDelivered(found.get(), passedTo));
          }
          boolean isEarlier = found.isEmpty() && start > batch.logPosition();
          return storage
              .readLogBegin(batch.writer())
              .thenCompose(begin -> {
                if (begin.position() > start) {
                  return search(batch, begin.position(), passedTo);
                }
                return isEarlier
                    ? wasPassedAndDeleted(batch, start, passedTo)
                    : completedFuture(false);
              });
        });
  }

  /**
   * A reader of some lanes may have seen a voiding row that a read of all lanes finds incomplete.
   */
  private CompletionStage<Optional<LogSearch.Found>> find(StoredBatch batch, long start) {
    int slice = FeedFilter.sliceOf(batch.entry().persistenceId());
    Lanes lane = Lanes.ofSlices(slice, slice);
    return new LogSearch(storage, (log, from, maxRows) -> read(new Page(log, from, lane)))
        .findFrom(start, batch);
  }

  private CompletionStage<List<LogRow>> read(Page page) {
    return pages.computeIfAbsent(
        page,
        absent ->
            logs.queries().read(page.log(), page.from(), page.lane()).thenApply(LogPage::rows));
  }

  /** The reader may have seen a voiding row that is lost by now, so no row may be filled. */
  private static boolean wasDelivered(LogSearch.Found entry, long passedTo) {
    List<LogRow> read = entry.page();
    return entry.position() < passedTo
        && IntStream.range(1, read.size()).noneMatch(i -> read.get(i).mayBeFilled(read.get(i - 1)));
  }

  /**
   * A failed batch is recorded as unlogged before its row is deleted, so any other was
   * acknowledged.
   */
  private CompletionStage<Boolean> wasPassedAndDeleted(
      StoredBatch batch, long begin, long passedTo) {
    return storage
        .isUnlogged(batch.entry())
        .thenCompose(
            unlogged -> unlogged ? completedFuture(false) : isAbsent(batch, passedTo, begin));
  }

  /**
   * Whether the rows from a position to the log's beginning lack the batch. Some may still exist.
   */
  private CompletionStage<Boolean> isAbsent(StoredBatch batch, long from, long begin) {
    if (from >= begin) {
      return completedFuture(true);
    }
    UUID log = batch.writer();
    return NeededRows.read(logs.queries(), log, from, sought.exactly())
        .thenCompose(needed ->
            needed.next(from) > from
                ? isAbsent(batch, needed.next(from), begin)
                : readRow(log, from)
                    .thenCompose(row -> {
                      boolean hasIt = row.entries().stream().anyMatch(batch.entry()::isSame);
                      return hasIt || row.deletableTo() > batch.logPosition()
                          ? completedFuture(!hasIt)
                          : isAbsent(batch, from + 1, begin);
                    }));
  }

  private CompletionStage<LogRow> readRow(UUID log, long position) {
    return logs.queries()
        .readKeptRow(log, position)
        .thenCompose(
            kept -> kept.isPresent() ? completedFuture(kept.get()) : logs.readRow(log, position));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.ForeignOffsetException;
import io.holdfast.internal.feed.offset.DecidedRow;
import io.holdfast.internal.feed.offset.EntryPlace;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.writerlog.EarlierWriters;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LogStorage;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Refuses a reader's offset that is ahead of the logs, or needs deleted rows. Thread-safe.
 *
 * <p>The offset's {@link LogPositions} name writers by their numbers. In each log that the reader
 * has not finished, the position is its next row; it has used the rows before.
 */
final class PositionChecks {
  /** How many ended logs, of which a reader has read nothing, are checked before it begins. */
  private static final int CHECKED_UNREAD_LOGS = 10;

  private final LogCache logs;
  private final LogStorage storage;
  private final LogQueries table; // Tells whether a single row exists.

  PositionChecks(LogCache logs, LogStorage storage, LogQueries table) {
    this.table = table;
    this.logs = logs;
    this.storage = storage;
  }

  /**
   * Checks that a reader of this feed can have come to these positions. A reader that begins beyond
   * the end of a log would miss rows, and would hide new rows from the other readers.
   *
   * @return the writers; fails with a {@link ForeignOffsetException}
   */
  CompletionStage<KnownWriters> requireReachable(LogPositions positions) {
    long lastNamedWriter = positions.nextWriter() - 1;
    KnownWriters writers = logs.writers(); // Cached; its last number is 0 before the first read.
    boolean knowsEnough = writers.last() > 0 && lastNamedWriter <= writers.last();
    return (knowsEnough ? completedFuture(writers) : logs.readWriters())
        .thenCompose(known -> {
          if (lastNamedWriter > known.last()) {
            String problem =
                String.format(
                    Locale.ROOT,
                    "names %,d writers, but this feed has had only %,d",
                    lastNamedWriter,
                    known.last());
            throw new ForeignOffsetException(FeedPosition.of(positions), problem);
          }
          return addNeededWriters(known, positions)
              .thenCompose(added -> requireLastUsedRows(known, positions))
              .thenApply(checked -> known);
        });
  }

  /**
   * Adds the finished writers that the positions need to {@code known}. A reader that scans the
   * streams first needs all, because a scan of durable states seeks uncertain writes in every log.
   */
  private CompletionStage<KnownWriters> addNeededWriters(
      KnownWriters known, LogPositions positions) {
    EarlierWriters earlier = new EarlierWriters(storage, known);
    boolean scansStreamsFirst = positions.streams() != null;
    LongStream ofNamedEntries =
        Stream.concat(
                positions.awaited().stream(), positions.decided().stream().map(DecidedRow::last))
            .mapToLong(EntryPlace::writer);
    return scansStreamsFirst
        ? earlier.readAll()
        : earlier.read(LongStream.concat(positions.unfinished(known.last()), ofNamedEntries));
  }

  /** Each log must have the row before its position. Reads all at once, and judges in order. */
  private CompletionStage<Void> requireLastUsedRows(KnownWriters known, LogPositions positions) {
    CompletionStage<Void> checked = completedFuture(null);
    for (Map.Entry<Long, Long> log : positions.positions().entrySet()) {
      long last = log.getValue() - 1;
      UUID writer = known.get(log.getKey()).id();
      boolean isReachedByCache = logs.latest(writer, last + 1).isPresent();
      CompletionStage<Boolean> isThere =
          isReachedByCache ? completedFuture(true) : table.contains(writer, last);
      checked =
          checked
              .thenCombine(isThere, (before, found) -> found)
              .thenCompose(found ->
                  found
                      ? completedFuture(null)
                      : requireDeleted(positions, log.getKey(), writer, last));
    }
    return checked;
  }

  /** The last used row is missing. That is fine if retention took it. */
  private CompletionStage<Void> requireDeleted(
      LogPositions positions, long number, UUID writer, long last) {
    long next = last + 1;
    return storage
        .readLogBegin(writer)
        .thenAccept(begin -> {
          if (next > begin.position()) { // Retention has not come as far as the missing row.
            String problem =
                String.format(
                    Locale.ROOT,
                    "goes on after row %,d of writer %d, but this feed has no such row",
                    last,
                    number);
            throw new ForeignOffsetException(FeedPosition.of(positions), problem);
          }
        });
  }

  /**
   * Checks that a new reader can begin at these positions: no log that it needs must begin later.
   * Of the ended logs that it would read from their first rows on, only some are checked: the
   * oldest, which are the first to lose rows. If a later one has lost some, the reader itself fails
   * when it gets there.
   *
   * @return fails with an {@link ExpiredOffsetException}
   */
  CompletionStage<Void> requireKept(LogPositions positions) {
    return logs.readWriters()
        .thenCompose(known -> addNeededWriters(known, positions))
        .thenCompose(known -> compareWithBegins(known, positions));
  }

  private CompletionStage<Void> compareWithBegins(KnownWriters known, LogPositions positions) {
    CompletionStage<Void> checked = completedFuture(null);
    int unread = 0;
    for (long number : positions.unfinished(known.last()).toArray()) {
      RegisteredWriter writer = known.get(number);
      long needed = positions.firstNeeded(number);
      boolean isEndedAndUnread = needed == LogRow.FIRST_POSITION && writer.end().isPresent();
      if (!isEndedAndUnread || unread++ < CHECKED_UNREAD_LOGS) {
        checked =
            checked
                .thenCompose(kept -> storage.readLogBegin(writer.id()))
                .thenAccept(begin -> requireKept(writer.id(), needed, begin.position()));
      }
    }
    return checked;
  }

  static void requireKept(UUID writer, long position, long logBegin) {
    if (position < logBegin) {
      throw new ExpiredOffsetException(
          String.format(
              Locale.ROOT, "row %,d of the log of writer %s is deleted", position, writer));
    }
  }
}

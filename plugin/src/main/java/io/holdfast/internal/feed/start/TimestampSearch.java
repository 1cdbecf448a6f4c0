// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.start;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.summary.NeededRows;
import io.holdfast.internal.feed.summary.SoughtKeys;
import io.holdfast.internal.writerlog.EarlierWriters;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogBegin;
import io.holdfast.internal.writerlog.LogDeletion;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Finds the position in each log from which on rows were logged at or after a time. The timestamps
 * of a log never decrease, so a binary search finds the position. In a log that has ended, the last
 * row is checked first. If its writer's last heartbeat is much older than the time, the log is not
 * read at all. If a row of that time or later is deleted, and the reader may need it, the search
 * fails with an {@link ExpiredOffsetException}.
 */
public final class TimestampSearch {
  private static final int PARALLELISM = 16;

  /**
   * A writer logs nothing after a day without a heartbeat. The second day allows for a clock that
   * was set back: the timestamps of a log never decrease, so they may be ahead of the clock.
   */
  private static final Duration LATEST_AFTER_HEARTBEAT = Duration.ofDays(2);

  /** The position from which a writer's log is to be read. */
  private record Match(RegisteredWriter writer, long position) {}

  private final ActorSystem system;
  private final CassandraStorage storage;
  private final Instant time;
  private final SoughtKeys sought;

  public TimestampSearch(
      ActorSystem system, CassandraStorage storage, Instant time, SoughtKeys sought) {
    this.sought = sought.exactly();
    this.system = system;
    this.storage = storage;
    this.time = time;
  }

  /** First completes the list of writers, because the node may not know the finished ones. */
  public CompletionStage<LogPositions> logPositions(KnownWriters writers) {
    return new EarlierWriters(storage, writers).readAll().thenCompose(this::searchAll);
  }

  private CompletionStage<LogPositions> searchAll(KnownWriters writers) {
    long lastWriter = writers.last();
    return Source.range(1, (int) lastWriter)
        .map(writers::get)
        .mapAsyncUnordered(PARALLELISM, this::search)
        .runWith(Sink.seq(), system)
        .thenApplyAsync(matches -> logPositions(matches, lastWriter), system.dispatcher());
  }

  private static LogPositions logPositions(List<Match> matches, long lastWriter) {
    SortedMap<Long, Long> open = new TreeMap<>();
    for (Match match : matches) {
      if (match.position() < match.writer().end().orElse(Long.MAX_VALUE)) {
        open.put(match.writer().number(), match.position());
      }
    }
    return LogPositions.of(lastWriter + 1, open);
  }

  /** No row of the writer's log is later than this. */
  public static Instant latestRowTime(RegisteredWriter writer) {
    return writer.end().isPresent()
        ? writer.lastHeartbeat().plus(LATEST_AFTER_HEARTBEAT)
        : Instant.MAX;
  }

  private CompletionStage<Match> search(RegisteredWriter writer) {
    if (latestRowTime(writer).isBefore(time)) {
      return completedFuture(new Match(writer, writer.end().orElseThrow()));
    }
    return storage
        .readLogBegin(writer.id())
        .thenCompose(begin -> {
          Instant lastDeletedAt = begin.loggedAt();
          if (begin.position() > LogRow.FIRST_POSITION && !lastDeletedAt.isBefore(time)) {
            return searchDeleted(writer.id(), LogRow.FIRST_POSITION, begin)
                .thenCompose(
                    first -> requireUnneeded(writer.id(), first, begin).thenApply(none -> first));
          }
          return searchFrom(writer, begin.position());
        })
        .thenApply(from -> new Match(writer, from));
  }

  /** The first deleted row that may be late enough, by the summaries from a position on. */
  private CompletionStage<Long> searchDeleted(UUID writer, long from, LogBegin begin) {
    return from >= begin.position()
        ? completedFuture(LogRow.FIRST_POSITION)
        : NeededRows.read(LogQueries.of(storage), writer, from, SoughtKeys.ALL_ROWS)
            .thenCompose(page ->
                searchDeleted(writer, page.nextPage(), begin)
                    .thenApply(later -> Math.max(later, page.endBefore(time))));
  }

  private CompletionStage<Void> requireUnneeded(UUID writer, long from, LogBegin begin) {
    if (from >= begin.position()) {
      return completedFuture(null);
    }
    return NeededRows.read(LogQueries.of(storage), writer, from, sought)
        .thenCompose(needed -> {
          if (needed.next(from) == from) {
            throw new ExpiredOffsetException(
                "a row that writer %s logged at %s is deleted".formatted(writer, begin.loggedAt()));
          }
          return requireUnneeded(writer, needed.next(from), begin);
        });
  }

  private CompletionStage<Long> searchFrom(RegisteredWriter writer, long begin) {
    if (writer.end().isEmpty()) {
      return storage.readLogEnd(writer.id()).thenCompose(end -> bisect(writer, begin, end));
    }
    long end = writer.end().getAsLong();
    long lastRow = Math.max(begin, end - 1);
    return bisect(writer, lastRow, end) // If the last row is too early, all rows are.
        .thenCompose(found -> found == end ? completedFuture(found) : bisect(writer, begin, found));
  }

  /** The first position in the range whose row is late enough; else {@code high}, its end. */
  private CompletionStage<Long> bisect(RegisteredWriter writer, long low, long high) {
    return LogDeletion.firstSince(storage, writer.id(), time, low, high);
  }
}

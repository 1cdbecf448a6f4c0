// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.start;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.writerlog.EarlierWriters;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogDeletion;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Finds the time from which a reader gets the last {@code wanted} events before a given time. It
 * reads the logs backwards and counts the events of their entries, without reading an event. A log
 * is read no further once its rows are older than the result so far. For one search only.
 *
 * <p>For example, 10 events are wanted. Log A has 6 at 12:03 and 6 at 12:01, so the result is
 * 12:01. Log B adds 5 at 12:02, which moves it to 12:02. Deleted rows and {@link #MAX_ENTRIES} move
 * it forward, too, so the reader may get fewer events.
 */
public final class LatestSearch {
  private static final int PARALLELISM = 16;

  /** A few rows are often enough, and rows can be large. */
  private static final int FIRST_ROWS = 16;

  private static final int FURTHER_ROWS = 100;

  /** The most entries of one log that are searched. A row without entries counts as one. */
  private static final int MAX_ENTRIES = 10_000;

  private final ActorSystem system;
  private final CassandraStorage storage;
  private final FeedFilter filter;
  private final Instant before;
  private final int wanted;

  @GuardedBy("this")
  private final NavigableMap<Instant, Long> eventsByTime = new TreeMap<>();

  /** The result so far. It only grows. */
  @GuardedBy("this")
  private Instant result = Instant.MIN;

  public LatestSearch(
      ActorSystem system, CassandraStorage storage, FeedFilter filter, Instant before, int wanted) {
    this.system = system;
    this.storage = storage;
    this.filter = filter;
    this.before = before;
    this.wanted = wanted;
  }

  /** Empty if the whole feed has fewer events. */
  public CompletionStage<Optional<Instant>> begin(KnownWriters writers) {
    return new EarlierWriters(storage, writers).readAll().thenCompose(this::searchAll);
  }

  private CompletionStage<Optional<Instant>> searchAll(KnownWriters writers) {
    List<RegisteredWriter> latestFirst =
        LongStream.rangeClosed(RegisteredWriter.FIRST_NUMBER, writers.last())
            .mapToObj(writers::get)
            .sorted(Comparator.comparing(TimestampSearch::latestRowTime).reversed())
            .toList();
    return Source.from(latestFirst)
        .takeWhile(writer -> matters(TimestampSearch.latestRowTime(writer)))
        .mapAsyncUnordered(PARALLELISM, writer -> search(writer).thenApply(done -> writer))
        .runWith(Sink.ignore(), system)
        .thenApplyAsync(done -> finish(), system.dispatcher());
  }

  private CompletionStage<Void> search(RegisteredWriter writer) {
    UUID id = writer.id();
    return storage
        .readLogBegin(id)
        .thenCompose(kept -> {
          if (kept.position() > LogRow.FIRST_POSITION) {
            raiseResultTo(kept.loggedAt().plusMillis(1)); // after the last deleted row
          }
          return searchEnd(writer, kept.position())
              .thenCompose(end -> searchBack(id, kept.position(), end, /* entries= */ 0));
        });
  }

  /** The position after the last row that was logged before the search's time. */
  private CompletionStage<Long> searchEnd(RegisteredWriter writer, long first) {
    CompletionStage<Long> logEnd =
        writer.end().isPresent()
            ? completedFuture(writer.end().getAsLong())
            : storage.readLogEnd(writer.id());
    return before.isAfter(TimestampSearch.latestRowTime(writer)) || before.equals(Instant.MAX)
        ? logEnd // All rows are early enough.
        : logEnd.thenCompose(to -> LogDeletion.firstSince(storage, writer.id(), before, first, to));
  }

  /** Counts the rows before {@code to}, in steps. Earlier steps have searched {@code entries}. */
  private CompletionStage<Void> searchBack(UUID writer, long logBegin, long to, long entries) {
    if (to <= logBegin) {
      return completedFuture(null);
    }
    long from = Math.max(logBegin, to - (entries == 0 ? FIRST_ROWS : FURTHER_ROWS));
    return read(writer, from, to, new ArrayList<>())
        .thenCompose(rows -> {
          if (rows.isEmpty()) {
            // Readers of the feed tell whether these rows are deleted or lost.
            return completedFuture(null);
          }
          countAndRaiseResult(rows);
          Instant oldest = rows.get(0).loggedAt();
          int added = rows.stream().mapToInt(row -> Math.max(1, row.entries().size())).sum();
          if (entries + added >= MAX_ENTRIES) {
            raiseResultTo(oldest); // Older rows no longer matter, so the search ends.
          }
          return matters(oldest)
              ? searchBack(writer, logBegin, from, entries + added)
              : completedFuture(null);
        });
  }

  /** Adds the rows of a range, {@code to} excluded. */
  private CompletionStage<List<LogRow>> read(UUID writer, long from, long to, List<LogRow> rows) {
    return storage
        .readLog(writer, from)
        .thenCompose(page -> {
          page.stream().filter(row -> row.position() < to).forEach(rows::add);
          long next = from + page.size();
          return page.isEmpty() || next >= to
              ? completedFuture(rows)
              : read(writer, next, to, rows);
        });
  }

  private synchronized void countAndRaiseResult(List<LogRow> rows) {
    for (LogRow row : rows) {
      for (LogEntry batch : row.entries()) {
        if (!batch.isState()
            && filter.mayInclude(batch.persistenceId(), batch.eventTypes(), batch.tags())) {
          eventsByTime.merge(
              row.loggedAt(), batch.lastSequenceNr() - batch.firstSequenceNr() + 1, Long::sum);
        }
      }
    }
    long events = 0; // The result is the latest time since which there are enough of them.
    for (Map.Entry<Instant, Long> logged : eventsByTime.descendingMap().entrySet()) {
      events += logged.getValue();
      if (events >= wanted) {
        raiseResultTo(logged.getKey());
        return;
      }
    }
  }

  private synchronized void raiseResultTo(Instant time) {
    result = matters(time) ? time : result;
  }

  /** Whether rows of this time can change the result. */
  private synchronized boolean matters(Instant time) {
    return time.isAfter(result);
  }

  private synchronized Optional<Instant> finish() {
    if (result.equals(Instant.MIN)) {
      return Optional.empty();
    } else if (!result.isBefore(before)) {
      throw new ExpiredOffsetException(
          "a row that was logged before %s is deleted".formatted(result));
    }
    return Optional.of(result);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.Tables;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.feed.search.SearchCursor.LogRange;
import io.holdfast.internal.feed.start.TimestampSearch;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * Finds the rows of the writer logs that can have the events between two times. A row has the time
 * of logging, which is later than that of its events:
 *
 * <ul>
 *   <li>A node gives an event its time, and <em>issues</em> the batch within {@link #ISSUE_DELAY}.
 *       That delay counts from the log's first row after the window, so a frozen node loses
 *       nothing.
 *   <li>An issued batch may be logged at any later time. Until then, it holds back the {@link
 *       LogRow#deletableTo} of its writer's rows. So the range ends where that has moved on.
 *   <li>Another writer may adopt the batch, days later. It leaves a note at the position of the
 *       issue, which {@link LogWalk} follows.
 *   <li>The tool imports events of any earlier time, so its logs are read whole.
 * </ul>
 *
 * <p>Fails with {@link ScanReason.Found} if the logs may lack an event.
 */
record LogRanges(CassandraStorage storage, Tables tables, SearchQuery query) {
  /** Twice the default time for which an append is tried. */
  private static final Duration ISSUE_DELAY = Duration.ofMinutes(1);

  private static final int PARALLELISM = 16;

  CompletionStage<List<LogRange>> find() {
    Queue<LogRange> ranges = new ConcurrentLinkedQueue<>();
    return tables
        .settings()
        .feedSince()
        .thenAccept(this::requireFeed)
        .thenCompose(covered -> tables.writers().readAll())
        .thenApply(writers -> writers.stream().filter(this::mayHaveEvents).toList())
        .thenCompose(
            writers ->
                Stages.atATime(
                    PARALLELISM, writers, writer -> rangeOf(writer).thenAccept(ranges::add)))
        .thenApply(done -> List.copyOf(ranges));
  }

  private void requireFeed(Optional<Instant> since) {
    if (since.isEmpty() || query.from().isBefore(since.get())) {
      throw new ScanReason.Found(since.isEmpty() ? ScanReason.NO_FEED : ScanReason.BEFORE_FEED);
    }
  }

  private boolean mayHaveEvents(WriterRow writer) {
    return !TimestampSearch.latestRowTime(writer.entry()).isBefore(query.from())
        && (isTool(writer) || writer.createdAt().minus(ISSUE_DELAY).isBefore(query.to()));
  }

  private static boolean isTool(WriterRow writer) {
    return writer.address().endsWith("://" + RowSearch.TOOL);
  }

  private CompletionStage<LogRange> rangeOf(WriterRow writer) {
    UUID id = writer.entry().id();
    return storage
        .readLogBegin(id)
        .thenCompose(
            begin -> {
              if (!begin.loggedAt().isBefore(query.from())) {
                throw new ScanReason.Found(ScanReason.EXPIRED);
              }
              // A closed log may have rows after its recorded end, and a damaged one may lack some.
              return storage
                  .readLogEnd(id)
                  .thenCompose(
                      end ->
                          rangeIn(
                              writer,
                              begin.position(),
                              Math.max(end, writer.entry().end().orElse(0))));
            });
  }

  private CompletionStage<LogRange> rangeIn(WriterRow writer, long begin, long logEnd) {
    UUID id = writer.entry().id();
    long millis = isTool(writer) ? 0 : writer.createdAt().toEpochMilli();
    return first(id, begin, logEnd, row -> !row.loggedAt().isBefore(query.from()))
        // Rows that a repair has filled in have too early a time. It takes two rows to notice one.
        .thenApply(found -> Math.max(begin, found - 2))
        .thenCombine(
            isTool(writer) ? completedFuture(logEnd) : end(id, begin, logEnd),
            (first, end) -> new LogRange(writer.entry().number(), first, end, first, 0, millis));
  }

  private CompletionStage<Long> end(UUID id, long begin, long logEnd) {
    return first(id, begin, logEnd, row -> !row.loggedAt().isBefore(query.to()))
        .thenCompose(
            after ->
                after == logEnd
                    ? completedFuture(logEnd)
                    : row(id, after).thenCompose(row -> endAfter(id, row, logEnd)));
  }

  private CompletionStage<Long> endAfter(UUID id, LogRow afterWindow, long logEnd) {
    Instant allIssued = afterWindow.loggedAt().plus(ISSUE_DELAY);
    return first(id, afterWindow.position(), logEnd, row -> row.loggedAt().isAfter(allIssued))
        .thenCompose(issuedTo -> first(id, issuedTo, logEnd, row -> row.deletableTo() > issuedTo));
  }

  /** The first position whose row passes a test that all later rows pass, too; or {@code high}. */
  private CompletionStage<Long> first(UUID id, long low, long high, Predicate<LogRow> test) {
    long middle = low + (high - low) / 2;
    return low >= high
        ? completedFuture(low)
        : row(id, middle)
            .thenCompose(
                row ->
                    test.test(row)
                        ? first(id, low, middle, test)
                        : first(id, middle + 1, high, test));
  }

  private CompletionStage<LogRow> row(UUID id, long position) {
    return storage
        .readLog(id, position, 1)
        .thenApply(
            rows ->
                rows.stream().findFirst().orElseThrow(() -> new ScanReason.Found(ScanReason.LOST)));
  }
}

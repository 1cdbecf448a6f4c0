// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.Tables;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.feed.search.SearchCursor.LogRange;
import io.holdfast.internal.feed.start.TimestampSearch;
import io.holdfast.internal.writerlog.LogRow;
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
 * of logging, which differs from that of its events:
 *
 * <ul>
 *   <li>When a writer issues a batch, the events' times are within its {@link TimeSkew} of its
 *       log's time.
 *   <li>An issued batch may be logged at any later time. Until then, it holds back the {@link
 *       LogRow#deletableTo} of its writer's rows. So the range ends where that has moved on.
 *   <li>Another writer may adopt the batch, days later. It leaves a pointer at the position of the
 *       issue, which {@link LogWalk} follows.
 *   <li>Earlier releases store neither a skew nor pointers, so their logs are read to the end.
 * </ul>
 *
 * <p>Fails with {@link ScanReason.Found} if the logs may lack an event.
 */
record LogRanges(CassandraStorage storage, Tables tables, SearchQuery query) {
  private static final int PARALLELISM = 16;

  CompletionStage<List<LogRange>> find() {
    Queue<LogRange> ranges = new ConcurrentLinkedQueue<>();
    return tables
        .settings()
        .feedSince()
        .thenAccept(this::requireFeed)
        .thenCompose(covered -> tables.writers().readAll())
        .thenApply(writers -> writers.stream().filter(this::mayHaveEvents).toList())
        .thenCompose(writers ->
            Stages.atATime(PARALLELISM, writers, writer -> rangeOf(writer).thenAccept(ranges::add)))
        .thenApply(done -> List.copyOf(ranges));
  }

  private void requireFeed(Optional<Instant> since) {
    if (since.isEmpty() || query.from().isBefore(since.get())) {
      throw new ScanReason.Found(since.isEmpty() ? ScanReason.NO_FEED : ScanReason.BEFORE_FEED);
    }
  }

  private boolean mayHaveEvents(WriterRow writer) {
    return !TimestampSearch.latestRowTime(writer.entry()).isBefore(firstIssue(writer))
        && !isAllIssued(writer, writer.createdAt());
  }

  /** The earliest time of its log at which a writer can have issued an event of the range. */
  private Instant firstIssue(WriterRow writer) {
    return query.from().minusSeconds(writer.skew().leadSeconds());
  }

  /** Whether a writer has issued all its events of the range before this time of its log. */
  private boolean isAllIssued(WriterRow writer, Instant time) {
    return !time.minusSeconds(writer.skew().lagSeconds()).isBefore(query.to());
  }

  private CompletionStage<LogRange> rangeOf(WriterRow writer) {
    UUID id = writer.entry().id();
    return storage
        .readLogBegin(id)
        .thenCompose(begin -> {
          if (!begin.loggedAt().isBefore(firstIssue(writer))
              && begin.position() > LogRow.FIRST_POSITION) {
            throw new ScanReason.Found(ScanReason.EXPIRED);
          }
          // A closed log may have rows after its recorded end, and a damaged one may lack some.
          return storage
              .readLogEnd(id)
              .thenCompose(end ->
                  rangeIn(writer, begin.position(), Math.max(end, writer.entry().end().orElse(0))));
        });
  }

  private CompletionStage<LogRange> rangeIn(WriterRow writer, long begin, long logEnd) {
    UUID id = writer.entry().id();
    long millis = writer.createdAt().toEpochMilli();
    long lagSeconds = writer.skew().lagSeconds();
    return first(id, begin, logEnd, row -> !row.loggedAt().isBefore(firstIssue(writer)))
        // Rows that a repair has filled in have too early a time. It takes two rows to notice one.
        .thenApply(found -> Math.max(begin, found - 2))
        .thenCombine(
            end(writer, begin, logEnd),
            (first, end) ->
                new LogRange(writer.entry().number(), first, end, first, 0, millis, lagSeconds));
  }

  private CompletionStage<Long> end(WriterRow writer, long begin, long logEnd) {
    UUID id = writer.entry().id();
    return first(id, begin, logEnd, row -> isAllIssued(writer, row.loggedAt()))
        .thenCompose(issuedTo -> first(id, issuedTo, logEnd, row -> row.deletableTo() > issuedTo));
  }

  /** The first position whose row passes a test that all later rows pass, too; or {@code high}. */
  private CompletionStage<Long> first(UUID id, long low, long high, Predicate<LogRow> test) {
    long middle = low + (high - low) / 2;
    return low >= high
        ? completedFuture(low)
        : row(id, middle)
            .thenCompose(row ->
                test.test(row) ? first(id, low, middle, test) : first(id, middle + 1, high, test));
  }

  private CompletionStage<LogRow> row(UUID id, long position) {
    return storage
        .readLog(id, position, 1)
        .thenApply(rows ->
            rows.stream().findFirst().orElseThrow(() -> new ScanReason.Found(ScanReason.LOST)));
  }
}

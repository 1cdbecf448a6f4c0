// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.cassandra.log.StoredSummary;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.writerlog.BatchPointer;
import io.holdfast.internal.writerlog.Candidate;
import io.holdfast.internal.writerlog.Closing;
import io.holdfast.internal.writerlog.LogBegin;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LogStorage;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.Seal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The writer logs and the list of writers of a {@link FeedWorld}. Each request is one step. */
abstract class ModelLogs implements LogStorage, LogQueries {
  private static final int PAGE_ROWS = 5;

  private static final class Log {
    final TreeMap<Long, LogRow> rows = new TreeMap<>();
    final List<StoredSummary> summaries = new ArrayList<>();
    final Map<Long, LogRow> kept = new HashMap<>();
    long begin = LogRow.FIRST_POSITION;
    long deletedTo = LogRow.FIRST_POSITION;
    long limit = Long.MAX_VALUE;
    long limitWhenClosed;
    Optional<Seal> seal = Optional.empty();
  }

  final List<RegisteredWriter> writers = new ArrayList<>();
  private final Map<UUID, Log> logs = new HashMap<>();
  private final List<LogEntry> unlogged = new ArrayList<>();
  private final Set<BatchPointer> pointers = new LinkedHashSet<>();

  private Log log(UUID writer) {
    return logs.computeIfAbsent(writer, first -> new Log());
  }

  long end(UUID writer) {
    Log log = log(writer);
    long end = log.deletedTo;
    while (log.rows.containsKey(end)) {
      end++;
    }
    return end;
  }

  long begin(UUID writer) {
    return log(writer).begin;
  }

  /** All rows that were ever stored. */
  Collection<LogRow> allRows(UUID writer) {
    return log(writer).rows.values();
  }

  /** All entries that were ever logged from a position on. */
  Stream<LogEntry> entries(UUID writer, long from) {
    return log(writer).rows.tailMap(from).values().stream()
        .flatMap(row -> Stream.concat(row.entries().stream(), row.adopted().stream()));
  }

  /**
   * Whether a paused node has moved the limit of a closed log before the batch's entry. The manual
   * says that such a batch may be repeated.
   */
  boolean isBeyondLoweredLimit(LogEntry batch) {
    return logs.values().stream()
        .filter(log -> log.limit < log.limitWhenClosed)
        .flatMap(log -> log.rows.subMap(log.limit, log.limitWhenClosed).values().stream())
        .flatMap(row -> Stream.concat(row.entries().stream(), row.adopted().stream()))
        .anyMatch(batch::isSame);
  }

  List<LogRow> page(UUID writer, long from, int maxRows) {
    Log log = log(writer);
    List<LogRow> page = new ArrayList<>();
    for (long at = from;
        at >= log.deletedTo && log.rows.containsKey(at) && page.size() < maxRows;
        at++) {
      page.add(log.rows.get(at));
    }
    return page;
  }

  private boolean change(long number, Instant now, OptionalLong end, long idleAt, Closing closing) {
    RegisteredWriter entry = writers.get((int) number - 1);
    if (entry.end().isEmpty()) {
      writers.set(
          (int) number - 1,
          new RegisteredWriter(number, entry.id(), now, end, idleAt, closing, false));
    }
    return true;
  }

  @Override
  public CompletionStage<LogPage> read(UUID writer, long from, Lanes lanes) {
    List<LogRow> rows = page(writer, from, PAGE_ROWS);
    long storedTo =
        log(writer).rows.subMap(from + rows.size(), from + PAGE_ROWS).values().stream()
            .filter(row -> row.position() >= log(writer).deletedTo)
            .mapToLong(LogRow::settledTo)
            .max()
            .orElse(0);
    return completedFuture(new LogPage(rows, rows.size() < PAGE_ROWS, storedTo));
  }

  @Override
  public CompletionStage<Long> readEnd(UUID writer, long near) {
    return completedFuture(end(writer));
  }

  @Override
  public CompletionStage<Boolean> contains(UUID writer, long position) {
    return completedFuture(!page(writer, position, 1).isEmpty());
  }

  @Override
  public CompletionStage<List<LogRow>> readLog(UUID writer, long from) {
    return completedFuture(page(writer, from, PAGE_ROWS));
  }

  @Override
  public CompletionStage<List<LogRow>> readLog(UUID writer, long from, int maxRows) {
    return completedFuture(page(writer, from, Math.min(maxRows, PAGE_ROWS)));
  }

  @Override
  public CompletionStage<Void> insertSeal(UUID writer, Seal seal) {
    log(writer).seal = Optional.of(seal);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Optional<Seal>> readSeal(UUID writer) {
    return completedFuture(log(writer).seal);
  }

  @Override
  public CompletionStage<Long> readLogEnd(UUID writer) {
    return completedFuture(end(writer));
  }

  @Override
  public CompletionStage<LogBegin> readLogBegin(UUID writer) {
    return completedFuture(new LogBegin(begin(writer), Instant.MIN));
  }

  @Override
  public CompletionStage<Long> readLogLimit(UUID writer) {
    return completedFuture(log(writer).limit);
  }

  @Override
  public CompletionStage<Void> insertLogRow(UUID writer, LogRow row) {
    log(writer).rows.put(row.position(), row);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Void> beginLogAt(UUID writer, long position) {
    log(writer).begin = Math.max(position, log(writer).begin);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Void> deleteLog(UUID writer, long to) {
    log(writer).deletedTo = Math.max(to, log(writer).deletedTo);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Void> limitLog(UUID writer, long position) {
    log(writer).limit = Math.min(position, log(writer).limit);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Void> recordUnlogged(LogEntry batch) {
    unlogged.add(batch);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Boolean> isUnlogged(LogEntry batch) {
    return completedFuture(unlogged.stream().anyMatch(batch::isSame));
  }

  @Override
  public CompletionStage<Void> propose(UUID writer, long number, Instant now) {
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Optional<List<Candidate>>> readCandidates(long number) {
    return completedFuture(number <= writers.size() ? Optional.empty() : Optional.of(List.of()));
  }

  @Override
  public CompletionStage<UUID> enter(UUID writer, long number, Instant now) {
    if (number > writers.size()) {
      writers.add(new RegisteredWriter(number, writer, now, OptionalLong.empty()));
    }
    return completedFuture(writers.get((int) number - 1).id());
  }

  @Override
  public CompletionStage<Boolean> enterAll(List<Candidate> candidates, long first) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Boolean> heartbeat(UUID writer, long number, Instant now, long idleAt) {
    return completedFuture(change(number, now, OptionalLong.empty(), idleAt, Closing.POSSIBLE));
  }

  @Override
  public CompletionStage<Boolean> retire(UUID writer, long number, long end, Instant now) {
    return completedFuture(change(number, now, OptionalLong.of(end), 0, Closing.POSSIBLE));
  }

  @Override
  public CompletionStage<Boolean> closeLog(UUID writer, long number, long end, Instant now) {
    log(writer).limitWhenClosed = Math.max(log(writer).limitWhenClosed, log(writer).limit);
    return completedFuture(change(number, now, OptionalLong.of(end), 0, Closing.CLOSED));
  }

  @Override
  public CompletionStage<List<RegisteredWriter>> readWriters(long from) {
    return completedFuture(writers.stream().skip(from - 1).toList());
  }

  @Override
  public CompletionStage<List<RegisteredWriter>> readEntries(Set<Long> numbers) {
    return completedFuture(writers.stream().filter(one -> numbers.contains(one.number())).toList());
  }

  @Override
  public CompletionStage<Void> writeSummary(List<RegisteredWriter> entries) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<List<RegisteredWriter>> readSummary() {
    return completedFuture(List.of());
  }

  @Override
  public CompletionStage<Void> insertPointers(List<BatchPointer> more) {
    pointers.addAll(more);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<List<BatchPointer>> readPointers(UUID writer, long from, long to) {
    return completedFuture(
        pointers.stream()
            .filter(pointer ->
                pointer.writer().equals(writer)
                    && pointer.logPosition() >= from
                    && pointer.logPosition() < to)
            .toList());
  }

  @Override
  public CompletionStage<Void> insertSummary(UUID writer, StoredSummary summary) {
    log(writer).summaries.add(summary);
    log(writer).summaries.sort(Comparator.comparingLong(StoredSummary::to));
    return completedFuture(null);
  }

  @Override
  public CompletionStage<List<StoredSummary>> readSummaries(
      UUID writer, long position, List<Long> cells, int most) {
    return completedFuture(
        log(writer).summaries.stream()
            .filter(one -> one.to() > position)
            .limit(PAGE_ROWS)
            .toList());
  }

  @Override
  public CompletionStage<Optional<StoredSummary>> readLastSummary(UUID writer, long position) {
    return completedFuture(log(writer).summaries.stream().reduce((earlier, later) -> later));
  }

  @Override
  public CompletionStage<Void> keepRow(UUID writer, LogRow row) {
    log(writer).kept.put(row.position(), row);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Optional<LogRow>> readKeptRow(UUID writer, long position) {
    return completedFuture(Optional.ofNullable(log(writer).kept.get(position)));
  }
}

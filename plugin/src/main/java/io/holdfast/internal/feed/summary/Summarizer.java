// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.summary;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.log.StoredSummary;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.writerlog.LogReads;
import io.holdfast.internal.writerlog.LogRow;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Adds summaries to a log, one request after the other. Any node may do this at any time, also
 * several at once. Thread-safe.
 *
 * @param executor computes the summaries
 */
public record Summarizer(LogReads logs, SummaryStorage storage, Executor executor) {
  /**
   * Continues after the last summary, up to a position below which all rows were stored. Leaves out
   * deleted, lost and damaged rows.
   */
  public CompletionStage<Void> extend(UUID writer, long to) {
    return readProgress(writer, to - 1).thenCompose(from -> summarize(writer, from, to));
  }

  private CompletionStage<Long> readProgress(UUID writer, long position) {
    if (position < LogRow.FIRST_POSITION) {
      return completedFuture(LogRow.FIRST_POSITION);
    }
    return storage
        .readLastSummary(writer, position)
        .thenCompose(last ->
            last.isEmpty()
                ? readProgress(writer, StoredSummary.sectionStart(position) - 1)
                : completedFuture(
                    Summary.isWhole(last.get()) ? last.get().to() : last.get().from()));
  }

  private CompletionStage<Void> summarize(UUID writer, long from, long to) {
    if (from >= to) {
      return completedFuture(null);
    }
    CompletionStage<List<LogRow>> before =
        from == LogRow.FIRST_POSITION ? completedFuture(List.of()) : read(writer, from - 1, 1);
    return before.thenCompose(
        rows -> readOn(writer, new SummaryBuilder(from, rows.isEmpty() ? null : rows.get(0)), to));
  }

  private CompletionStage<Void> readOn(UUID writer, SummaryBuilder stretch, long to) {
    return stretch.end() >= to
        ? store(writer, stretch)
        : read(writer, stretch.end(), (int) Math.min(StoredSummary.MAX_ROWS, to - stretch.end()))
            .thenCompose(rows -> keepAdoptions(writer, rows).thenApply(kept -> rows))
            .thenComposeAsync(
                rows ->
                    rows.isEmpty() ? passGap(writer, stretch, to) : add(writer, stretch, rows, to),
                executor);
  }

  /** Empty if the first row is missing or damaged. */
  private CompletionStage<List<LogRow>> read(UUID writer, long from, int maxRows) {
    return logs.readLog(writer, from, maxRows)
        .exceptionallyCompose(failure -> {
          if (DamageException.in(failure).isEmpty()) {
            return failedFuture(failure);
          }
          return maxRows == 1 ? completedFuture(List.of()) : read(writer, from, 1);
        });
  }

  private CompletionStage<Void> keepAdoptions(UUID writer, List<LogRow> rows) {
    return Stages.oneByOne(
        rows.stream().filter(row -> !row.adopted().isEmpty()).toList(),
        row -> storage.keepRow(writer, row));
  }

  private CompletionStage<Void> add(
      UUID writer, SummaryBuilder stretch, List<LogRow> rows, long to) {
    for (int i = 0; i < rows.size(); i++) {
      stretch.add(rows.get(i));
      if (stretch.isFull()) {
        List<LogRow> rest = rows.subList(i + 1, rows.size());
        return store(writer, stretch)
            .thenComposeAsync(stored -> add(writer, stretch.next(), rest, to), executor);
      }
    }
    return readOn(writer, stretch, to);
  }

  private CompletionStage<Void> passGap(UUID writer, SummaryBuilder stretch, long to) {
    return store(writer, stretch)
        .thenCompose(stored -> logs.readLogBegin(writer))
        .thenCompose(begin -> summarize(writer, Math.max(begin.position(), stretch.end() + 1), to));
  }

  private CompletionStage<Void> store(UUID writer, SummaryBuilder stretch) {
    return stretch.isEmpty()
        ? completedFuture(null)
        : storage.insertSummary(writer, stretch.build());
  }
}

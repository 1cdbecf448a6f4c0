// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.cassandra.log.StoredSummary;
import io.holdfast.internal.feed.summary.SummaryStorage;
import io.holdfast.internal.writerlog.BatchPointer;
import io.holdfast.internal.writerlog.LogRow;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** The requests about writer logs that only the feed makes. They are at quorum. Thread-safe. */
public interface LogQueries extends SummaryStorage {
  /** Rows from a position on, with at least the entries of some lanes. */
  CompletionStage<LogPage> read(UUID writer, long from, Lanes lanes);

  /**
   * The first position that has no row.
   *
   * @param near where to begin the search
   */
  CompletionStage<Long> readEnd(UUID writer, long near);

  CompletionStage<Boolean> contains(UUID writer, long position);

  /**
   * The pointers for a writer's batches with log positions from {@code from} to below {@code to}.
   */
  CompletionStage<List<BatchPointer>> readPointers(UUID writer, long from, long to);

  static LogQueries of(CassandraStorage storage) {
    return new LogQueries() {
      @Override
      public CompletionStage<Void> keepRow(UUID writer, LogRow row) {
        return storage.with(tables -> tables.commitLog().annex().keepRow(writer, row));
      }

      @Override
      public CompletionStage<Optional<LogRow>> readKeptRow(UUID writer, long position) {
        return storage.with(tables -> tables.commitLog().annex().readKeptRow(writer, position));
      }

      @Override
      public CompletionStage<Void> insertSummary(UUID writer, StoredSummary summary) {
        return storage.with(tables -> tables.commitLog().annex().insertSummary(writer, summary));
      }

      @Override
      public CompletionStage<List<StoredSummary>> readSummaries(
          UUID writer, long position, List<Long> cells, int most) {
        return storage.with(
            tables -> tables.commitLog().annex().readSummaries(writer, position, cells, most));
      }

      @Override
      public CompletionStage<Optional<StoredSummary>> readLastSummary(UUID writer, long position) {
        return storage.with(tables -> tables.commitLog().annex().readLastSummary(writer, position));
      }

      @Override
      public CompletionStage<List<BatchPointer>> readPointers(UUID writer, long from, long to) {
        return storage.with(tables -> tables.commitLog().annex().readPointers(writer, from, to));
      }

      @Override
      public CompletionStage<LogPage> read(UUID writer, long from, Lanes lanes) {
        return storage.with(tables -> tables.commitLog().read(writer, from, lanes));
      }

      @Override
      public CompletionStage<Long> readEnd(UUID writer, long near) {
        return storage.with(tables -> tables.commitLog().readEnd(writer, near));
      }

      @Override
      public CompletionStage<Boolean> contains(UUID writer, long position) {
        return storage.with(tables -> tables.commitLog().contains(writer, position));
      }
    };
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.summary;

import io.holdfast.internal.cassandra.log.StoredSummary;
import io.holdfast.internal.writerlog.LogRow;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** Stores the summaries of logs, at quorum. Thread-safe. */
public interface SummaryStorage {
  CompletionStage<Void> insertSummary(UUID writer, StoredSummary summary);

  /** The first summaries in a position's section that end after it, with at least these cells. */
  CompletionStage<List<StoredSummary>> readSummaries(
      UUID writer, long position, List<Long> cells, int most);

  /** The summary that ends last in a position's section, with all cells. */
  CompletionStage<Optional<StoredSummary>> readLastSummary(UUID writer, long position);

  /** Keeps a row of adoptions beyond its deletion. */
  CompletionStage<Void> keepRow(UUID writer, LogRow row);

  CompletionStage<Optional<LogRow>> readKeptRow(UUID writer, long position);
}

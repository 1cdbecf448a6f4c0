// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** The reads that tell whether a batch is logged. They are at quorum. Thread-safe. */
public interface LogReads {
  /**
   * Rows of a log from a position on, ascending and without gaps. The result may be a part of them.
   * It is empty only if the first one does not exist. {@link #readLogBegin} then tells whether it
   * was deleted.
   */
  CompletionStage<List<LogRow>> readLog(UUID writer, long from);

  /** Like {@link #readLog(UUID, long)}, but with a limit, which must be positive. */
  CompletionStage<List<LogRow>> readLog(UUID writer, long from, int maxRows);

  /** Where a log begins now. Retention deletes only rows before that. */
  CompletionStage<LogBegin> readLogBegin(UUID writer);

  /** A writer's seal; empty if it is running, or has ended without one. */
  CompletionStage<Optional<Seal>> readSeal(UUID writer);

  /** Whether a record says that the batch may be stored, but is not acknowledged in its log. */
  CompletionStage<Boolean> isUnlogged(LogEntry batch);

  /** The stored batch that ends with this sequence number; empty if there is no such row. */
  CompletionStage<Optional<StoredBatch>> readBatch(String persistenceId, long lastSequenceNr);
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.errors.StorageException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The storage operations that a writer needs for its own log and for its entry in the list of all
 * writers. They are at quorum, like all others. Stages fail with a {@link StorageException}.
 * Thread-safe; no method blocks.
 */
public interface WriterStorage extends WriterListStorage {

  /** The first position of a log that has no row. The rows below it stay readable. */
  CompletionStage<Long> readLogEnd(UUID writer);

  /** Writes a row. Writing the same row again is harmless. */
  CompletionStage<Void> insertLogRow(UUID writer, LogRow row);

  /** Begins to store copies of acknowledged batches. Nobody waits for that, and it may fail. */
  default void insertCopies(List<BatchCopy> copies) {}

  /**
   * Records that a batch may be stored although its writer's log does not have it as an
   * acknowledged one. This is never forgotten. For a {@linkplain LogEntry#ofState write of a
   * durable state}, this makes its outcome certain instead.
   */
  CompletionStage<Void> recordUnlogged(LogEntry batch);

  /** Stores pointers for ever. Storing one again is harmless. */
  default CompletionStage<Void> insertPointers(List<BatchPointer> pointers) {
    return completedFuture(null);
  }

  /** Puts a skew into the writer's entry, if that exists. It never replaces a wider one. */
  default CompletionStage<Void> storeSkew(UUID writer, long number, TimeSkew skew) {
    return completedFuture(null);
  }
}

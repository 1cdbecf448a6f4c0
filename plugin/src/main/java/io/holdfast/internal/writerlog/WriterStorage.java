// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import io.holdfast.internal.StorageException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The storage operations that a writer needs for its own log and for its entry in the list of all
 * writers. They are at quorum, like all others. Stages fail with a {@link StorageException}.
 * Thread-safe; no method blocks.
 */
public interface WriterStorage {
  /**
   * Adds a writer's entry to the {@linkplain WriterList list of all writers} at a number, unless
   * that number has an entry already.
   *
   * @return the writer whose entry has that number now
   */
  CompletionStage<UUID> enter(UUID writer, long number, Instant now);

  /**
   * Records that a writer is alive.
   *
   * @return whether the writer's entry exists; nothing is recorded if it does not
   */
  CompletionStage<Boolean> heartbeat(UUID writer, long number, Instant now);

  /**
   * Records that no more rows will follow in a writer's log. The first recorded end counts.
   *
   * @param end the first position that has no row
   * @return whether the writer's entry exists; nothing is recorded if it does not
   */
  CompletionStage<Boolean> retire(UUID writer, long number, long end, Instant now);

  /**
   * Entries of the list of writers from a number on, ascending and without gaps. The result may be
   * a part of them. It is empty only if the first one does not exist.
   */
  CompletionStage<List<RegisteredWriter>> readWriters(long from);

  /** The entry with that number, if there is one. */
  default CompletionStage<Optional<RegisteredWriter>> readWriter(long number) {
    return readWriters(number).thenApply(found -> found.stream().findFirst());
  }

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
}

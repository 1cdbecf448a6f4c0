// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.util.UUID;

/**
 * Leads from a batch, which may be in several logs, to a row that has it. With it, a reader can
 * tell from its offset whether it has delivered the batch. A missing pointer may cause a repeat,
 * but never a loss.
 *
 * @param writer the batch's writer, beside whose log the pointer is stored
 * @param logPosition the batch's {@link StoredBatch#logPosition}
 * @param batch the batch's {@link #keyOf key}
 * @param log with {@code position}, a row that has the batch
 */
public record BatchPointer(
    UUID writer, long logPosition, long batch, Kind kind, UUID log, long position) {
  /** The way in which the row has the batch. */
  public enum Kind {
    /** The row is about to adopt the batch. An empty row may still take its place. */
    ADOPTING,
    /**
     * The batch had a void entry in the row at {@code logPosition}, whose index is {@code
     * position}. The pointer outlives that row.
     */
    VOID
  }

  static BatchPointer ofAdoption(StoredBatch batch, UUID log, long position) {
    return new BatchPointer(
        batch.writer(), batch.logPosition(), keyOf(batch.entry()), Kind.ADOPTING, log, position);
  }

  static BatchPointer ofVoid(UUID log, LogRow row, int index) {
    return new BatchPointer(
        log, row.position(), keyOf(row.entries().get(index)), Kind.VOID, log, index);
  }

  /** Equal for entries of the {@linkplain LogEntry#isSame same} batch. */
  public static long keyOf(LogEntry batch) {
    return StableHash.of(batch.persistenceId(), batch.epoch(), batch.firstSequenceNr());
  }
}

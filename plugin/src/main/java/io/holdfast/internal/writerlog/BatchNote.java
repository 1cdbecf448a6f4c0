// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import io.holdfast.internal.StableHash;
import java.util.UUID;

/**
 * A fact about a batch that may be in several logs. With it, a reader can tell from its offset
 * whether it has delivered the batch. A missing note may cause a repeat, but never a loss.
 *
 * @param writer the batch's writer, beside whose log the note is stored
 * @param logPosition the batch's {@link StoredBatch#logPosition}
 * @param batch the batch's {@link #keyOf key}
 * @param log with {@code position}, a row that has the batch
 */
public record BatchNote(
    UUID writer, long logPosition, long batch, Kind kind, UUID log, long position) {
  /** The fact about the row. */
  public enum Kind {
    /** The row is about to adopt the batch. An empty row may still take its place. */
    ADOPTING,
    /**
     * The batch had a void entry in the row at {@code logPosition}, whose index is {@code
     * position}. The note outlives that row.
     */
    VOID
  }

  static BatchNote ofAdoption(StoredBatch batch, UUID log, long position) {
    return new BatchNote(
        batch.writer(), batch.logPosition(), keyOf(batch.entry()), Kind.ADOPTING, log, position);
  }

  static BatchNote ofVoid(UUID log, LogRow row, int index) {
    return new BatchNote(
        log, row.position(), keyOf(row.entries().get(index)), Kind.VOID, log, index);
  }

  /** Equal for entries of the {@linkplain LogEntry#isSame same} batch. */
  public static long keyOf(LogEntry batch) {
    return StableHash.of(batch.persistenceId(), batch.epoch(), batch.firstSequenceNr());
  }
}

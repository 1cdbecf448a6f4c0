// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import io.holdfast.internal.StableHash;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * A fact about a batch that may be in several logs. With it, a reader can tell from its offset
 * whether it has delivered the batch. A missing note may cause a repeat, but a loss only if a
 * {@link Kind#VOIDING} one is missing together with its row.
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
    /**
     * The event of this early entry was stored before its epoch ended, so no reader ruled it out.
     */
    ARRIVED,
    /** The row is about to adopt the batch. An empty row may still take its place. */
    ADOPTING,
    /** The row has adopted the batch. This note counts once retention has deleted the row. */
    ADOPTED,
    /**
     * The row is about to void entries of the row at {@code logPosition}. {@code batch} has a bit
     * for the index of each, modulo 64.
     */
    VOIDING
  }

  public static BatchNote of(StoredBatch batch, Kind kind, UUID log, long position) {
    return new BatchNote(
        batch.writer(), batch.logPosition(), keyOf(batch.entry()), kind, log, position);
  }

  /** A note for each row of which this one voids entries. */
  public static List<BatchNote> ofVoided(UUID log, LogRow row) {
    long at = row.position();
    return row.voided().entrySet().stream()
        .map(one -> new BatchNote(log, one.getKey(), bits(one.getValue()), Kind.VOIDING, log, at))
        .toList();
  }

  private static long bits(Set<Integer> indexes) {
    return indexes.stream().mapToLong(index -> 1L << index).reduce(0, (all, bit) -> all | bit);
  }

  /** Whether this entry of the row at {@code logPosition} may be void. */
  public boolean mayVoid(int index) {
    return kind == Kind.VOIDING && (batch & (1L << index)) != 0;
  }

  /** Equal for entries of the {@linkplain LogEntry#isSame same} batch. */
  public static long keyOf(LogEntry batch) {
    return StableHash.of(batch.persistenceId(), batch.epoch(), batch.firstSequenceNr());
  }
}

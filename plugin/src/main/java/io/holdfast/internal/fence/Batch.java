// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The events of one journal write for one stream. They are stored together or not at all.
 *
 * @param rows the rows, ascending; a sequence number that is missing between them belongs to a
 *     rejected event. Empty if all numbers of the batch do
 * @param transaction the transaction of which this is one stream's part; {@code null} for none
 * @param sizes of the stream's rows up to this batch, which the writer fills in
 * @param author of its last event
 */
public record Batch<R>(
    String persistenceId,
    long firstSequenceNr,
    long lastSequenceNr,
    List<R> rows,
    Set<String> eventTypes,
    Set<String> tags,
    @Nullable UUID transaction,
    SizeBound sizes,
    Author author) {
  public Batch {
    rows = List.copyOf(rows);
    if (firstSequenceNr < 1 || lastSequenceNr < firstSequenceNr) {
      throw new IllegalArgumentException(
          "batch of '%s' with %s rows, from %s to %s"
              .formatted(persistenceId, rows.size(), firstSequenceNr, lastSequenceNr));
    }
  }

  /** A batch that the writer has not seen yet. */
  public Batch(
      String persistenceId,
      long firstSequenceNr,
      long lastSequenceNr,
      List<R> rows,
      Set<String> eventTypes,
      Set<String> tags,
      @Nullable UUID transaction) {
    this(
        persistenceId,
        firstSequenceNr,
        lastSequenceNr,
        rows,
        eventTypes,
        tags,
        transaction,
        SizeBound.NONE,
        Author.UNKNOWN);
  }

  /** A batch of its own. */
  public Batch(
      String persistenceId,
      long firstSequenceNr,
      long lastSequenceNr,
      List<R> rows,
      Set<String> eventTypes,
      Set<String> tags) {
    this(persistenceId, firstSequenceNr, lastSequenceNr, rows, eventTypes, tags, null);
  }

  /** Uses up sequence numbers that have no events. The range may be longer than a stored batch. */
  public static <R> Batch<R> ofFillers(String persistenceId, long first, long last) {
    return new Batch<>(persistenceId, first, last, List.of(), Set.of(), Set.of());
  }

  /** The same events as one stream's part of a transaction. */
  public Batch<R> asPartOf(UUID appendedWith) {
    return new Batch<>(
        persistenceId,
        firstSequenceNr,
        lastSequenceNr,
        rows,
        eventTypes,
        tags,
        appendedWith,
        sizes,
        author);
  }

  Batch<R> with(SizeBound known) {
    return new Batch<>(
        persistenceId,
        firstSequenceNr,
        lastSequenceNr,
        rows,
        eventTypes,
        tags,
        transaction,
        known,
        author);
  }

  public Batch<R> by(Author known) {
    return new Batch<>(
        persistenceId,
        firstSequenceNr,
        lastSequenceNr,
        rows,
        eventTypes,
        tags,
        transaction,
        sizes,
        known);
  }

  /** The batch's log entry. {@code batchFirst} includes the filled numbers before its rows. */
  LogEntry entry(long batchFirst, long epoch) {
    return new LogEntry(persistenceId, batchFirst, lastSequenceNr, epoch, eventTypes, tags);
  }
}

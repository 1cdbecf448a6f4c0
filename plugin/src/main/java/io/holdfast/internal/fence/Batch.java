// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The events of one atomic write to one stream: they are stored together or not at all. The batch
 * also has the events' types and tags, which go into the writer log so that readers of the feed can
 * filter without reading the events.
 *
 * @param rows the events' rows, ascending. A sequence number without a row belongs to a rejected
 *     event; the list is empty if all do
 * @param transaction the transaction to which the batch belongs; {@code null} for none
 * @param sizes a bound for the size of the stream's rows up to this batch; the writer sets it
 * @param author who wrote its last event: the event store or a persistent actor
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

  /** A new batch, whose sizes and author are not set yet. */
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

  /** A batch outside any transaction. */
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

  /** The same batch within a transaction. */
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

  /**
   * The batch's entry in the writer log. {@code batchFirst} includes any fillers before its rows.
   */
  LogEntry entry(long batchFirst, long epoch) {
    return new LogEntry(persistenceId, batchFirst, lastSequenceNr, epoch, eventTypes, tags);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.fence.Tail;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects the rows that {@link BatchReads} finds in a batch's range, to tell whether the batch is
 * whole and to rebuild its log entry. After a takeover, the range may have rows of another batch or
 * epoch. Those are ignored. A row is complete if it has all columns that its header names.
 */
public final class BatchRows {
  private final String persistenceId;
  private final Tail batch;
  private final Set<String> eventTypes = new TreeSet<>();
  private final Set<String> tags = new TreeSet<>();
  private long completeRows;
  private @Nullable EventHeader complete; // null until a complete row is found
  private long epoch;
  private long end;
  private @Nullable StoredBatch incomplete;

  BatchRows(String persistenceId, Tail batch) {
    this.persistenceId = persistenceId;
    this.batch = batch;
  }

  /**
   * Adds a row if it belongs to the batch and is complete. All rows must have the epoch of the
   * first. A row whose content was changed counts, because its batch may be acknowledged.
   */
  void add(Row row) {
    if (!HeaderColumns.isIn(row)) {
      return;
    }
    EventHeader header = HeaderColumns.read(persistenceId, row);
    long rowEpoch = epoch(row);
    boolean hasOtherEpoch = complete != null && rowEpoch != epoch;
    if (header.batchFirstSequenceNr() != batch.batchFirstSequenceNr() || hasOtherEpoch) {
      return;
    }
    long namedEnd = header.batchLastSequenceNr(); // unknown before schema version 3
    long rowsEnd = namedEnd < EventRows.sequenceNr(row) ? batch.sequenceNr() : namedEnd;
    if (!EventRows.missing(row, header).isEmpty()) {
      incomplete = describedBy(header, rowEpoch, rowsEnd);
      return;
    }
    completeRows++;
    complete = header;
    epoch = rowEpoch;
    end = rowsEnd;
    String type = EventRows.type(row, header);
    if (!type.isEmpty()) {
      eventTypes.add(type);
    }
    tags.addAll(header.tags());
  }

  /**
   * The epoch of a row. It is the write time of {@code header}, or in schema version 1 of {@code
   * batch_first_seq_nr}. The time of an absent column reads as 0.
   */
  public static long epoch(Row row) {
    return Math.max(row.getLong("writetime(header)"), row.getLong("writetime(batch_first_seq_nr)"));
  }

  /** Whether all rows from a sequence number to the batch's end were found complete. */
  boolean isWhole(long fromSequenceNr) {
    return completeRows == batch.sequenceNr() - fromSequenceNr + 1;
  }

  /** The batch; empty if no complete row of it was found. */
  Optional<StoredBatch> stored() {
    return complete == null ? Optional.empty() : Optional.of(describedBy(complete, epoch, end));
  }

  /** Like {@link #stored}, but an incomplete row is enough. */
  Optional<StoredBatch> remains() {
    return stored().or(() -> Optional.ofNullable(incomplete));
  }

  private StoredBatch describedBy(EventHeader header, long rowEpoch, long last) {
    long first = batch.batchFirstSequenceNr();
    LogEntry entry = new LogEntry(persistenceId, first, last, rowEpoch, eventTypes, tags);
    return new StoredBatch(entry, header.writer(), header.logPosition(), header.transaction());
  }
}

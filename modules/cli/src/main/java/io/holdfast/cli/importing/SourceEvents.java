// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.importing.SourceRows.UnreadableException;
import io.holdfast.cli.importing.SourceSession.Rows;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the events of one id as a recovery of the old journal finds them, and reports duplicates,
 * gaps and rows that cannot be imported. Each is reported before any later event is returned. Not
 * thread-safe.
 *
 * <p>The source has several rows for a sequence number if two writers wrote at once. Rows are read
 * partition by partition, and pass through a {@link ReplayFilter}, which chooses between them.
 *
 * <p>For example, writer A wrote 5 and 6, and then writer B wrote another 6:
 *
 * <ul>
 *   <li>If B also wrote 7, the result is A5, B6, B7. B6 waits in {@link #rivals} until 7 is read.
 *   <li>If nothing follows, the result is A5, A6, because the old journal ends its replay at A6.
 * </ul>
 *
 * <p>The row that loses is reported as a duplicate. {@link IdImport} pulls the events with {@link
 * #nextUpTo}, and {@link SourceFaults} judges how serious each fault is.
 */
final class SourceEvents {
  private final SourceTables tables;
  private final Original original;
  private final SourceFaults faults;
  private final String id;
  private final long from;
  private final long comparedTo; // The checksum has the rows up to here already.
  private final long importedTo; // The target has the numbers up to here, so no gap is reported.
  private final Deque<Long> partitions;
  private final ReplayFilter filter;

  /**
   * The further rows with the latest sequence number. The old journal ends a replay at the first
   * row with the highest number, so these count only if a higher number follows.
   */
  private final List<EventRow> rivals = new ArrayList<>();

  /** The rest of the present partition; null before the first and after the last one. */
  private @Nullable Rows rows;

  private @Nullable EventRow next;
  private boolean allRowsRead;
  private RowSum sum;

  /** The highest sequence number of all rows so far. */
  private long highestNr;

  /** The value of {@link #highestNr} when the present partition began. */
  private long highestOfEarlierPartitions;

  /**
   * @param from the first sequence number to read
   * @param compared the checksum of the rows that an earlier run has found equal, or {@link
   *     RowSum#NONE}. The last of these rows may be read again, but is not added twice
   * @param importedTo the target's highest sequence number
   */
  SourceEvents(
      SourceTables tables,
      Original original,
      long from,
      RowSum compared,
      long importedTo,
      Choices choices,
      ImportFindings findings) {
    this.tables = tables;
    this.original = original;
    this.faults = new SourceFaults(original, importedTo, choices, findings);
    this.filter = new ReplayFilter(faults::reportDuplicate);
    this.id = original.listed().id();
    this.from = from;
    this.comparedTo = compared.highest();
    this.sum = compared;
    this.importedTo = importedTo;
    // If the read leaves out earlier events, their partitions need not be found.
    boolean onlyTheEnd = from > original.deletedTo() + 1;
    this.partitions = tables.partitions(original.listed(), from, onlyTheEnd);
  }

  /** The highest sequence number of the rows that were read, discarded or not; 0 for none. */
  long lastRow() {
    return highestNr;
  }

  /** The checksum of the rows that were compared earlier, and of those read after them. */
  RowSum sum() {
    return sum;
  }

  boolean hasNext() {
    return peek() != null;
  }

  /** The next event, unless it is above a sequence number. */
  @Nullable EventRow nextUpTo(long sequenceNr) {
    EventRow event = peek();
    if (event == null || event.sequenceNr() > sequenceNr) {
      return null;
    }
    next = null;
    return event;
  }

  /** Reads rows until the filter releases an event, which no later row can then replace. */
  private @Nullable EventRow peek() {
    if (next == null) {
      next = filter.poll(/* ended= */ allRowsRead);
    }
    while (next == null && !allRowsRead) {
      readRow();
      next = filter.poll(/* ended= */ allRowsRead);
    }
    return next;
  }

  private void openNextPartition() {
    highestOfEarlierPartitions = highestNr;
    allRowsRead = partitions.isEmpty();
    rows = allRowsRead ? null : tables.events(id, partitions.remove(), from);
    if (allRowsRead) {
      rivals.forEach(faults::reportDuplicate);
    }
  }

  private void readRow() {
    Row row = rows == null ? null : rows.next();
    if (row == null) {
      openNextPartition();
      return;
    }
    long sequenceNr = tables.eventRows().sequenceNr(row);
    if (sequenceNr > comparedTo) {
      sum = sum.plus(RowSum.of(row));
    }
    long previousNr = Math.max(highestNr, from - 1);
    boolean isNewNumber = sequenceNr > previousNr;
    if (isNewNumber) {
      advance(previousNr, sequenceNr);
    }
    classify(row, sequenceNr, isNewNumber);
  }

  /** A row is unreadable, a certain duplicate, the first with its number, or a rival of that. */
  private void classify(Row row, long sequenceNr, boolean isNewNumber) {
    try {
      EventRow event = tables.eventRows().event(id, row);
      if (sequenceNr <= highestOfEarlierPartitions) {
        // The old journal reads a partition only from the end of the one before.
        faults.reportDuplicate(event);
      } else if (isNewNumber) {
        offer(event);
      } else {
        rivals.add(event);
      }
    } catch (UnreadableException e) {
      faults.reportUnreadable(sequenceNr, e);
    }
  }

  /** Moves on to a higher sequence number. The rivals for the previous one count now. */
  private void advance(long previousNr, long sequenceNr) {
    rivals.forEach(this::offer);
    rivals.clear();
    checkGap(Math.max(previousNr, importedTo) + 1, sequenceNr - 1);
    boolean followsSnapshot =
        highestNr > 0 && original.hasSnapshot(/* first= */ highestNr, /* last= */ sequenceNr - 1);
    if (followsSnapshot) {
      // A recovery from that snapshot begins at this row, and has seen no earlier writer.
      filter.forgetWriters();
    }
    highestNr = sequenceNr;
  }

  private void offer(EventRow event) {
    faults.reportIfTooLarge(event);
    filter.add(event);
  }

  /**
   * Reports sequence numbers without rows, if there are any. Both limits are inclusive.
   *
   * @throws StorageException if the application has deleted them since the import of the id began
   */
  void checkGap(long first, long last) {
    if (first > last) {
      return;
    }
    if (tables.deletedTo(id) > original.deletedTo()) {
      throw new StorageException("its events were deleted meanwhile: run again", Effect.NONE);
    }
    faults.reportGap(first, last);
  }
}

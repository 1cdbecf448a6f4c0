// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the rows of a stream arrive without gaps or duplicates while a range is read, and
 * tracks which partition to read next. After row 4, it expects 5. If 7 arrives, 5–6 is a {@link
 * Gap}; if 4 arrives again, it is stored twice. Not thread-safe.
 *
 * <p>The cursor runs forwards or backwards, and starts before its first partition. A row is stored
 * in the partition of its batch's first row, so each sequence number has two possible partitions.
 */
final class RangeCursor {
  /** Sequence numbers that have no row, both inclusive. */
  record Gap(long first, long last) {}

  private final EventPages.Range range;
  private final Partitions partitions;

  /** The only sequence numbers to read, in the order of reading; {@code null} for all. */
  private final @Nullable NavigableSet<Long> listed;

  /** 1 forwards, -1 backwards. So {@code (a - b) * step < 0} says that a is read before b. */
  private final int step;

  /** The last sequence number to read. */
  private final long end;

  private final long lastPartition;
  private long partitionNr;
  private long expected;

  RangeCursor(EventPages.Range range, Partitions partitions, @Nullable NavigableSet<Long> only) {
    long lowest = partitions.lowestOf(range.from());
    long highest = partitions.highestOf(range.to());
    this.range = range;
    this.partitions = partitions;
    this.listed = only != null && range.reverse() ? only.descendingSet() : only;
    this.step = range.reverse() ? -1 : 1;
    this.end = range.reverse() ? range.from() : range.to();
    this.expected = range.reverse() ? range.to() : range.from();
    this.lastPartition = range.reverse() ? lowest : highest;
    this.partitionNr = (range.reverse() ? highest : lowest) - step;
  }

  EventPages.Range range() {
    return range;
  }

  /** The sequence numbers to request from the partition; {@code null} for the whole range. */
  @Nullable List<Long> listed() {
    return listed == null
        ? null
        : listed.tailSet(expected).stream()
            .filter(n -> partitions.lowestOf(n) <= partitionNr)
            .filter(n -> partitionNr <= partitions.highestOf(n))
            .toList();
  }

  long partitionNr() {
    return partitionNr;
  }

  /** Moves on to the next partition. Returns false if there is none. */
  boolean nextPartition() {
    while ((lastPartition - partitionNr) * step > 0) {
      partitionNr += step;
      List<Long> inPartition = listed();
      if (inPartition == null || !inPartition.isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** The sequence number of the next row, if none is missing. */
  long expected() {
    return expected;
  }

  /** Whether the cursor is beyond this number. A row that arrives with it is stored twice. */
  boolean hasPassed(long sequenceNr) {
    return (sequenceNr - expected) * step < 0;
  }

  /** Advances past a row. Returns the gap before it, if there is one. */
  Optional<Gap> pass(long sequenceNr) {
    Optional<Gap> gap = gapBefore(sequenceNr);
    // The set has the order of reading, so "higher" means later, and "lower" earlier.
    Long next = listed == null ? Long.valueOf(sequenceNr + step) : listed.higher(sequenceNr);
    expected = Objects.requireNonNullElse(next, end + step);
    return gap;
  }

  /** The gap between the last row and the end of the range. */
  Optional<Gap> gapAtEnd() {
    return gapBefore(end + step);
  }

  private Optional<Gap> gapBefore(long sequenceNr) {
    Long lastMissing = listed == null ? Long.valueOf(sequenceNr - step) : listed.lower(sequenceNr);
    if (lastMissing == null || hasPassed(lastMissing)) {
      return Optional.empty();
    }
    // The rows between listed ones may be there, so only the highest is named.
    long highest = Math.max(expected, lastMissing);
    long first = listed == null ? Math.min(expected, lastMissing) : highest;
    return Optional.of(new Gap(first, highest));
  }

  /** How many sequence numbers are left to read. */
  long left() {
    return listed == null ? (end - expected) * step + 1 : listed.tailSet(expected).size();
  }

  boolean isAtEnd() {
    return expected < range.from() || expected > range.to();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import static java.util.Objects.requireNonNull;

import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.internal.cassandra.events.Partitions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Looks at the rows of one partition of a stream, in their order, and keeps what is strange about
 * them. {@link StreamCheck} decides what of it is wrong.
 */
final class PartitionRows {
  /** The most findings of a partition. */
  private static final int MAX_FINDINGS = 100;

  private final Partitions partitions;
  private final BatchEnds ends;
  private final List<Finding> strange = new ArrayList<>();
  private final StoredEvent first;
  private @Nullable StoredEvent last;
  private long lastEpoch;
  private long lastEpochBegins;
  private long lastBatchBegins;

  /** From where on all rows of the present batch were there and complete; 0 if one was not. */
  private long unbrokenFrom;

  /** Is told of each batch that ends without a gap. */
  interface BatchEnds {
    /**
     * Gets the last row of a batch.
     *
     * @param whole false if the partition begins within the batch, as after a deletion
     */
    void accept(StoredEvent last, boolean whole);
  }

  PartitionRows(Partitions partitions, StoredEvent first, BatchEnds ends) {
    this.partitions = partitions;
    this.ends = ends;
    this.first = first;
    add(first);
  }

  void add(StoredEvent row) {
    StoredEvent before = last;
    boolean follows = before != null && before.sequenceNr() + 1 == row.sequenceNr();
    if (before != null && !follows) {
      tell(gap(before, before.sequenceNr() + 1, row));
    }
    String change = row.change();
    if (!row.isComplete()) {
      tell(incomplete(row));
    } else if (change != null) {
      tell(finding(FindingKind.CHANGED_EVENTS, row, change));
    }
    if (row.epoch() > 0) {
      if (row.writer() != null
          && partitions.after(row.batchFirstSequenceNr() - 1) != row.partitionNr()) {
        tell(finding(FindingKind.MISPLACED_EVENTS, row, "in partition " + row.partitionNr()));
      }
      if (row.epoch() < lastEpoch) {
        tell(outOfOrder(row));
      }
      if (row.epoch() != lastEpoch) {
        lastEpoch = row.epoch();
        lastEpochBegins = row.sequenceNr();
      }
    }
    follow(before, row, follows);
    last = row;
  }

  private void follow(@Nullable StoredEvent before, StoredEvent row, boolean follows) {
    boolean sameBatch = before != null && isSameBatch(before, row);
    lastBatchBegins =
        sameBatch
            ? Math.min(lastBatchBegins, row.batchFirstSequenceNr())
            : row.batchFirstSequenceNr();
    if (!row.isComplete()) {
      unbrokenFrom = 0;
    } else if (before == null || row.sequenceNr() == row.batchFirstSequenceNr()) {
      unbrokenFrom = row.sequenceNr();
    } else if (!follows || !sameBatch) {
      unbrokenFrom = 0;
    }
    if (unbrokenFrom > 0 && row.sequenceNr() == row.batchLastSequenceNr()) {
      ends.accept(row, unbrokenFrom == row.batchFirstSequenceNr());
    }
  }

  /** A row without a header counts to the batch around it. */
  private static boolean isSameBatch(StoredEvent before, StoredEvent row) {
    return row.epoch() == 0
        ? before.epoch() == 0 || before.batchLastSequenceNr() >= row.sequenceNr()
        : row.batchFirstSequenceNr() <= before.sequenceNr()
            && (before.epoch() == 0 || before.epoch() == row.epoch());
  }

  private void tell(Finding finding) {
    if (strange.size() < MAX_FINDINGS) {
      strange.add(finding);
    }
  }

  private static Finding finding(FindingKind kind, StoredEvent row, String detail) {
    return new Finding(kind, row.persistenceId(), row.sequenceNr(), row.sequenceNr(), detail);
  }

  static Finding incomplete(StoredEvent row) {
    return finding(FindingKind.INCOMPLETE_EVENTS, row, "lacks " + row.missing());
  }

  static Finding outOfOrder(StoredEvent row) {
    return finding(
        FindingKind.EPOCHS_OUT_OF_ORDER,
        row,
        "epoch %s, partition %s".formatted(row.epoch(), row.partitionNr()));
  }

  /**
   * The sequence numbers without rows between two rows.
   *
   * @param before null if there is none
   * @param from the first missing sequence number
   */
  static Finding gap(@Nullable StoredEvent before, long from, StoredEvent next) {
    boolean partial =
        next.batchFirstSequenceNr() <= from
            || (before != null && before.batchLastSequenceNr() >= next.sequenceNr() - 1);
    return new Finding(
        partial ? FindingKind.PARTIAL_BATCH : FindingKind.MISSING_EVENTS,
        next.persistenceId(),
        from,
        next.sequenceNr() - 1);
  }

  String persistenceId() {
    return first.persistenceId();
  }

  long partitionNr() {
    return first.partitionNr();
  }

  boolean contains(StoredEvent row) {
    return row.partitionNr() == partitionNr() && row.persistenceId().equals(persistenceId());
  }

  StoredEvent first() {
    return first;
  }

  StoredEvent last() {
    return requireNonNull(last);
  }

  /** The epoch of the last row that has a header; 0 if none has. */
  long lastEpoch() {
    return lastEpoch;
  }

  /** The sequence number of the first row in that epoch. */
  long lastEpochBegins() {
    return lastEpochBegins;
  }

  /** The first sequence number of the batch to which the last row belongs. */
  long lastBatchBegins() {
    return lastBatchBegins;
  }

  /** The suspicions that the rows raise by themselves. */
  List<Finding> strange() {
    return strange;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import static java.util.Objects.requireNonNull;

import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.internal.cassandra.events.Partitions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes the rows of one partition of a stream in order, and collects suspicions: gaps, incomplete,
 * changed or misplaced rows, and falling epochs. {@link StreamCheck} then decides whether a
 * deletion or an unacknowledged write explains them. Only the first and the last row are kept.
 *
 * <p>Each row's <em>header</em> names the range of its batch, which was one atomic write. Suppose
 * that the batches were 1–3, 4–5 and 6–7. Without row 2, there is a {@code PARTIAL_BATCH}, because
 * the gap is within a neighbour's batch. Without 4 and 5, there are {@code MISSING_EVENTS}.
 *
 * <p>A row's <em>epoch</em> identifies the owner that wrote it. Each new owner has a higher one, so
 * epochs never fall along a stream. A row without a header has the epoch 0.
 *
 * <p>Its {@link BatchTracker} passes the end of each unbroken batch to {@link BatchEnds}.
 */
final class PartitionRows {
  private static final int MAX_FINDINGS = 100;

  private final Partitions partitions;
  private final BatchTracker batches;
  private final List<Finding> suspicions = new ArrayList<>();
  private final StoredEvent first;
  private @Nullable StoredEvent last;
  private long lastEpoch;
  private long lastEpochBegins;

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
    this.batches = new BatchTracker(ends);
    this.first = first;
    add(first);
  }

  void add(StoredEvent row) {
    StoredEvent previous = last;
    boolean follows = previous != null && previous.sequenceNr() + 1 == row.sequenceNr();
    if (previous != null && !follows) {
      suspect(gap(previous, previous.sequenceNr() + 1, row));
    }
    String signOfChange = row.change(); // Null unless the row was altered after its write.
    if (!row.isComplete()) {
      suspect(incomplete(row));
    } else if (signOfChange != null) {
      suspect(finding(FindingKind.CHANGED_EVENTS, row, signOfChange));
    }
    if (hasHeader(row)) {
      checkPartition(row);
      trackEpoch(row);
    }
    batches.add(previous, row, follows);
    last = row;
  }

  private static boolean hasHeader(StoredEvent row) {
    return row.epoch() > 0;
  }

  /** All rows of a batch belong in the partition of its first row. */
  private void checkPartition(StoredEvent row) {
    boolean isHeaderReadable = row.writer() != null;
    long endOfPreviousBatch = row.batchFirstSequenceNr() - 1;
    if (isHeaderReadable && partitions.after(endOfPreviousBatch) != row.partitionNr()) {
      suspect(finding(FindingKind.MISPLACED_EVENTS, row, "in partition " + row.partitionNr()));
    }
  }

  private void trackEpoch(StoredEvent row) {
    if (row.epoch() < lastEpoch) {
      suspect(outOfOrder(row));
    }
    if (row.epoch() != lastEpoch) {
      lastEpoch = row.epoch();
      lastEpochBegins = row.sequenceNr();
    }
  }

  private void suspect(Finding finding) {
    if (suspicions.size() < MAX_FINDINGS) {
      suspicions.add(finding);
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
   * @param previous null if there is none
   * @param from the first missing sequence number
   */
  static Finding gap(@Nullable StoredEvent previous, long from, StoredEvent next) {
    boolean isInNextBatch = next.batchFirstSequenceNr() <= from;
    boolean isInPreviousBatch =
        previous != null && previous.batchLastSequenceNr() >= next.sequenceNr() - 1;
    boolean partial = isInNextBatch || isInPreviousBatch;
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
    return batches.lastBatchBegins();
  }

  /** The suspicions that the rows raise by themselves. */
  List<Finding> strange() {
    return suspicions;
  }
}

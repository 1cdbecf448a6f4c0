// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.cli.verify.PartitionRows.BatchEnds;
import org.jspecify.annotations.Nullable;

/**
 * Finds the batches in the rows of one partition, and passes the end of each unbroken one to {@link
 * BatchEnds}. Each row's header names the range of its batch. A row without a header has epoch 0.
 *
 * <p>Suppose that the batches were 1–3, 4–6 and 7–8, and that the rows 1 and 5 are gone. Row 3 is
 * passed on, but not as whole: a deletion may explain a missing beginning. The batch 4–6 is broken,
 * so row 6 is not passed on. Row 8 ends a whole batch.
 */
final class BatchTracker {
  private static final long BROKEN = 0;

  private final BatchEnds ends;
  private long lastBatchBegins;

  /** From where on all rows of the present batch were there and complete; or {@link #BROKEN}. */
  private long unbrokenFrom = BROKEN;

  BatchTracker(BatchEnds ends) {
    this.ends = ends;
  }

  /** The first sequence number of the batch to which the last row belongs. */
  long lastBatchBegins() {
    return lastBatchBegins;
  }

  /**
   * Records where the row's batch begins, and tells {@link #ends} if the row completes it.
   *
   * @param follows whether the row comes directly after {@code previous}, without a gap
   */
  void add(@Nullable StoredEvent previous, StoredEvent row, boolean follows) {
    boolean sameBatch = previous != null && isSameBatch(previous, row);
    // A row without a header names itself as the first of its batch, so the lowest one counts.
    lastBatchBegins =
        sameBatch
            ? Math.min(lastBatchBegins, row.batchFirstSequenceNr())
            : row.batchFirstSequenceNr();
    trackUnbroken(row, /* isFirstRow= */ previous == null, /* continues= */ follows && sameBatch);
    if (unbrokenFrom > BROKEN && row.sequenceNr() == row.batchLastSequenceNr()) {
      ends.accept(row, /* whole= */ unbrokenFrom == row.batchFirstSequenceNr());
    }
  }

  /** An incomplete row or a gap breaks a batch. The first row of the next batch begins anew. */
  private void trackUnbroken(StoredEvent row, boolean isFirstRow, boolean continues) {
    if (!row.isComplete()) {
      unbrokenFrom = BROKEN;
    } else if (isFirstRow || row.sequenceNr() == row.batchFirstSequenceNr()) {
      unbrokenFrom = row.sequenceNr();
    } else if (!continues) {
      unbrokenFrom = BROKEN;
    }
  }

  /** A row without a header counts to the batch around it. */
  private static boolean isSameBatch(StoredEvent previous, StoredEvent row) {
    boolean previousLacksHeader = previous.epoch() == 0;
    boolean rowLacksHeader = row.epoch() == 0;
    if (rowLacksHeader) {
      return previousLacksHeader || previous.batchLastSequenceNr() >= row.sequenceNr();
    }
    boolean batchCoversPrevious = row.batchFirstSequenceNr() <= previous.sequenceNr();
    return batchCoversPrevious && (previousLacksHeader || previous.epoch() == row.epoch());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.errors.StorageException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a row of the writer log from when it is sent until each of its batches is acknowledged or
 * has failed. The row is then called decided. The next row publishes the indexes of the failed
 * batches, {@code voided}, so that readers of the feed skip them.
 *
 * <p>A batch can be acknowledged only once this row and all earlier ones are stored, because
 * readers stop at a gap. The lock of the {@link WriterLog} guards this object.
 */
final class OpenRow {
  LogRow row;
  final Moment made;
  final List<PendingBatch> waiting;
  final Set<Integer> voided = new TreeSet<>();
  List<BatchPointer> publishedVoids = List.of(); // failed entries of earlier rows
  boolean stored;

  /** Whether this row and all earlier ones are stored, so that readers can reach it. */
  boolean isReachable;

  int undecided; // the number of waiting batches without an outcome

  /** Whether an attempt to store the row may have taken effect, or may still do so. */
  boolean perhapsStored;

  /** Why the last attempt to store the row has failed. */
  volatile @Nullable StorageException failure;

  OpenRow(LogRow row, Moment made, List<PendingBatch> waiting) {
    this.row = row;
    this.made = made;
    this.waiting = waiting;
    this.undecided = waiting.size();
  }

  /**
   * The undecided batches with an <em>early entry</em>: they were logged in parallel with their
   * events, and still wait for those rows of the table {@code events}.
   */
  List<PendingBatch> awaitingRows() {
    return waiting.stream().filter(one -> one.awaitsRows && !one.decided).toList();
  }

  /**
   * The pointers to store before this row: one per void entry that it publishes, and one per batch
   * that it <em>adopts</em> (logs again after a takeover). Such a batch may be in several log rows.
   * A pointer leads to one of them, so that a reader can tell whether it has delivered the batch.
   */
  List<BatchPointer> pointers(UUID log) {
    if (row.adopted().isEmpty()) {
      return publishedVoids;
    }
    Stream<BatchPointer> adoptions =
        waiting.stream()
            .flatMap(one -> one.adopted.stream())
            .map(batch -> BatchPointer.ofAdoption(batch, log, row.position()));
    return Stream.concat(publishedVoids.stream(), adoptions).toList();
  }

  boolean isDecided() {
    return stored && undecided == 0;
  }

  /**
   * Records a failed attempt to store the row. If no attempt can have taken effect, as when the row
   * is too large or replicas are down, this empties the row and returns true. Its batches then
   * fail. Their events are stored, and the next takeover of their streams logs them.
   */
  boolean replaceIfRefused(Throwable failure) {
    perhapsStored |= !StorageException.hasNoEffect(failure);
    if (perhapsStored || (row.entries().isEmpty() && row.adopted().isEmpty())) {
      return false;
    }
    row = row.withoutBatches();
    voided.clear();
    return true;
  }

  /** The model-checking tests compare states by this string. It omits {@code deletableTo}. */
  @Override
  public String toString() {
    StringBuilder state = new StringBuilder();
    state.append(row.position()).append(row.entries()).append(row.settledTo());
    state.append(row.voided()).append(row.after()).append(row.adopted());
    state.append(stored).append(perhapsStored).append(voided);
    waiting.forEach(
        one -> state.append(one.decided ? "decided" : one.fencePassed + " " + one.awaitsRows));
    return state.toString();
  }
}

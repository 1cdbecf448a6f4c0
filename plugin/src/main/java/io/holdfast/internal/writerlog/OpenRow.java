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
 * A log row whose outcome is not known yet. It is in flight, then {@code stored}, then it {@code
 * stands}. It is decided when each {@code waiting} batch is acknowledged or has failed. The next
 * row then publishes the indexes of the failed ones, {@code voided}, so that readers skip them. The
 * lock of its {@link CommitLog} guards it.
 */
final class OpenRow {
  LogRow row;
  final Moment made;
  final List<Pending> waiting;
  final Set<Integer> voided = new TreeSet<>();
  List<BatchPointer> publishedVoids = List.of(); // entries of earlier rows
  boolean stored;

  /** Whether this row and all earlier ones are stored, so that readers can reach it. */
  boolean stands;

  int undecided; // the number of waiting batches without an outcome

  /** Whether an attempt to store the row may have taken effect, or may still do so. */
  boolean perhapsStored;

  /** Why the last attempt to store the row has failed. */
  volatile @Nullable StorageException failure;

  OpenRow(LogRow row, Moment made, List<Pending> waiting) {
    this.row = row;
    this.made = made;
    this.waiting = waiting;
    this.undecided = waiting.size();
  }

  /** The batches that were logged early, and whose rows in {@code events} are not stored yet. */
  List<Pending> awaitingRows() {
    return waiting.stream().filter(one -> one.awaitsRows && !one.decided).toList();
  }

  /** The pointers that must be stored before this row. */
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
   * Records a failed attempt. If no attempt can take effect, as when the row is too large or
   * replicas are lacking, empties the row and returns true. Its batches then fail. Their events are
   * stored, and the next claim of their streams adopts them.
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

  /** The search in the tests compares states by this string. It omits {@code deletableTo}. */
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

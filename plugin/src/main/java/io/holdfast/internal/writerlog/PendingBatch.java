// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static io.holdfast.internal.errors.Invariant.NOTHING_LOST;
import static io.holdfast.internal.errors.Invariant.WHOLE_FEED;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A batch of events that waits to be recorded in the writer log and acknowledged. The lock of the
 * {@link WriterLog} guards it.
 *
 * <p>It first waits for a log {@code row}. It is acknowledged when that row and all earlier ones
 * are stored, and a fence read has confirmed that the writer still owns the stream. If it fails
 * first, its entry becomes void, so that readers skip it. Either outcome makes it {@code decided}.
 *
 * <p>It normally has one entry. It has several if it adopts a previous owner's batches, that is,
 * logs them again after a takeover.
 */
final class PendingBatch {
  final List<LogEntry> entries;
  final int bytes;
  final CompletableFuture<Void> answer = new CompletableFuture<>();
  @Nullable BatchCopy copy; // A copy of its events for readers of the feed.
  @Nullable OpenRow row;
  List<StoredBatch> adopted = List.of(); // The batches of the entries, in an adoption.

  /** Whether it was logged in parallel with its event, which is not stored yet. */
  boolean awaitsRows;

  boolean fencePassed;
  boolean decided;

  PendingBatch(List<LogEntry> entries) {
    this.entries = entries;
    this.bytes = entries.stream().mapToInt(LogEntry::sizeInBytes).sum();
  }

  /** Acknowledges the batch if all conditions are met. Returns true only the first time. */
  boolean acknowledge() {
    if (decided || !fencePassed || row == null || !row.isReachable) {
      return false;
    }
    assert !awaitsRows : NOTHING_LOST.violated("the fence read follows the rows of a batch", row);
    assert row.stored && row.undecided > 0
        : WHOLE_FEED.violated("an acknowledged batch has a stored, open row", row);
    decided = true;
    row.undecided--;
    return true;
  }

  /** Makes the batch's entry void. Returns false if the batch is decided already. */
  boolean fail() {
    if (decided) {
      return false;
    }
    decided = true;
    copy = null;
    if (row != null) {
      row.undecided--;
      // The row of an adoption, or one that replaces a refused row, has no entry to void.
      if (!row.row.entries().isEmpty()) {
        row.voided.add(row.waiting.indexOf(this)); // The entries have the same order.
      }
    }
    return true;
  }

  boolean isRowDecided() {
    return row != null && row.isDecided();
  }
}

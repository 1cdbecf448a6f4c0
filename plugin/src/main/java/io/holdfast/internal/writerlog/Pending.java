// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static io.holdfast.internal.errors.Invariant.NOTHING_LOST;
import static io.holdfast.internal.errors.Invariant.WHOLE_FEED;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A batch on its way through the {@link CommitLog}, which guards it. It first waits for a log
 * {@code row}. It is acknowledged when that row and all earlier ones are stored, and its fence read
 * has found the stream still owned. If it fails first, its entry is <em>void</em>: readers skip it.
 * Either outcome makes it {@code decided}. Only an adoption, which logs a former owner's batches
 * again, has several entries.
 */
final class Pending {
  final List<LogEntry> entries;
  final int bytes;
  final CompletableFuture<Void> answer = new CompletableFuture<>();
  @Nullable BatchCopy copy; // Its events, if they are also stored in the order of the log.
  @Nullable OpenRow row;
  List<StoredBatch> adopted = List.of(); // The batches of the entries, in an adoption.

  /** Whether the entry was logged early, and its event's row is not stored yet. */
  boolean awaitsRows;

  boolean fencePassed;
  boolean decided;

  Pending(List<LogEntry> entries) {
    this.entries = entries;
    this.bytes = entries.stream().mapToInt(LogEntry::sizeInBytes).sum();
  }

  /** True, only once, when the fence is passed and the row "stands": none up to it is missing. */
  boolean acknowledge() {
    if (decided || !fencePassed || row == null || !row.stands) {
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

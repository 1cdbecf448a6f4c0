// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.cursor;

import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.order.LogMerge;
import io.holdfast.internal.feed.selection.AwaitedEntries.Awaited;
import io.holdfast.internal.feed.selection.Repeats;
import io.holdfast.internal.feed.selection.RowSelection;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.writerlog.MergedLogs.Taken;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Passes the rows that a {@link LogCursor} takes to its selection, without their {@link Repeats}.
 * If finding these needs reads, the row is <em>held</em>, and the cursor must leave its merge
 * alone. Not thread-safe.
 */
final class TakenRows {
  private record Held(
      Taken taken, List<Awaited> missing, CompletableFuture<Set<Integer>> repeated) {}

  private final RowSelection selection;
  private final Repeats repeats;
  private final LogMerge merge;
  private final UndecidedRows.Steps steps;
  private @Nullable Held held;

  TakenRows(LogCache logs, RowSelection selection, LogMerge merge, UndecidedRows.Steps steps) {
    this.selection = selection;
    this.repeats = new Repeats(logs, selection);
    this.merge = merge;
    this.steps = steps;
  }

  boolean holdsRow() {
    return held != null;
  }

  /** Like {@link RowSelection#pass}, unless the row must be held. */
  void pass(Taken taken, List<Awaited> missing, List<WantedRow> wanted) {
    CompletableFuture<Set<Integer>> repeated =
        repeats.in(taken, merge.numberOf(taken.writer())).toCompletableFuture();
    held = new Held(taken, missing, repeated);
    if (!passHeld(wanted)) {
      steps.then(repeated, found -> {});
    }
  }

  /** Passes the held row if its repeats are known. Returns whether it did. */
  boolean passHeld(List<WantedRow> wanted) {
    Held row = held;
    if (row == null || !row.repeated().isDone() || row.repeated().isCompletedExceptionally()) {
      return false;
    }
    held = null;
    Taken taken = row.taken();
    Set<Integer> repeated = row.repeated().getNow(Set.of());
    if (!repeated.isEmpty()) {
      selection.measurements().add(Quantity.FEED_DUPLICATES, repeated.size());
      Set<Integer> leftOut = new HashSet<>(repeated);
      leftOut.addAll(taken.voided());
      taken = new Taken(taken.writer(), taken.row(), leftOut, taken.next());
    }
    selection.pass(taken, row.missing(), merge, wanted);
    return true;
  }
}

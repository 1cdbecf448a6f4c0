// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.cursor;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.feed.offset.PositionInRow;
import io.holdfast.internal.feed.order.LogMerge;
import io.holdfast.internal.feed.selection.AwaitedEntries.Awaited;
import io.holdfast.internal.feed.selection.OffsetPruning;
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
 * Removes duplicates from the writer log rows that one feed reader takes, and then passes the rows
 * to its {@link RowSelection}. A batch can be in two logs, because a stream's new owner logs it
 * again if the old owner may have failed to. {@link Repeats} finds such batches.
 *
 * <p>A {@link Taken} is a row that has left the {@link LogMerge}, with the indexes of the entries
 * to skip ({@code voided}). This class adds the duplicates to those indexes.
 *
 * <p>Finding them is usually immediate. If it needs reads, the row is held here, and the cursor
 * must take no further rows until {@link #passHeld} succeeds. Not thread-safe.
 */
final class TakenRows {
  /**
   * The results of the reads before a row.
   *
   * @param repeated the indexes of the entries that the reader has delivered from another row
   * @param prune shortens the reader's offset; see {@link OffsetPruning}
   */
  private record Findings(Set<Integer> repeated, Runnable prune) {}

  private record Held(
      Taken taken,
      boolean isDecided,
      List<Awaited> missing,
      CompletableFuture<Findings> findings) {}

  private final RowSelection selection;
  private final Repeats repeats;
  private final OffsetPruning pruning;
  private final LogMerge merge;
  private final UndecidedRows.Steps steps;
  private @Nullable Held held;

  TakenRows(
      LogCursor.Node node, RowSelection selection, LogMerge merge, UndecidedRows.Steps steps) {
    this.selection = selection;
    this.repeats = new Repeats(node.logs(), selection);
    this.pruning = new OffsetPruning(node.logs(), selection, node.clocks());
    this.merge = merge;
    this.steps = steps;
  }

  boolean holdsRow() {
    return held != null;
  }

  /** Like {@link RowSelection#pass}, unless the row must be held. */
  void pass(Taken taken, boolean isDecided, List<Awaited> missing, List<WantedRow> wanted) {
    PositionInRow resumed = selection.positions().positionInRow();
    if (resumed != null && taken.voided().contains(resumed.entry())) {
      // The reader has already delivered events of this batch, so it is stored, even if its writer
      // voided the entry. The reader thus decides the outcome itself, and must remember that in
      // case
      // the batch is logged again.
      Set<Integer> others = new HashSet<>(taken.voided());
      others.remove(resumed.entry());
      pass(
          new Taken(taken.writer(), taken.row(), others, taken.next()),
          /* isDecided= */ !taken.row().entries().isEmpty(),
          missing,
          wanted);
      return;
    }
    CompletableFuture<Findings> findings =
        repeats
            .in(taken, merge.numberOf(taken.writer()))
            .thenCombine(pruning.before(taken), Findings::new)
            .toCompletableFuture();
    held = new Held(taken, isDecided, missing, findings);
    if (!passHeld(wanted)) {
      steps.then(findings, found -> {});
    }
  }

  /** Passes the held row on if its duplicates are known by now. Returns whether it did. */
  boolean passHeld(List<WantedRow> wanted) {
    Held row = held;
    if (row == null || !row.findings().isDone() || row.findings().isCompletedExceptionally()) {
      return false;
    }
    held = null;
    Taken taken = row.taken();
    Findings findings = requireNonNull(row.findings().getNow(null));
    findings.prune().run();
    Set<Integer> repeated = findings.repeated();
    if (!repeated.isEmpty()) {
      selection.measurements().add(Quantity.FEED_DUPLICATES, repeated.size());
      Set<Integer> leftOut = new HashSet<>(repeated);
      leftOut.addAll(taken.voided());
      taken = new Taken(taken.writer(), taken.row(), leftOut, taken.next());
    }
    selection.pass(taken, row.isDecided(), row.missing(), merge, wanted);
    return true;
  }
}

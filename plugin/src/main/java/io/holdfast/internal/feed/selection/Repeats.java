// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.offset.PositionInRow;
import io.holdfast.internal.memory.RecentEntries;
import io.holdfast.internal.writerlog.BatchPointer;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.MergedLogs.Taken;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the batches in a writer log row that one feed reader has already delivered, in this run or
 * before its starting offset. A batch can be logged twice: if its writer dies, the stream's next
 * owner <em>adopts</em> it, that is, logs it again in its own log.
 *
 * <p>There are two sources. {@link DecidedRows} has the batches that the reader delivered without
 * their writer's acknowledgement. For all others, {@link PassedBatches} can look the answer up.
 * That costs reads, so it is asked only about adopted entries, and about original entries whose
 * adoption the reader may have passed first. The reader remembers the adoptions of this run. It
 * learns of earlier ones from each log's pointers, the records that lead from a batch to its
 * adoption.
 *
 * <p>The reader must not advance, or call again, until it has the answer.
 */
public final class Repeats {
  private static final int MAX_ADOPTIONS = 100_000;

  private final LogCache logs;
  private final RowSelection selection;

  /**
   * The last writer at the reader's start. Batches of later ones cannot have been adopted before
   * it.
   */
  private final long lastEarlierWriter;

  /** The keys of batches whose adoption the reader may have passed. */
  private final Set<Long> adopted = Collections.newSetFromMap(new RecentEntries<>(MAX_ADOPTIONS));

  private final Set<UUID> logsWithReadPointers = new HashSet<>();

  /** Must be called before the reader moves, and after the list of writers was read. */
  public Repeats(LogCache logs, RowSelection selection) {
    this.logs = logs;
    this.selection = selection;
    boolean isAtBeginning =
        selection.positions().current().nextWriter() == LogPositions.FIRST_WRITER;
    this.lastEarlierWriter = isAtBeginning ? 0 : logs.writers().last();
  }

  /** The indexes of the repeated entries. For most rows, the stage is complete at once. */
  public CompletionStage<Set<Integer>> in(Taken taken, long writerNr) {
    boolean adopts = !taken.row().adopted().isEmpty();
    boolean lacksPointers =
        !adopts && writerNr <= lastEarlierWriter && !logsWithReadPointers.contains(taken.writer());
    if (!adopts && !lacksPointers && adopted.isEmpty() && selection.decided().isEmpty()) {
      return completedFuture(Set.of());
    }
    Map<Integer, LogEntry> suspects = new TreeMap<>();
    Set<Integer> repeated = ConcurrentHashMap.newKeySet();
    PositionInRow used = selection.positions().positionInRow();
    taken.forEach(
        (entry, index) -> {
          if (entry.isState() || !selection.filter().selects(entry)) {
            return;
          }
          if (adopts) {
            adopted.add(BatchPointer.keyOf(entry));
          }
          if ((used != null && index <= used.entry()) || !selection.filter().mayBeNew(entry)) {
            return;
          }
          if (selection.decided().contains(entry)) {
            repeated.add(index);
          } else if (lacksPointers || adopted.contains(BatchPointer.keyOf(entry))) {
            suspects.put(index, entry);
          }
        });
    if (suspects.isEmpty()) {
      return completedFuture(repeated);
    }
    PassedBatches passed =
        new PassedBatches(logs, selection.positions().current(), selection.filter().keys());
    boolean orOriginal = adopts && (used == null || used.keepsAwaited());
    CompletionStage<Void> loaded = lacksPointers ? readPointers(taken) : completedFuture(null);
    return loaded.thenCompose(done -> addPassed(suspects, passed, orOriginal, repeated));
  }

  /**
   * Loads the pointers that concern this row and later ones, which start at {@code deletableTo}.
   */
  private CompletionStage<Void> readPointers(Taken taken) {
    logsWithReadPointers.add(taken.writer());
    return logs.queries()
        .readPointers(taken.writer(), taken.row().deletableTo(), Long.MAX_VALUE)
        .thenApply(
            pointers ->
                pointers.stream().filter(pointer -> pointer.kind() == BatchPointer.Kind.ADOPTING))
        .thenAccept(pointers -> pointers.forEach(pointer -> adopted.add(pointer.batch())));
  }

  private CompletionStage<Set<Integer>> addPassed(
      Map<Integer, LogEntry> suspects,
      PassedBatches passed,
      boolean orOriginal,
      Set<Integer> repeated) {
    suspects.values().removeIf(entry -> !adopted.contains(BatchPointer.keyOf(entry)));
    return Stages.tryEach(
            suspects.entrySet(),
            one ->
                passed
                    .contains(one.getValue(), orOriginal)
                    .thenApply(found -> found && repeated.add(one.getKey())))
        .thenApply(done -> repeated);
  }
}

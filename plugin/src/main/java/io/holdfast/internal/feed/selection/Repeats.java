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
 * <p>Say writer A has the original entry of a batch in row 7 of its log, and writer B adopts the
 * batch in row 3 of its own. B first stores a {@link BatchPointer} beside A's log, which says "this
 * batch is also in B's row 3". A reader may meet the two rows in either order:
 *
 * <ul>
 *   <li><b>Original first.</b> The reader delivers the batch from A's row 7. If A had not published
 *       it as acknowledged, {@link DecidedRows} remembers the batch, and B's entry is a repeat.
 *       Otherwise {@link PassedBatches} finds that the reader is past an acknowledged original.
 *   <li><b>Adoption first,</b> as when A's row 7 is stored late. The reader delivers the batch from
 *       B's row 3. A's entry does not show that it was adopted. The reader knows that from memory
 *       or, after a restart, from the pointers beside A's log. {@link PassedBatches} then confirms
 *       that the reader is past B's row 3.
 * </ul>
 *
 * <p>{@link PassedBatches} costs reads, so it is asked only about batches with a known adoption.
 *
 * <p>The reader must not advance, or call again, until it has the answer.
 */
public final class Repeats {
  private static final int MAX_ADOPTIONS = 100_000;

  private final LogCache logs;
  private final RowSelection selection;

  /**
   * The number of the last writer at the reader's start; 0 if it starts at the beginning. The
   * reader meets all adoptions of later writers' batches in this run, so it needs no pointers
   * there.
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

  /**
   * The indexes of the row's entries that the reader must skip as repeats. For most rows, the stage
   * is complete at once.
   *
   * @param taken the reader's next row, with the indexes of its void entries, which are ignored
   * @param writerNr the number of the writer whose log has that row
   */
  public CompletionStage<Set<Integer>> in(Taken taken, long writerNr) {
    boolean adopts = !taken.row().adopted().isEmpty();
    // An earlier run may have passed adoptions of this log's batches. Only its pointers name them.
    boolean lacksPointers =
        !adopts && writerNr <= lastEarlierWriter && !logsWithReadPointers.contains(taken.writer());
    if (!adopts && !lacksPointers && adopted.isEmpty() && selection.decided().isEmpty()) {
      return completedFuture(Set.of()); // The usual case: nothing suggests a repeat.
    }
    Map<Integer, LogEntry> suspects = new TreeMap<>(); // These may need a lookup.
    Set<Integer> repeated = ConcurrentHashMap.newKeySet();
    PositionInRow resumed = selection.positions().positionInRow();
    taken.forEach((entry, index) -> {
      if (entry.isState() || !selection.filter().selects(entry)) {
        return; // Not a batch of events but a durable state, or not for this reader.
      }
      if (adopts) {
        adopted.add(BatchPointer.keyOf(entry));
      }
      if (resumed != null && index <= resumed.entry()) {
        return; // The reader resumes in or after this batch. RowSelection skips what it has
        // had.
      }
      if (!selection.filter().mayBeNew(entry)) {
        return; // The filter remembers the batch from this run, and drops it without a read.
      }
      if (selection.decided().contains(entry)) {
        repeated.add(index); // Delivered without an acknowledgement.
      } else if (lacksPointers || adopted.contains(BatchPointer.keyOf(entry))) {
        suspects.put(index, entry); // Adopted, or the pointers may yet say so.
      }
    });
    if (suspects.isEmpty()) {
      return completedFuture(repeated);
    }
    PassedBatches passed = new PassedBatches(logs, selection);
    // Any entry repeats a passed adoption. An adoption also repeats a passed original, but only a
    // complete list of awaited entries shows that the original was delivered; see PositionInRow.
    boolean checksOriginal = adopts && (resumed == null || resumed.keepsAwaited());
    CompletionStage<Void> loaded = lacksPointers ? readPointers(taken) : completedFuture(null);
    return loaded.thenCompose(done -> addPassed(suspects, passed, checksOriginal, repeated));
  }

  /**
   * Loads the adoptions of the batches in this row and later ones, once per log. A pointer is filed
   * under the position that the log had when the batch was issued, which may be before the batch's
   * row. A writer keeps {@code deletableTo} at or below that position while the batch may still be
   * logged, so the read can begin there.
   */
  private CompletionStage<Void> readPointers(Taken taken) {
    logsWithReadPointers.add(taken.writer());
    return logs.queries()
        .readPointers(taken.writer(), taken.row().deletableTo(), Long.MAX_VALUE)
        .thenApply(pointers ->
            pointers.stream().filter(pointer -> pointer.kind() == BatchPointer.Kind.ADOPTING))
        .thenAccept(pointers -> pointers.forEach(pointer -> adopted.add(pointer.batch())));
  }

  /** Looks up the suspects with a known adoption, and adds those that the reader has delivered. */
  private CompletionStage<Set<Integer>> addPassed(
      Map<Integer, LogEntry> suspects,
      PassedBatches passed,
      boolean checksOriginal,
      Set<Integer> repeated) {
    suspects.values().removeIf(entry -> !adopted.contains(BatchPointer.keyOf(entry)));
    return Stages.tryEach(
            suspects.entrySet(),
            one ->
                passed
                    .contains(one.getValue(), checksOriginal)
                    .thenApply(found -> found && repeated.add(one.getKey())))
        .thenApply(done -> repeated);
  }
}

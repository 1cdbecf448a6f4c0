// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.DecidedRow;
import io.holdfast.internal.feed.offset.EntryPlace;
import io.holdfast.internal.writerlog.BatchPointer;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Keeps one feed reader from delivering a batch twice after a writer has stalled. If a writer does
 * not publish the outcomes of a log row in time, the reader checks the row's batches in their
 * streams, and delivers them. Those batches may later be logged again: by that writer if it wakes,
 * or by the stream's next owner.
 *
 * <p>This class remembers them. Here, a row is "decided" by the reader, and not by a later row. The
 * reader's offsets list their {@linkplain DecidedRow rows}, too, until {@link OffsetPruning} finds
 * that the logs alone reveal the duplicates. Not thread-safe.
 */
public final class DecidedRows {
  /** One row. The keys of its maps are the indexes of entries. */
  static final class Decided {
    final long writerNr;
    final long position;

    /** The entries that match the reader's filter, delivered or not. */
    final NavigableSet<Integer> selected = new TreeSet<>();

    /** The delivered entries, each with the hash that identifies its batch in any log. */
    final SortedMap<Integer, Long> batchKeys = new TreeMap<>();

    /**
     * The delivered entries for which {@link OffsetPruning} has not yet found an acknowledgement or
     * an adoption that the reader has passed. Unknown if {@link #isDeleted}.
     */
    final Map<Integer, LogEntry> unproved = new TreeMap<>();

    boolean isDeleted; // Retention has deleted the row, so it was loaded from pointers.

    private Decided(long writerNr, long position) {
      this.writerNr = writerNr;
      this.position = position;
    }

    /** If entries 0, 2 and 5 match, and 0 and 5 were delivered, this says "up to 5, except 2". */
    private DecidedRow inOffset() {
      int last = batchKeys.lastKey();
      return new DecidedRow(
          new EntryPlace(writerNr, position, last),
          selected.headSet(last).stream().filter(index -> !batchKeys.containsKey(index)).toList());
    }
  }

  private final LogCache logs;
  private final Predicate<LogEntry> filter;
  private final Map<List<Long>, Decided> rows = new LinkedHashMap<>();
  private final Set<Long> batchKeys = new HashSet<>();

  public DecidedRows(LogCache logs, Predicate<LogEntry> filter) {
    this.logs = logs;
    this.filter = filter;
  }

  /** Loads the rows that the reader's offset lists. Make no other call meanwhile. */
  public CompletionStage<Void> read(List<DecidedRow> named) {
    return Stages.oneByOne(
        named,
        row ->
            read(row, filter)
                .thenCompose(found -> found ? completedFuture(null) : readPointers(row)));
  }

  /** Adds the rows of a reader with a narrower filter. Make no other call meanwhile. */
  public CompletionStage<Void> join(List<DecidedRow> named, Predicate<LogEntry> theirFilter) {
    return Stages.oneByOne(named, row -> read(row, theirFilter));
  }

  private CompletionStage<Boolean> read(DecidedRow named, Predicate<LogEntry> theirFilter) {
    return logs.storage()
        .readLog(logOf(named), named.last().position(), 1)
        .exceptionallyCompose(failure ->
            DamageException.in(failure).isPresent()
                ? completedFuture(List.of())
                : failedFuture(failure))
        .thenApply(found -> {
          for (LogRow row : found) {
            IntStream.range(0, row.entries().size())
                .filter(
                    index -> named.includes(index) && theirFilter.test(row.entries().get(index)))
                .forEach(index -> add(named.last().writer(), row, index));
          }
          return !found.isEmpty();
        });
  }

  /**
   * Handles a row that retention has deleted. Only its void entries can be logged again, and a
   * separate record, a pointer, remains for each.
   */
  private CompletionStage<Void> readPointers(DecidedRow named) {
    long position = named.last().position();
    return logs.queries()
        .readPointers(logOf(named), position, position + 1)
        .thenAccept(pointers -> {
          for (BatchPointer pointer : pointers) {
            if (pointer.kind() == BatchPointer.Kind.VOID
                && named.includes((int) pointer.position())) {
              Decided row = rowAt(named.last().writer(), position);
              row.isDeleted = true;
              row.selected.addAll(named.leftOut());
              row.batchKeys.put((int) pointer.position(), pointer.batch());
              batchKeys.add(pointer.batch());
            }
          }
        });
  }

  private UUID logOf(DecidedRow named) {
    return logs.writers().get(named.last().writer()).id();
  }

  private Decided rowAt(long writerNr, long position) {
    return rows.computeIfAbsent(
        List.of(writerNr, position), first -> new Decided(writerNr, position));
  }

  void add(long writerNr, LogRow row, int index) {
    List<LogEntry> entries = row.entries();
    LogEntry entry = entries.get(index);
    if (entry.isState() || !filter.test(entry)) {
      return;
    }
    Decided decided = rowAt(writerNr, row.position());
    if (decided.selected.isEmpty()) {
      IntStream.range(0, entries.size())
          .filter(i -> filter.test(entries.get(i)))
          .forEach(decided.selected::add);
    }
    decided.batchKeys.put(index, BatchPointer.keyOf(entry));
    decided.unproved.put(index, entry);
    batchKeys.add(BatchPointer.keyOf(entry));
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  boolean contains(LogEntry batch) {
    return !batchKeys.isEmpty() && batchKeys.contains(BatchPointer.keyOf(batch));
  }

  List<Decided> all() {
    return List.copyOf(rows.values());
  }

  void remove(Decided row) {
    rows.values().remove(row);
    batchKeys.clear();
    rows.values().forEach(other -> batchKeys.addAll(other.batchKeys.values()));
  }

  public List<DecidedRow> inOffset() {
    return rows.values().stream().map(Decided::inOffset).toList();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.start;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Polling;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.feed.logs.FeedSnapshot;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.feed.offset.EntryPlace;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.verdicts.EntryVerdicts;
import io.holdfast.internal.fence.EntryResolver.Verdict;
import io.holdfast.internal.fence.FenceStorage;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * Finds the positions in the writer logs at which a feed reader starts "now". The current ends of
 * the logs are not enough, because a single event is logged in parallel with its own write:
 *
 * <ol>
 *   <li>A writer logs event 5 in row 7, while the event itself is still in flight.
 *   <li>The reader starts after row 7.
 *   <li>Event 5 is stored and acknowledged after the reader's start, but is never delivered.
 * </ol>
 *
 * <p>So the start waits while row 7 is open, that is, until a later row publishes its outcome. If
 * it stays open, {@link #find} looks for event 5 in its stream.
 *
 * @param limit how long to wait for a row, from when it was logged. After that, its writer has
 *     probably died
 */
public record StartingPoint(
    FenceStorage<?> storage, LogQueries pages, Clocks clocks, Duration limit) {
  /** A writer publishes the outcome of its last row after about 10 ms. */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(10);

  /** For tests: only the waiting of {@link #find}. */
  CompletionStage<FeedSnapshot> await(FeedSnapshot ends) {
    return waitForLogs(ends, (writer, row) -> completedFuture(null)).thenApply(done -> ends);
  }

  /** Waits for the open rows, and passes those that stay open to {@code ifOpen}. */
  private CompletionStage<Void> waitForLogs(
      FeedSnapshot ends, BiFunction<UUID, LogRow, CompletionStage<Void>> ifOpen) {
    Moment began = clocks.now();
    return Stages.all(
        ends.positions().entrySet(),
        log -> waitForLog(log.getKey(), log.getValue(), began, ifOpen));
  }

  private CompletionStage<Void> waitForLog(
      UUID writer, long end, Moment began, BiFunction<UUID, LogRow, CompletionStage<Void>> ifOpen) {
    if (end <= LogRow.FIRST_POSITION) {
      return completedFuture(null);
    }
    return new Polling(clocks, new Backoff(FIRST_PAUSE, limit), limit, Runnable::run)
        .until(
            began,
            () -> readOpen(writer, end - 1, end, /* firstKept= */ LogRow.FIRST_POSITION),
            open -> open.stream().allMatch(this::isOld))
        .thenCompose(open -> Stages.tryEach(open, row -> ifOpen.apply(writer, row)));
  }

  /**
   * Waits for the open rows, and then resolves their entries whose events are still missing. As a
   * result, the event of each entry before the positions is in its stream, or is logged again after
   * them, or is <em>awaited</em>: the positions list its entry, and the reader keeps looking for
   * it.
   */
  public CompletionStage<LogPositions> find(FeedSnapshot ends, EntryVerdicts verdicts) {
    Queue<EntryPlace> awaited = new ConcurrentLinkedQueue<>();
    return waitForLogs(ends, (writer, row) -> addAwaited(ends, writer, row, verdicts, awaited))
        .thenApply(waited -> ends.logPositions().awaiting(awaited));
  }

  private CompletionStage<Void> addAwaited(
      FeedSnapshot ends, UUID writer, LogRow row, EntryVerdicts verdicts, Queue<EntryPlace> into) {
    long writerNumber = ends.writers().numberOf(writer).orElseThrow();
    return Stages.tryEach(
        IntStream.range(0, row.entries().size()).boxed().toList(),
        index ->
            mustAwait(writer, row, index, verdicts)
                .thenAccept(isAwaited -> {
                  if (isAwaited) {
                    into.add(new EntryPlace(writerNumber, row.position(), index));
                  }
                }));
  }

  /**
   * Whether the reader must await an entry's event. Only a single event can be missing, because a
   * larger batch is stored before it is logged. The verdict decides:
   *
   * <ul>
   *   <li>{@code VALID} or {@code VOID}: no. The event is stored, or will never be acknowledged
   *       through this entry.
   *   <li>{@code IN_DOUBT} or {@code UNREVOKED}: yes. A takeover is unfinished, or Cassandra has
   *       refused the write that would rule the event out.
   *   <li>{@code MISSING}: this method calls itself to ask again. {@link EntryVerdicts} delays each
   *       retry, and after a few seconds revokes the writer's ownership of the stream. The verdict
   *       is then one of the others, which ends the recursion.
   * </ul>
   */
  private CompletionStage<Boolean> mustAwait(
      UUID writer, LogRow row, int index, EntryVerdicts verdicts) {
    LogEntry entry = row.entries().get(index);
    if (!entry.mayBeEarly()) {
      return completedFuture(false);
    }
    return storage
        .readBatch(entry.persistenceId(), entry.lastSequenceNr())
        .thenCompose(batch ->
            batch.isPresent()
                ? completedFuture(Verdict.VALID)
                : verdicts.decide(writer, row, index))
        .thenCompose(verdict ->
            verdict == Verdict.MISSING
                ? mustAwait(writer, row, index, verdicts)
                : completedFuture(!verdict.isFinal()))
        // Damage stops only the readers of that stream.
        .exceptionallyCompose(failure ->
            DamageException.in(failure).isPresent()
                ? completedFuture(false)
                : failedFuture(failure));
  }

  /**
   * The open rows before {@code end}: those with entries whose outcomes no row has published. Each
   * row says in {@code settledTo} where the open ones begin, so the search starts at the last row.
   *
   * <p>Say {@code end} is 10, and row 9 has {@code settledTo} 7. This method then reads again from
   * 7, and returns rows 7–9. If a row 10 with {@code settledTo} 10 has arrived, it returns none.
   *
   * @param from the first row to read. The read continues to the log's present end
   * @param firstKept the search never goes back before this row, because it has found an earlier
   *     one deleted
   */
  private CompletionStage<List<LogRow>> readOpen(UUID writer, long from, long end, long firstKept) {
    return readFrom(writer, from, new ArrayList<>())
        .thenCompose(rows -> {
          if (rows.isEmpty() && from + 1 < end) {
            return readOpen(writer, from + 1, end, from + 1); // retention has deleted the row
          }
          long firstOpen =
              Math.max(firstKept, rows.stream().mapToLong(LogRow::settledTo).max().orElse(end));
          return firstOpen < from
              ? readOpen(writer, firstOpen, end, firstKept)
              : completedFuture(
                  rows.stream()
                      .filter(row -> row.position() >= firstOpen && row.position() < end)
                      .filter(row -> !row.entries().isEmpty())
                      .toList());
        });
  }

  private boolean isOld(LogRow row) {
    return row.loggedAt().plus(limit).isBefore(clocks.wall().instant());
  }

  /** Adds all rows from a position on. */
  private CompletionStage<List<LogRow>> readFrom(UUID writer, long from, List<LogRow> rows) {
    return pages
        .read(writer, from, Lanes.ALL)
        .thenCompose(page -> {
          rows.addAll(page.rows());
          return page.isLast()
              ? completedFuture(rows)
              : readFrom(writer, from + page.rows().size(), rows);
        });
  }
}

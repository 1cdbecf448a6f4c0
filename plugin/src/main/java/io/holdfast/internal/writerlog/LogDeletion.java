// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Deletes the first rows of logs. Any node may do this at any time, also several at once.
 * Thread-safe.
 *
 * <p>Readers are one reason to keep a row, and the caller knows them. Claims are the other one: the
 * next owner of a stream looks for the stream's last batch in the log of the batch's writer, from
 * the batch's log position on. It must be able to tell a batch whose row was deleted from one that
 * was never logged. So rows are deleted only up to {@link LogRow#deletableTo} of the log's last
 * row. The outcome of every batch that was issued below that position is certain: it was logged and
 * acknowledged, or it is no part of its stream, or it is {@linkplain LogStorage#recordUnlogged
 * recorded} as unlogged. The last row of a log is never deleted, so its end can always be found.
 *
 * <p>There are two steps, with a pause between them. {@link #moveBegin} says where the log will
 * begin. From then on, no reader begins with an earlier row. {@link #delete} then deletes rows, but
 * keeps those that are still needed by readers which started before the move.
 *
 * <p>For example, a subscription starts at row 60 just before {@code LogRetention} moves the
 * beginning to 100. During the pause it stores an offset at row 70, so only rows below 70 are
 * deleted.
 */
public final class LogDeletion {
  /**
   * The result of {@link #moveBegin}.
   *
   * @param position where the log begins now
   * @param isLast whether it cannot move on as long as no row is added to the log
   */
  public record Begin(long position, boolean isLast) {}

  private final LogStorage storage;
  private final BiFunction<UUID, Long, CompletionStage<Void>> beforeMove;

  public LogDeletion(LogStorage storage) {
    this(storage, (writer, begin) -> completedFuture(null));
  }

  /** A log begins at a new position only after {@code beforeMove} has completed for it. */
  public LogDeletion(LogStorage storage, BiFunction<UUID, Long, CompletionStage<Void>> beforeMove) {
    this.storage = storage;
    this.beforeMove = beforeMove;
  }

  /**
   * Moves the beginning of a log on, as far as possible.
   *
   * @param needed the first position that readers need
   * @param before only rows that were made earlier are given up
   */
  public CompletionStage<Begin> moveBegin(UUID writer, long needed, Instant before) {
    return storage
        .readLogBegin(writer)
        .thenCompose(begin ->
            needed <= begin.position()
                ? completedFuture(new Begin(begin.position(), /* isLast= */ false))
                : readEnd(writer)
                    .thenCompose(end -> moveWithin(writer, begin.position(), end, needed, before)));
  }

  /**
   * The log's end, but at most the limit that closing it has set. Readers may miss the rows after
   * that limit. These must stay, or a claim would regard their batches as logged and acknowledged.
   */
  private CompletionStage<Long> readEnd(UUID writer) {
    return storage
        .readLogEnd(writer)
        .thenCompose(end -> storage.readLogLimit(writer).thenApply(limit -> Math.min(end, limit)));
  }

  /** Moves to the lowest of three bounds: what claims allow, what readers need, and the age. */
  private CompletionStage<Begin> moveWithin(
      UUID writer, long begin, long end, long needed, Instant before) {
    return storage
        .readLog(writer, Math.max(begin, end - 1))
        .thenCompose(lastRow -> {
          long deletableTo = lastRow.isEmpty() ? begin : lastRow.get(0).deletableTo();
          long unneededTo = Math.min(needed, deletableTo);
          if (unneededTo <= begin) {
            return completedFuture(new Begin(begin, /* isLast= */ deletableTo <= begin));
          }
          CompletionStage<Long> oldEnoughTo =
              lastRow.get(0).loggedAt().isBefore(before) // Then all rows are old enough.
                  ? completedFuture(unneededTo)
                  : firstSince(storage, writer, before, begin, unneededTo);
          return oldEnoughTo.thenCompose(to -> storeBegin(writer, begin, to, deletableTo));
        });
  }

  private CompletionStage<Begin> storeBegin(UUID writer, long from, long to, long deletableTo) {
    Begin moved = new Begin(to, /* isLast= */ to == deletableTo);
    return (to == from
            ? completedFuture(null)
            : beforeMove.apply(writer, to).thenCompose(ready -> storage.beginLogAt(writer, to)))
        .thenApply(done -> moved);
  }

  /**
   * Deletes rows before the beginning of a log.
   *
   * @param begin where the log began some time ago. In the meantime, all readers that had begun
   *     with an earlier row must have said so
   */
  public CompletionStage<Void> delete(UUID writer, long begin, long firstNeededNow) {
    return storage.deleteLog(writer, Math.min(begin, firstNeededNow));
  }

  /**
   * The first position from {@code low} to {@code high}, {@code high} excluded, whose row was made
   * at that time or later; {@code high} if there is none. The times of a log never decrease, so
   * this is a binary search.
   */
  public static CompletionStage<Long> firstSince(
      LogStorage storage, UUID writer, Instant time, long low, long high) {
    if (low >= high) {
      return completedFuture(low);
    }
    long middle = low + (high - low) / 2;
    return storage
        .readLog(writer, middle)
        .thenCompose(rows ->
            !rows.isEmpty() && rows.get(0).loggedAt().isBefore(time)
                ? firstSince(storage, writer, time, middle + 1, high)
                : firstSince(storage, writer, time, low, middle));
  }
}

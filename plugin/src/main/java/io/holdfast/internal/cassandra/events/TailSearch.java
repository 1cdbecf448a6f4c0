// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.fence.Tail;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/**
 * Finds the last batch of a stream in a logarithmic number of reads. No partition between the head
 * and the end is empty, because a batch is never longer than a partition. So the search goes
 * forward in growing steps until it finds an empty partition, and then bisects. For example, if a
 * stream ends in partition 5, it reads 0, 1, 3, 7 and 5. It stops at a partition that is not full,
 * because the next batch would be there, too.
 */
final class TailSearch {
  private final Partitions partitions;
  private final LongFunction<CompletionStage<Tail>> lastOf;

  /** {@code lastOf} reads the last batch of a partition, or {@link Tail#NONE} if it is empty. */
  TailSearch(Partitions partitions, LongFunction<CompletionStage<Tail>> lastOf) {
    this.partitions = partitions;
    this.lastOf = lastOf;
  }

  CompletionStage<Tail> find(long head, long deletedTo) {
    if (deletedTo <= head) {
      return gallop(partitions.after(head), Tail.NONE, 0);
    }
    // The batch that holds the row after the deleted ones may begin in the partition before.
    // With partitions of 100, row 105 is in partition 0 if its batch began at 98.
    long low = Math.max(partitions.after(head), partitions.lowestOf(deletedTo + 1));
    return gallop(low, Tail.NONE, 0)
        .thenCompose(
            tail ->
                tail.sequenceNr() == 0 && low < partitions.after(deletedTo)
                    ? gallop(low + 1, Tail.NONE, 0)
                    : completedFuture(tail));
  }

  /**
   * All partitions up to {@code partition - step} have rows, and {@code best} is the last batch of
   * them.
   */
  private CompletionStage<Tail> gallop(long partition, Tail best, long step) {
    return lastOf
        .apply(partition)
        .thenCompose(
            tail -> {
              if (tail.sequenceNr() == 0) {
                return bisect(partition - step, partition, best);
              }
              if (hasRoom(partition, tail)) {
                return completedFuture(tail);
              }
              long next = step == 0 ? 1 : step * 2;
              return gallop(partition + next, tail, next);
            });
  }

  /** The partition {@code full} has the batch {@code best}, and {@code empty} has no rows. */
  private CompletionStage<Tail> bisect(long full, long empty, Tail best) {
    if (empty - full <= 1) {
      return completedFuture(best);
    }
    long middle = full + (empty - full) / 2;
    return lastOf
        .apply(middle)
        .thenCompose(
            tail -> {
              if (tail.sequenceNr() == 0) {
                return bisect(full, middle, best);
              }
              return hasRoom(middle, tail) ? completedFuture(tail) : bisect(middle, empty, tail);
            });
  }

  /** Whether a batch after the last one of a partition would begin in that partition, too. */
  private boolean hasRoom(long partition, Tail last) {
    return partitions.after(last.sequenceNr()) <= partition;
  }
}

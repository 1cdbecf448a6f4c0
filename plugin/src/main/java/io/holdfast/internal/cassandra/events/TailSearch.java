// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.fence.Tail;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/**
 * Finds the last batch of a stream in a logarithmic number of reads. A batch is stored in the
 * partition of its first row, and is never longer than a partition. So no partition between the
 * head and the end is empty. The search doubles its step until it finds an empty partition, and
 * then bisects. If a stream ends in partition 5, it reads 0, 1, 3, 7 and 5. It stops at a partition
 * that is not full, because the next batch would be there, too.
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
      return gallop(partitions.after(head), Tail.NONE, /* step= */ 0);
    }
    // The first remaining row is in one of two partitions, so try the second if the first is empty.
    // With partitions of 100, row 105 is in partition 0 if its batch began at 98.
    long low = Math.max(partitions.after(head), partitions.lowestOf(deletedTo + 1));
    return gallop(low, Tail.NONE, /* step= */ 0)
        .thenCompose(tail ->
            isNone(tail) && low < partitions.after(deletedTo)
                ? gallop(low + 1, Tail.NONE, /* step= */ 0)
                : completedFuture(tail));
  }

  /** Searches forward. {@code best} is the last batch of {@code partition - step}, if any. */
  private CompletionStage<Tail> gallop(long partition, Tail best, long step) {
    return lastOf
        .apply(partition)
        .thenCompose(tail -> {
          if (isNone(tail)) {
            return bisect(partition - step, partition, best);
          }
          if (hasRoom(partition, tail)) {
            return completedFuture(tail);
          }
          long nextStep = step == 0 ? 1 : step * 2;
          return gallop(partition + nextStep, tail, nextStep);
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
        .thenCompose(tail -> {
          if (isNone(tail)) {
            return bisect(full, middle, best);
          }
          return hasRoom(middle, tail) ? completedFuture(tail) : bisect(middle, empty, tail);
        });
  }

  private static boolean isNone(Tail tail) {
    return tail.sequenceNr() == 0;
  }

  /** Whether a batch after the last one of a partition would begin in that partition, too. */
  private boolean hasRoom(long partition, Tail last) {
    return partitions.after(last.sequenceNr()) <= partition;
  }
}

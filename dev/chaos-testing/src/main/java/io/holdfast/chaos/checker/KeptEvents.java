// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * How long the feed has to keep the events that an actor has deleted. The time counts from the
 * deletion's invocation. The store dates a deletion by the clock of its node, so one that overlaps
 * a fault of any clock may expire at once.
 */
final class KeptEvents {
  /** The store goes by the wall clock, and the history by the monotonic one. */
  private static final long TOLERANCE_MILLIS = 1_000;

  private record Deletion(long at, long to, long keptMillis) {}

  private final List<Deletion> deletions = new ArrayList<>();

  KeptEvents(List<Op> ops, List<Fault> faults) {
    for (Op op : ops) {
      if (op.operation() instanceof Operation.DeleteEvents delete
          && op.outcome().mayHaveTakenPlace()) {
        boolean misdated =
            faults.stream()
                .filter(fault -> fault.kind().equals("clock"))
                .anyMatch(
                    fault -> fault.from() <= op.effectUntil() && op.invokedAt() <= fault.to());
        deletions.add(
            new Deletion(
                op.invokedAt(),
                delete.to(),
                misdated ? 0 : Math.max(0, delete.keptMillis() - TOLERANCE_MILLIS)));
      }
    }
  }

  boolean isEmpty() {
    return deletions.isEmpty();
  }

  long erasedBelow(long time) {
    return deletions.stream()
        .filter(one -> time - one.at() >= TimeUnit.MILLISECONDS.toNanos(one.keptMillis()))
        .mapToLong(one -> one.to() + 1)
        .max()
        .orElse(1);
  }
}

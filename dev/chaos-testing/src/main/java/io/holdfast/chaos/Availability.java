// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos;

import io.holdfast.chaos.checker.Fault;
import io.holdfast.chaos.checker.Op;
import io.holdfast.chaos.checker.RecordedHistory;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.page.RunResult;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How writing went on under the faults of a history. */
final class Availability {
  private static final long SECOND = 1_000_000_000;

  /** The appends and persists that were acknowledged. */
  private final List<Op> acknowledged;

  private final RecordedHistory history;

  Availability(RecordedHistory history) {
    this.history = history;
    this.acknowledged =
        history
            .operations()
            .filter(op ->
                op.operation() instanceof Operation.Adding
                    || op.operation() instanceof Operation.AppendAll)
            .filter(op -> op.outcome() instanceof Outcome.Ok)
            .sorted(Comparator.comparingLong(Op::completedAt))
            .toList();
  }

  /** How many were acknowledged in each second, up to the last one that has any. */
  List<Integer> perSecond() {
    int seconds =
        acknowledged.isEmpty() ? 0 : second(acknowledged.get(acknowledged.size() - 1)) + 1;
    int[] counts = new int[seconds];
    acknowledged.forEach(op -> counts[second(op)]++);
    return Arrays.stream(counts).boxed().toList();
  }

  private static int second(Op op) {
    return (int) (op.completedAt() / SECOND);
  }

  List<RunResult.FaultTime> faults() {
    AffectedStreams affected = new AffectedStreams(history);
    return history.faults().stream()
        .sorted(Comparator.comparingLong(Fault::from))
        .map(fault ->
            new RunResult.FaultTime(
                fault.kind(),
                fault.where(),
                fault.detail(),
                seconds(fault.from()),
                seconds(Math.min(fault.to(), history.lastAt())),
                nextAppendMillis(fault),
                affected.by(fault)))
        .toList();
  }

  /** An append that was in flight when the fault began says nothing about the fault. */
  private @Nullable Long nextAppendMillis(Fault fault) {
    return acknowledged.stream()
        .filter(op -> op.invokedAt() >= fault.from())
        .findFirst()
        .map(op -> (op.completedAt() - fault.from()) / 1_000_000)
        .orElse(null);
  }

  /** To the millisecond. */
  private static double seconds(long nanos) {
    return Math.floorDiv(nanos, 1_000_000L) / 1_000.0;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.monitoring;

import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.OperationOutcome;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.metrics.TimedOperation;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Each single measurement of some nodes, without Micrometer. Thread-safe. */
final class RawValues implements Measurements.Recorder {
  private final Map<Object, Queue<Long>> values = new ConcurrentHashMap<>();

  static RawValues of(MonitoredNode... nodes) {
    RawValues values = new RawValues();
    for (MonitoredNode node : nodes) {
      node.measurements().bind(values, () -> values);
    }
    return values;
  }

  @Override
  public void completed(TimedOperation operation, OperationOutcome outcome, long nanos) {
    if (outcome == OperationOutcome.SUCCESS) {
      queue(operation).add(nanos);
    }
  }

  @Override
  public void add(Quantity quantity, long amount) {
    queue(quantity).add(amount);
  }

  @Override
  public void reported(Problem problem) {}

  /** The durations of the successful operations. */
  List<Long> nanos(TimedOperation operation) {
    return List.copyOf(queue(operation));
  }

  LongSummaryStatistics amounts(Quantity quantity) {
    return queue(quantity).stream().mapToLong(Long::longValue).summaryStatistics();
  }

  private Queue<Long> queue(Object key) {
    return values.computeIfAbsent(key, absent -> new ConcurrentLinkedQueue<>());
  }
}

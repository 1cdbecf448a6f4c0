// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.OperationOutcome;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.metrics.TimedOperation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Writes events, and measures and logs how that ends. Thread-safe. */
public final class EventWrites {
  public record EventRange(String persistenceId, long first, long last) {}

  private final CurrentWriter writer;
  private final Measurements measurements;
  private final WriterLog log;

  public EventWrites(CurrentWriter writer, Measurements measurements, WriterLog log) {
    this.writer = writer;
    this.measurements = measurements;
    this.log = log;
  }

  /**
   * Executes a plan. From this call on, the write has its place in the stream's order, although its
   * events may be serialized later. A recovery of the actor that begins in the meantime waits for
   * it.
   */
  public CompletionStage<WritePlan> write(EventRange range, CompletableFuture<WritePlan> plan) {
    Stopwatch stopwatch = Stopwatch.start(measurements, TimedOperation.WRITE);
    return writer
        .change(w -> w.write(range.persistenceId(), plan.thenApply(WritePlan::batches)))
        .thenCombine(plan, (written, planned) -> planned)
        .whenComplete((planned, failure) -> ended(range, stopwatch, planned, failure));
  }

  private void ended(
      EventRange range,
      Stopwatch stopwatch,
      @Nullable WritePlan written,
      @Nullable Throwable failure) {
    if (written == null) {
      OperationOutcome outcome = Stopwatch.outcome(TimedOperation.WRITE, failure);
      if (outcome == OperationOutcome.UNKNOWN && failure != null) {
        log.unknown(range.persistenceId(), range.first(), range.last(), Stages.unwrap(failure));
      }
      stopwatch.stop(outcome);
      return;
    }
    stopwatch.stop(
        written.rejections().isEmpty() ? OperationOutcome.SUCCESS : OperationOutcome.REJECTED);
    if (measurements.isBound()) {
      for (Batch<EventRow> batch : written.batches()) {
        if (batch.rows().isEmpty()) {
          continue;
        }
        measurements.add(Quantity.BATCH_EVENTS, batch.rows().size());
        measurements.add(
            Quantity.BATCH_BYTES, batch.rows().stream().mapToLong(WritePlan::sizeInBytes).sum());
      }
    }
  }
}

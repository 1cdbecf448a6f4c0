// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.OperationOutcome;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.journal.JournalException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.persistence.state.exception.DurableStateException;
import org.jspecify.annotations.Nullable;

/**
 * Measures the time of one operation from its start, and reports it with the outcome. Nothing but
 * metrics depends on this time, so its clock cannot be replaced.
 */
public final class Stopwatch {
  private final Measurements measurements;
  private final TimedOperation operation;
  private final long began = System.nanoTime();

  private Stopwatch(Measurements measurements, TimedOperation operation) {
    this.measurements = measurements;
    this.operation = operation;
  }

  public static Stopwatch start(Measurements measurements, TimedOperation operation) {
    return new Stopwatch(measurements, operation);
  }

  void stop(OperationOutcome outcome) {
    measurements.completed(operation, outcome, System.nanoTime() - began);
  }

  /** Stops when the stage completes. A failure of the stage determines the outcome. */
  public <T> CompletionStage<T> stopAfter(CompletionStage<T> stage) {
    return stage.whenComplete((result, failure) -> stop(outcome(operation, failure)));
  }

  /** Stops when the work on a prepared value completes. A failed preparation counts as rejected. */
  public <T, R> CompletionStage<R> stopAfter(
      CompletionStage<T> prepared, Function<T, CompletionStage<R>> work) {
    return prepared
        .whenComplete((value, failure) -> {
          if (failure != null) {
            stop(OperationOutcome.REJECTED);
          }
        })
        .thenCompose(value -> stopAfter(work.apply(value)));
  }

  /** Classifies a failure for the metrics. Only an operation that writes may be unknown. */
  static OperationOutcome outcome(TimedOperation operation, @Nullable Throwable failure) {
    if (failure == null) {
      return OperationOutcome.SUCCESS;
    }
    Throwable seenByCaller = ScalaFutures.translate(Stages.unwrap(failure));
    if (seenByCaller instanceof DurableStateException) { // Another revision is the latest.
      return OperationOutcome.CONFLICT;
    }
    if (seenByCaller instanceof JournalException known) { // Storage has failed.
      if (known.isDamage() && operation.mayBeUnreadable()) {
        return OperationOutcome.UNREADABLE;
      }
      return operation.mayBeUnknown() && known.outcome() == JournalException.Outcome.UNKNOWN
          ? OperationOutcome.UNKNOWN
          : OperationOutcome.UNAVAILABLE;
    }
    // The failure comes from other code, such as a deserializer.
    return operation.mayBeUnknown() ? OperationOutcome.UNKNOWN : OperationOutcome.UNREADABLE;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.fence.Author;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.OperationOutcome;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.journal.BatchRejectedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The common entry point for writing events, for both the event store and persistent actors. It
 * hands the write to the node's current writer, keeps persistent actors out of the event store's
 * streams, records metrics, and logs writes whose outcome is unknown. Thread-safe.
 */
public final class EventWrites {
  public record EventRange(String persistenceId, long first, long last) {}

  private final CurrentWriter writer;
  private final Authorship authorship;
  private final Measurements measurements;
  private final OperatorLog operatorLog;

  EventWrites(
      CurrentWriter writer,
      Authorship authorship,
      Measurements measurements,
      OperatorLog operatorLog) {
    this.writer = writer;
    this.authorship = authorship;
    this.measurements = measurements;
    this.operatorLog = operatorLog;
  }

  /**
   * Writes the batches of a plan, whose future completes when the events are serialized. The write
   * is queued for its stream at once, so a later recovery of the actor waits for it. A shutdown of
   * the actor system waits, too.
   */
  public CompletionStage<WritePlan> write(EventRange range, CompletableFuture<WritePlan> plan) {
    Stopwatch stopwatch = Stopwatch.start(measurements, TimedOperation.WRITE);
    String id = range.persistenceId();
    Function<RecoveredStream, CompletionStage<?>> check =
        stream -> plan.thenCompose(ready -> checkAuthor(id, stream, ready));
    return writer
        .change(current -> current.write(id, plan.thenApply(WritePlan::batches), check))
        .thenCombine(plan, (done, written) -> written)
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure) instanceof BatchRejectedException foreign
                ? plan.thenApply(ready -> ready.refused(foreign))
                : CompletableFuture.failedFuture(failure))
        .whenComplete((written, failure) -> measureAndLog(range, stopwatch, written, failure));
  }

  /**
   * Rejects a persistent actor's write to an event store stream. Stream actors check the reverse.
   */
  private CompletionStage<Void> checkAuthor(String id, RecoveredStream stream, WritePlan plan) {
    if (plan.isOfEventStore()) {
      return CompletableFuture.completedFuture(null);
    }
    return authorship
        .excludes(Author.PERSISTENT_ACTOR, id, stream)
        .thenAccept(isExcluded -> {
          if (isExcluded) {
            throw new BatchRejectedException(
                "'%s' is a stream of the event store, which could not read the events of a persistent actor; give the actor another persistence id"
                    .formatted(id));
          }
        });
  }

  private void measureAndLog(
      EventRange range,
      Stopwatch stopwatch,
      @Nullable WritePlan written,
      @Nullable Throwable failure) {
    if (written == null) {
      OperationOutcome outcome = Stopwatch.outcome(TimedOperation.WRITE, failure);
      if (outcome == OperationOutcome.UNKNOWN && failure != null) {
        Throwable cause = Stages.unwrap(failure);
        operatorLog.unknown(range.persistenceId(), range.first(), range.last(), cause);
      }
      stopwatch.stop(outcome);
      return;
    }
    stopwatch.stop(
        written.rejections().isEmpty() ? OperationOutcome.SUCCESS : OperationOutcome.REJECTED);
    if (measurements.isBound()) { // Without a recorder, nobody needs the sizes.
      for (Batch<EventRow> batch : written.batches()) {
        if (!batch.rows().isEmpty()) {
          measurements.add(Quantity.BATCH_EVENTS, batch.rows().size());
          long bytes = batch.rows().stream().mapToLong(WritePlan::sizeInBytes).sum();
          measurements.add(Quantity.BATCH_BYTES, bytes);
        }
      }
    }
  }
}

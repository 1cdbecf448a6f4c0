// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.WriterListener;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.internal.writerlog.LogRow;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Turns a writer's activity into metrics, lines for operators, and notifications of readers. */
public final class WriterEvents implements WriterListener {
  private final UUID writer;
  private final Measurements measurements;
  private final OperatorLog lines;
  private final BiConsumer<UUID, LogRow> notifier;

  public WriterEvents(
      UUID writer,
      Measurements measurements,
      OperatorLog lines,
      BiConsumer<UUID, LogRow> notifier) {
    this.writer = writer;
    this.measurements = measurements;
    this.lines = lines;
    this.notifier = notifier;
  }

  @Override
  public void fenceRead(int requests, long nanos, @Nullable Throwable failure) {
    measurements.completed(
        TimedOperation.FENCE_READ, Stopwatch.outcome(TimedOperation.FENCE_READ, failure), nanos);
    measurements.add(Quantity.FENCE_READ_REQUESTS, requests);
  }

  @Override
  public void claimed(
      String persistenceId, StreamOwnership previous, long nanos, @Nullable Throwable failure) {
    measurements.completed(
        TimedOperation.CLAIM, Stopwatch.outcome(TimedOperation.CLAIM, failure), nanos);
    if (failure == null) {
      // This writer may have added a birth of its own to the other writer's stream.
      previous.owners().stream()
          .filter(owner -> !owner.writer().equals(writer))
          .findFirst()
          .ifPresent(owner -> lines.takenOver(writer, persistenceId, owner));
    }
  }

  @Override
  public void claimRepeated(String persistenceId, int attempt) {
    measurements.add(Quantity.CLAIMS_REPEATED, 1);
    lines.claimRepeated(writer, persistenceId, attempt);
  }

  @Override
  public void lost(String persistenceId) {
    measurements.add(Quantity.STREAMS_LOST, 1);
    lines.lost(writer, persistenceId);
  }

  @Override
  public void logged(LogRow row) {
    measurements.add(Quantity.LOG_ENTRIES, row.entries().size());
    notifier.accept(writer, row);
  }

  @Override
  public void logStuck(String problem) {
    measurements.report(Problem.LOG_STUCK, problem);
    lines.stuck(writer, problem);
  }
}

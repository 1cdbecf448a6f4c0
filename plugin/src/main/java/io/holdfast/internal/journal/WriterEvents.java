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

/** Measures and logs the events of a writer, and tells other nodes of the rows of its log. */
public final class WriterEvents implements WriterListener {
  private final UUID writer;
  private final Measurements measurements;
  private final WriterLog log;
  private final BiConsumer<UUID, LogRow> hints;

  public WriterEvents(
      UUID writer, Measurements measurements, WriterLog log, BiConsumer<UUID, LogRow> hints) {
    this.writer = writer;
    this.measurements = measurements;
    this.log = log;
    this.hints = hints;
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
          .ifPresent(owner -> log.takenOver(writer, persistenceId, owner));
    }
  }

  @Override
  public void claimRepeated(String persistenceId, int attempt) {
    measurements.add(Quantity.CLAIMS_REPEATED, 1);
    log.claimRepeated(writer, persistenceId, attempt);
  }

  @Override
  public void lost(String persistenceId) {
    measurements.add(Quantity.STREAMS_LOST, 1);
    log.lost(writer, persistenceId);
  }

  @Override
  public void logged(LogRow row) {
    measurements.add(Quantity.LOG_ENTRIES, row.entries().size());
    hints.accept(writer, row);
  }

  @Override
  public void logStuck(String problem) {
    measurements.report(Problem.LOG_STUCK, problem);
    log.stuck(writer, problem);
  }
}

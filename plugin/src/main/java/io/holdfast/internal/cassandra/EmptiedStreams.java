// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.schema.StoreOrigin;
import io.holdfast.internal.cassandra.schema.Truncations;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the log entries of streams that a {@code TRUNCATE} has removed, as between two tests.
 * The logs and the copies keep such batches, but readers must not get them. Thread-safe.
 *
 * <p>The time of the truncation only selects the suspects. Their rows decide, so a wrong clock
 * hides no event, and an entry counts again when its rows are brought back. A truncation from
 * before the store got its id was part of a restore, and makes no suspects.
 */
public final class EmptiedStreams {
  private final Truncations truncations;
  private final Supplier<CompletionStage<?>> readTruncations;
  private final Tables tables;

  /** Null until a truncation has made it necessary. */
  private volatile @Nullable Long firstUseMicros;

  EmptiedStreams(
      Truncations truncations, Supplier<CompletionStage<?>> readTruncations, Tables tables) {
    this.truncations = truncations;
    this.readTruncations = readTruncations;
    this.tables = tables;
  }

  /** Makes {@link #isSuspect} cover all truncations before this call. */
  public CompletionStage<Void> refresh() {
    return readTruncations
        .get()
        .thenCompose(read ->
            firstUseMicros != null || truncations.streamsRemovedMicros() == 0
                ? completedFuture(null)
                : StoreOrigin.firstUseMicros(tables.settings(), tables.storeId())
                    .thenAccept(found -> found.ifPresent(micros -> firstUseMicros = micros)));
  }

  public boolean isSuspect(LogEntry batch) {
    Long firstUse = firstUseMicros;
    if (firstUse == null) {
      return false;
    }
    long removed = truncations.streamsRemovedMicros();
    return firstUse < removed && batch.epoch() < removed;
  }

  /** A later epoch in the batch's place belongs to a new stream with the same id. */
  public CompletionStage<Boolean> isRemoved(LogEntry batch) {
    return isSuspect(batch)
        ? tables
            .events()
            .batches()
            .epochOf(batch.persistenceId(), batch.lastSequenceNr())
            .thenApply(epoch -> epoch != batch.epoch())
        : completedFuture(false);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.fence.RecoveredStream;
import java.util.concurrent.CompletionStage;

/**
 * Recovers the streams of persistent actors. An imported or restored snapshot may be beyond the
 * last event, and would hide all events that are written up to its sequence number. So it counts as
 * the highest sequence number, also for an actor that has not loaded it. Thread-safe.
 */
public final class ActorRecoveries {
  private final CassandraStorage storage;
  private final CurrentWriter writer;

  public ActorRecoveries(CassandraStorage storage, CurrentWriter writer) {
    this.storage = storage;
    this.writer = writer;
  }

  /**
   * Returns the sequence number after which the actor writes.
   *
   * @param loaded the sequence number of the actor's snapshot; 0 for none
   */
  public CompletionStage<Long> recover(String persistenceId, long loaded) {
    CompletionStage<Long> stream = recoverStream(persistenceId);
    CompletionStage<Long> snapshot =
        storage.with(tables -> tables.snapshotLoads().highestAfter(persistenceId, loaded));
    return stream.thenCompose(
        highest ->
            snapshot.thenCompose(
                saved ->
                    saved <= highest
                        ? completedFuture(highest)
                        // Another owner may have just saved it, after events that the actor needs.
                        : recoverStream(persistenceId).thenApply(now -> Math.max(now, saved))));
  }

  private CompletionStage<Long> recoverStream(String persistenceId) {
    return writer.use(w -> w.recover(persistenceId)).thenApply(RecoveredStream::highestSequenceNr);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.Writer;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Deletes the events of persistent actors. Thread-safe.
 *
 * <p>An actor may delete events that readers of the feed still need. So unless {@code
 * feed.keep-deleted-events} is off, a deletion is at first only kept in the stream's properties,
 * such as "up to event 40, at noon" ({@link KeptDeletions}). That hides the events from the actor.
 * Later they are <em>purged</em>: their rows go, and then the kept deletion.
 *
 * @param hasFeed whether the store has a feed
 * @param own remembers this node's streams that have kept deletions, for their later purge
 * @param temporaryWriters creates writers that nobody else uses
 */
public record ActorDeletions(
    CassandraStorage storage,
    DeletionSettings settings,
    boolean hasFeed,
    Clocks clocks,
    OwnDeletions own,
    Supplier<Writer<EventRow>> temporaryWriters) {
  private static final long PURGE_NOTHING = 0; // A Writer.Change removes rows up to this number.

  /** The beginning of the ids under which Cluster Sharding stores its shards and entities. */
  private static final String SHARDING = "/sharding/";

  /** Deletes events, and purges them unless the feed keeps them. */
  public CompletionStage<Void> delete(Writer<?> owner, String persistenceId, long toSequenceNr) {
    return settings.keeps() && hasFeed && !persistenceId.startsWith(SHARDING)
        ? owner
            .change(persistenceId, stream -> keepDeletion(stream, toSequenceNr))
            .thenAccept(changed -> own.remember(persistenceId, changed))
        : owner.deleteTo(persistenceId, toSequenceNr);
  }

  private CompletionStage<Writer.Change> keepDeletion(RecoveredStream stream, long toSequenceNr) {
    long to = Math.min(toSequenceNr, stream.highestSequenceNr());
    if (to <= KeptDeletions.applyTo(stream).deletedTo()) { // already deleted
      return completedFuture(new Writer.Change(PURGE_NOTHING, Optional.empty()));
    }
    KeptDeletions kept = KeptDeletions.in(stream.properties()); // at most one in each time step
    String properties = kept.with(to, clocks.wall().millis(), settings.step());
    return completedFuture(new Writer.Change(PURGE_NOTHING, Optional.of(properties)));
  }

  /**
   * Purges the events that were deleted by a time, in milliseconds since 1970. The kept deletions
   * go last, so that an interrupted purge is found again. A failure after the first step is
   * "unknown".
   */
  public CompletionStage<Void> purgeDeleted(Writer<?> owner, String persistenceId, long millis) {
    return owner
        .change(persistenceId, stream -> purgeDue(stream, millis))
        .thenCompose(purged -> skipLost(owner, persistenceId, purged, millis))
        .thenCompose(purged ->
            StorageException.ofUnknownEffect(
                owner.change(persistenceId, ActorDeletions::forgetPurged)))
        .thenAccept(changed -> own.remember(persistenceId, changed));
  }

  private static CompletionStage<Writer.Change> purgeDue(RecoveredStream stream, long millis) {
    long lastDueSequenceNr = KeptDeletions.in(stream.properties()).madeBy(millis);
    return completedFuture(new Writer.Change(lastDueSequenceNr, Optional.empty()));
  }

  private static CompletionStage<Writer.Change> forgetPurged(RecoveredStream stream) {
    KeptDeletions kept = KeptDeletions.in(stream.properties());
    return completedFuture(new Writer.Change(PURGE_NOTHING, kept.without(stream.deletedTo())));
  }

  /**
   * After a restore, a kept deletion may reach beyond the last stored event. The actor must not use
   * those sequence numbers again, so the stream skips them before the deletion is forgotten.
   */
  private static CompletionStage<RecoveredStream> skipLost(
      Writer<?> owner, String persistenceId, RecoveredStream purged, long millis) {
    long to = KeptDeletions.in(purged.properties()).madeBy(millis);
    return to > purged.highestSequenceNr()
        ? StorageException.ofUnknownEffect(owner.skipTo(persistenceId, to))
        : completedFuture(purged);
  }

  /**
   * Claims a stream for a change, with a temporary writer. Suppose that an actor here is at event
   * 5, and another node has written 6. As the owner, the node's own writer would confirm that 5.
   */
  public CompletionStage<Void> takeOver(
      String persistenceId, Function<Writer<?>, CompletionStage<Void>> change) {
    // A shutdown waits for an admitted change, and refuses later ones.
    return storage.shutdown().admit(() -> claimAndChange(persistenceId, change));
  }

  private CompletionStage<Void> claimAndChange(
      String persistenceId, Function<Writer<?>, CompletionStage<Void>> change) {
    Writer<EventRow> writer = temporaryWriters.get();
    // close() only stops the retries. end() retires the writer; a failure skips that, so that a
    // sweep inspects the stream.
    return StorageException.withoutEffect(writer.recover(persistenceId))
        .thenCompose(owned -> change.apply(writer))
        .whenComplete((changed, failure) -> writer.close())
        .thenCompose(changed -> StorageException.ofUnknownEffect(writer.end()));
  }
}

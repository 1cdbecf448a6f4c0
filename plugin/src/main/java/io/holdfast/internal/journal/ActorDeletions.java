// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.cassandra.schema.SchemaVersion;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.Writer;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Deletes the events of persistent actors. Thread-safe.
 *
 * <p>An actor may delete events that readers of the feed still need. So with {@code
 * feed.keep-deleted-events}, a deletion only stores a <em>mark</em> in the stream's properties,
 * such as "up to event 40, at noon" ({@link KeptDeletions}). The mark hides the events from the
 * actor. Later they are <em>erased</em>: their rows go, and then the mark. No key is involved.
 *
 * @param own remembers this node's streams that have marks, for their later erasure
 * @param temporaryWriters creates writers that nobody else uses
 */
public record ActorDeletions(
    CassandraStorage storage,
    DeletionSettings settings,
    Clocks clocks,
    OwnDeletions own,
    Supplier<Writer<EventRow>> temporaryWriters) {
  private static final long ERASE_NOTHING = 0; // A Writer.Change removes rows up to this number.

  /** Deletes events, and erases them unless the feed keeps them. */
  public CompletionStage<Void> delete(Writer<?> owner, String persistenceId, long toSequenceNr) {
    return settings.keeps()
        ? owner
            .change(persistenceId, stream -> addMark(stream, toSequenceNr))
            .thenAccept(changed -> own.note(persistenceId, changed))
        : owner.deleteTo(persistenceId, toSequenceNr);
  }

  private CompletionStage<Writer.Change> addMark(RecoveredStream stream, long toSequenceNr) {
    long to = Math.min(toSequenceNr, stream.highestSequenceNr());
    if (to <= KeptDeletions.applyTo(stream).deletedTo()) { // already erased or marked
      return completedFuture(new Writer.Change(ERASE_NOTHING, Optional.empty()));
    }
    KeptDeletions marks = KeptDeletions.in(stream.properties()); // at most one in each time step
    String properties = marks.with(to, clocks.wall().millis(), settings.step());
    return StorageException.withoutEffect(
            storage.with(tables -> tables.allows(SchemaVersion::keepsDeletions)))
        .thenApply(
            allowed -> {
              if (!allowed) {
                throw new StorageException(
                    "nothing is deleted: %s needs schema version 9 in keyspace '%s', because earlier builds would replay the kept events. Run 'holdfast schema migrate' when all nodes run this build, or turn the setting off"
                        .formatted(settings.path(), storage.keyspace()),
                    StorageException.Effect.NONE);
              }
              return new Writer.Change(ERASE_NOTHING, Optional.of(properties));
            });
  }

  /**
   * Erases the events that were deleted by a time, in milliseconds since 1970. Their marks go last,
   * so that an interrupted erasure is found again. A failure after the first step is "unknown".
   */
  public CompletionStage<Void> eraseDeleted(Writer<?> owner, String persistenceId, long millis) {
    return owner
        .change(persistenceId, stream -> eraseDue(stream, millis))
        .thenCompose(erased -> skipLost(owner, persistenceId, erased, millis))
        .thenCompose(
            erased ->
                StorageException.ofUnknownEffect(
                    owner.change(persistenceId, ActorDeletions::removeMarks)))
        .thenAccept(changed -> own.note(persistenceId, changed));
  }

  private static CompletionStage<Writer.Change> eraseDue(RecoveredStream stream, long millis) {
    long lastDueSequenceNr = KeptDeletions.in(stream.properties()).madeBy(millis);
    return completedFuture(new Writer.Change(lastDueSequenceNr, Optional.empty()));
  }

  private static CompletionStage<Writer.Change> removeMarks(RecoveredStream stream) {
    KeptDeletions kept = KeptDeletions.in(stream.properties());
    return completedFuture(new Writer.Change(ERASE_NOTHING, kept.without(stream.deletedTo())));
  }

  /**
   * After a restore, a mark may reach beyond the last stored event. The actor must not use those
   * sequence numbers again, so the stream skips them before the mark is removed.
   */
  private static CompletionStage<RecoveredStream> skipLost(
      Writer<?> owner, String persistenceId, RecoveredStream erased, long millis) {
    long to = KeptDeletions.in(erased.properties()).madeBy(millis);
    return to > erased.highestSequenceNr()
        ? StorageException.ofUnknownEffect(owner.skipTo(persistenceId, to))
        : completedFuture(erased);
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

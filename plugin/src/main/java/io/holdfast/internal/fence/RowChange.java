// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The owner's conditional writes to a stream's row. A change deletes events, skips sequence numbers
 * or replaces the properties; a check names a transaction that relies on the stream's version. The
 * stream is in doubt until the row is written. Only then are deleted events <em>purged</em>:
 * removed from storage.
 *
 * <p>A change or a check keeps the epoch, which is its only condition. Suppose "deleted to 5" times
 * out, its retry succeeds, and "deleted to 9" follows. The first attempt could still arrive, and
 * set 5 again. So after a retry the writer claims the stream again, which ends the epoch. The
 * stream's actor notices nothing.
 *
 * <p>A {@link Tenure} has the writer's epoch, and tells whether it owns the stream only by a bid.
 */
final class RowChange {
  private final FenceStorage<?> storage;
  private final UUID writer;
  private final Bidding bidding;
  private final Claim claim;
  private final Fence fence;
  private final WriterListener listener;

  RowChange(
      FenceStorage<?> storage,
      UUID writer,
      Bidding bidding,
      Claim claim,
      Fence fence,
      WriterListener listener) {
    this.storage = storage;
    this.writer = writer;
    this.bidding = bidding;
    this.claim = claim;
    this.fence = fence;
    this.listener = listener;
  }

  /**
   * Deletes events. If they are deleted already, it does not matter who owns the stream: they stay
   * deleted.
   */
  CompletionStage<CachedStream> delete(CachedStream stream, long deleteTo, Moment askedAt) {
    return deleteTo <= stream.deletedTo()
        ? purgeAfterChange(stream)
        : run(stream, new Writer.Change(deleteTo, Optional.empty()), askedAt);
  }

  /**
   * Makes a change. If there is nothing to change, a fence read confirms that: another writer may
   * have taken the stream and added events. A deletion ends at the stream's highest sequence
   * number.
   */
  CompletionStage<CachedStream> run(CachedStream stream, Writer.Change change, Moment askedAt) {
    StreamContent before = stream.content();
    long to = Math.max(stream.deletedTo(), Math.min(change.deleteTo(), stream.highestSequenceNr()));
    Truncation truncation = change.truncation().orElse(before.truncation());
    if (to == stream.deletedTo()
        && change.properties().isEmpty()
        && truncation.equals(before.truncation())) {
      return confirmOwnership(stream, askedAt).thenCompose(this::purgeAfterChange);
    }
    String properties = change.properties().orElse(before.properties());
    return removeCopies(stream, to)
        .thenCompose(
            removed -> record(stream, stream.highestSequenceNr(), to, properties, truncation))
        .thenCompose(this::purgeAfterChange);
  }

  /**
   * The feed reads {@code event_copies} without looking at the stream's row, so the copies go
   * before the first deletion is recorded: all of them, and the stream gets no new ones. If that
   * fails, the stream is unchanged.
   */
  private CompletionStage<Void> removeCopies(CachedStream stream, long deleteTo) {
    return stream.deletedTo() == 0 && deleteTo > 0
        ? StorageException.withoutEffect(
            storage.removeCopies(stream.persistenceId, stream.highestSequenceNr()))
        : completedFuture(null);
  }

  private CompletionStage<CachedStream> confirmOwnership(CachedStream stream, Moment askedAt) {
    boolean wasNeverOwned = stream.epoch() == 0;
    return wasNeverOwned
        ? completedFuture(stream)
        : StorageException.withoutEffect(fence.pass(stream, stream.epoch(), askedAt))
            .thenApply(owned -> stream);
  }

  /** Once recorded, a change has taken place. A later failure does not undo it. */
  private CompletionStage<CachedStream> purgeAfterChange(CachedStream stream) {
    return StorageException.ofUnknownEffect(purge(stream)).thenApply(purged -> stream);
  }

  /** Lets a stream that has no events go on after a later sequence number. */
  CompletionStage<CachedStream> skipTo(CachedStream stream, long sequenceNr) {
    if (stream.highestSequenceNr() > stream.deletedTo()
        || stream.highestSequenceNr() > sequenceNr
        || !stream.isPurged()) {
      return failedFuture(
          new StorageException(
              "stream '%s' cannot go on after %s, since it has events up to %s"
                  .formatted(stream.persistenceId, sequenceNr, stream.highestSequenceNr()),
              Effect.NONE));
    }
    StreamContent before = stream.content();
    return record(
            stream,
            sequenceNr,
            /* deleteTo= */ sequenceNr,
            before.properties(),
            before.truncation())
        .thenApply(CachedStream::purged); // There are no rows to delete.
  }

  /**
   * Records a transaction's check in the stream's row, so that a writer that takes the stream
   * decides the transaction before it changes anything. Completes after the decision.
   */
  CompletionStage<Void> check(
      CachedStream stream, UUID transaction, Supplier<CompletionStage<Decision>> decision) {
    stream.beginWrite(); // puts the stream in doubt
    return bidding
        .createIfNew(stream)
        .thenCompose(tenure -> checkAsOwner(tenure, stream, transaction, decision));
  }

  private CompletionStage<Void> checkAsOwner(
      Tenure tenure,
      CachedStream stream,
      UUID transaction,
      Supplier<CompletionStage<Decision>> decision) {
    String id = stream.persistenceId;
    StreamContent content = stream.content();
    CompletionStage<RowUpdate> recorded =
        tenure.isClaimed()
            ? storage.recordCheck(id, transaction, tenure.epoch())
            : storeWinner(id, tenure, content, transaction);
    return recorded
        .thenCompose(update -> requireApplied(stream, update))
        .thenCompose(update -> decision.get().thenApply(decided -> update))
        .thenCompose(update -> endWrite(stream, Tenure.byClaim(tenure.epoch()), content, update))
        .thenApply(ended -> null);
  }

  /** Records a change in the stream's row, and then in memory. A new stream is created first. */
  private CompletionStage<CachedStream> record(
      CachedStream stream,
      long newHighest,
      long deleteTo,
      @Nullable String properties,
      Truncation truncation) {
    stream.beginWrite();
    StreamContent changed =
        new StreamContent(
            newHighest, deleteTo, stream.content().purgedTo(), properties, truncation);
    return bidding
        .createIfNew(stream)
        .thenCompose(tenure -> recordAsOwner(tenure, stream, changed));
  }

  private CompletionStage<CachedStream> recordAsOwner(
      Tenure tenure, CachedStream stream, StreamContent changed) {
    String id = stream.persistenceId;
    Optional<Truncation> truncation =
        Optional.of(changed.truncation()).filter(it -> !it.equals(stream.content().truncation()));
    CompletionStage<RowUpdate> recorded =
        tenure.isClaimed()
            ? storage.recordChange(
                id, changed.deletedTo(), changed.properties(), tenure.epoch(), truncation)
            : storeWinner(id, tenure, changed, /* checkedBy= */ null);
    return recorded
        .thenCompose(update -> requireApplied(stream, update))
        .thenCompose(update -> endWrite(stream, Tenure.byClaim(tenure.epoch()), changed, update));
  }

  /** Fails if the write's condition has not held, because another writer has the stream. */
  private CompletionStage<RowUpdate> requireApplied(CachedStream stream, RowUpdate update) {
    if (update.wasApplied()) {
      return completedFuture(update);
    }
    CompletionStage<RowUpdate> failed = StreamLoader.lost(stream, listener);
    // An earlier attempt may have been applied.
    return update.wasRepeated() ? StorageException.ofUnknownEffect(failed) : failed;
  }

  /** Ends the doubt after an applied write, by a claim if the write was repeated. */
  private CompletionStage<CachedStream> endWrite(
      CachedStream stream, Tenure tenure, StreamContent written, RowUpdate update) {
    stream.endWrite(tenure, written);
    return update.wasRepeated() ? claimAgain(stream) : completedFuture(stream);
  }

  private CompletionStage<CachedStream> claimAgain(CachedStream stream) {
    stream.putInDoubt(); // Another attempt of the write may still arrive.
    RecoveredStream known = stream.recovered();
    return StorageException.ofUnknownEffect(
        storage
            .readOwnership(stream.persistenceId)
            .thenApply(Optional::orElseThrow)
            .thenCompose(row ->
                row.claimedEpoch() == known.epoch()
                    ? claim.run(stream, row)
                    : StreamLoader.lost(stream, listener)) // fails
            // Fails if the claim began again, and took a stream that another writer has changed.
            .thenCompose(claimed -> StreamLoader.unchanged(claimed, known, listener)));
  }

  /**
   * Conditions cannot see bids, so a winner's first change or check also stores it as the owner, in
   * the same epoch. No other attempt can meet its condition afterwards, so it never counts as
   * repeated.
   */
  private CompletionStage<RowUpdate> storeWinner(
      String persistenceId, Tenure tenure, StreamContent content, @Nullable UUID checkedBy) {
    StreamOwnership won = requireNonNull(tenure.wonRow());
    StreamOwnership owned =
        new StreamOwnership(
                writer, tenure.epoch(), won.head(), content.deletedTo(), content.properties())
            .with(content.truncation());
    return storage
        .takeOwnership(persistenceId, owned.withCheckBy(checkedBy), won)
        .thenApply(RowUpdate::once);
  }

  /**
   * Deletes from storage the events that are recorded as deleted. After a failure it is tried
   * again: by the next change, by {@link Writer#maintain} or by the next claim of the stream.
   */
  CompletionStage<Void> purge(CachedStream stream) {
    long to = stream.deletedTo();
    return stream.isPurged()
        ? completedFuture(null)
        : storage
            .deleteEvents(stream.persistenceId, stream.content().purgedTo(), to, stream.epoch())
            .thenRun(stream::purged);
  }
}

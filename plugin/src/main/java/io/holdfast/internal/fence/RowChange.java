// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.StorageException.Effect;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes a stream that the writer owns in other ways than by appending: deletes events and
 * replaces the stream's properties. The change is recorded in the stream's row first, in one step.
 * Only then are the events deleted from storage. The stream is in doubt until the change is
 * recorded.
 *
 * <p>A change or a check keeps the epoch, which is its only condition. Suppose "deleted to 5" times
 * out, its retry succeeds, and "deleted to 9" follows. The first attempt could still arrive, and
 * set 5 again. So after a retry the writer claims the stream again, which ends the epoch. The
 * stream's actor notices nothing.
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
        : run(stream, deleteTo, Optional.empty(), askedAt);
  }

  /**
   * Makes a change. If there is nothing to change, a fence read confirms that: another writer may
   * have taken the stream and added events.
   *
   * @param deleteTo at most the highest sequence number counts
   * @param properties empty to leave them unchanged
   */
  CompletionStage<CachedStream> run(
      CachedStream stream, long deleteTo, Optional<String> properties, Moment askedAt) {
    long to = Math.max(stream.deletedTo(), Math.min(deleteTo, stream.highestSequenceNr()));
    CompletionStage<CachedStream> recorded =
        to == stream.deletedTo() && properties.isEmpty()
            ? confirmOwnership(stream, askedAt)
            : removeCopies(stream, to)
                .thenCompose(
                    removed ->
                        record(
                            stream,
                            stream.highestSequenceNr(),
                            to,
                            properties.orElse(stream.content().properties())));
    return recorded.thenCompose(this::purgeAfterChange);
  }

  /**
   * Readers of copies do not look at the stream's row, so the copies go before the first deletion
   * is recorded. If that fails, the stream is unchanged.
   */
  private CompletionStage<Void> removeCopies(CachedStream stream, long deleteTo) {
    return stream.deletedTo() == 0 && deleteTo > 0
        ? StorageException.withoutEffect(
            storage.removeCopies(stream.persistenceId, stream.highestSequenceNr()))
        : completedFuture(null);
  }

  private CompletionStage<CachedStream> confirmOwnership(CachedStream stream, Moment askedAt) {
    return stream.epoch() == 0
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
    return record(stream, sequenceNr, sequenceNr, stream.content().properties())
        // There are no rows to delete.
        .thenApply(CachedStream::purged);
  }

  /**
   * Records a transaction's check in the stream's row, so that a writer that takes the stream
   * decides the transaction before it changes anything. Completes after the decision.
   */
  CompletionStage<Void> check(
      CachedStream stream, UUID transaction, Supplier<CompletionStage<Decision>> decision) {
    return claimIfWonByBid(stream)
        .thenCompose(
            own -> {
              stream.beginWrite();
              return storage.recordCheck(stream.persistenceId, transaction, stream.epoch());
            })
        .thenCompose(
            update ->
                update.wasApplied()
                    ? decision
                        .get()
                        .thenCompose(
                            decided -> endWrite(stream, stream.tenure(), stream.content(), update))
                    : refused(stream, update))
        .thenApply(ended -> null);
  }

  /** Claims a stream that this writer owns by a bid, because conditions see only claims. */
  private CompletionStage<CachedStream> claimIfWonByBid(CachedStream stream) {
    return stream.tenure().isClaimed()
        ? completedFuture(stream)
        : record(
            stream, stream.highestSequenceNr(), stream.deletedTo(), stream.content().properties());
  }

  /** Stores a change in the stream's row. A new stream is created first. */
  private CompletionStage<CachedStream> record(
      CachedStream stream, long newHighest, long deleteTo, @Nullable String properties) {
    stream.beginWrite();
    StreamContent changed =
        new StreamContent(newHighest, deleteTo, stream.content().purgedTo(), properties);
    return bidding.createIfNew(stream).thenCompose(tenure -> recordAs(tenure, stream, changed));
  }

  private CompletionStage<CachedStream> recordAs(
      Tenure tenure, CachedStream stream, StreamContent changed) {
    return store(stream.persistenceId, tenure, changed.deletedTo(), changed.properties())
        .thenCompose(
            update ->
                update.wasApplied()
                    ? endWrite(stream, Tenure.byClaim(tenure.epoch()), changed, update)
                    : refused(stream, update));
  }

  /** Another writer has the stream. After a retry, an earlier attempt may have been applied. */
  private CompletionStage<CachedStream> refused(CachedStream stream, RowUpdate update) {
    CompletionStage<CachedStream> lost = StreamLoader.lost(stream, listener);
    return update.wasRepeated() ? StorageException.ofUnknownEffect(lost) : lost;
  }

  /** Ends the doubt after an applied write, by a claim if the write was repeated. */
  private CompletionStage<CachedStream> endWrite(
      CachedStream stream, Tenure tenure, StreamContent written, RowUpdate update) {
    stream.endWrite(tenure, written);
    if (!update.wasRepeated()) {
      return completedFuture(stream);
    }
    stream.putInDoubt();
    RecoveredStream known = stream.recovered();
    return StorageException.ofUnknownEffect(
        storage
            .readOwnership(stream.persistenceId)
            .thenApply(Optional::orElseThrow)
            .thenCompose(
                row ->
                    row.claimedEpoch() == known.epoch()
                        ? claim.run(stream, row)
                        : StreamLoader.lost(stream, listener))
            // The claim may have begun again, and taken the stream from another writer.
            .thenCompose(claimed -> StreamLoader.unchanged(claimed, known, listener)));
  }

  /**
   * Stores a change. The first change of a stream that this writer owns by a bid claims the stream,
   * in the same epoch. No other attempt of that claim can meet its condition afterwards.
   */
  private CompletionStage<RowUpdate> store(
      String persistenceId, Tenure tenure, long deleteTo, @Nullable String properties) {
    long epoch = tenure.epoch();
    StreamOwnership won = tenure.wonRow();
    return won == null
        ? storage.recordChange(persistenceId, deleteTo, properties, epoch)
        : storage
            .takeOwnership(
                persistenceId,
                new StreamOwnership(writer, epoch, won.head(), deleteTo, properties),
                won)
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.errors.StreamTakenException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Loads a stream's state into a {@link Writer}'s cache, in the cheapest way that the operation
 * allows. The cheap way is a <em>fence read</em>, which checks that no other writer has revoked the
 * cached ownership. The costly way is a {@link Claim}, which takes the stream over.
 *
 * <p>The stream's row ({@link StreamOwnership}) holds no events. It names the owner and its
 * <em>epoch</em>, the number of its period of ownership. It also has the <em>head</em>, which is
 * the highest sequence number when that epoch began, and says how far events are deleted.
 *
 * <ul>
 *   <li>A recovery calls {@link #own}, which makes this writer the owner, unless it still is.
 *   <li>A query calls {@link #read}, which leaves another writer's stream with that writer if its
 *       last batch is final. The cache then keeps the stream's row and last sequence number as its
 *       cold end ({@link ColdStreams.End}), which saves reads in the next query or claim.
 *   <li>A write calls {@link #loaded}, which trusts the cache, because the write's own fence read
 *       follows. It never takes a stream from another node: the actor's state may be outdated then,
 *       so it must recover first.
 * </ul>
 *
 * <p>A cached stream is in one of five states:
 *
 * <ul>
 *   <li><b>Unknown</b> (neither {@code isKnown} nor {@code isInDoubt}): it was never loaded, was
 *       evicted, or has only a cold end. If its row shows that this writer still owns it, reads
 *       alone restore the entry, and the epoch stays.
 *   <li><b>New</b> ({@code isKnown}, epoch 0): it had no row, and so no owner.
 *   <li><b>Owned</b> ({@code isKnown}, epoch above 0, not {@code isLost}): only in this state can a
 *       fence read confirm the cache.
 *   <li><b>Lost</b> ({@code isKnown} and {@code isLost}): its epoch was revoked, or has vanished
 *       from its row. Writes fail until it is recovered.
 *   <li><b>In doubt</b> ({@code isInDoubt}): a failed request may have taken effect, or still may.
 *       Writes fail until it is recovered.
 * </ul>
 *
 * <p>Methods that take a stream must be called from that stream's queue of operations. Their
 * parameter {@code asked} is when the request began; one that is too old is not confirmed.
 * Thread-safe.
 */
final class StreamLoader {
  private final FenceStorage<?> storage;
  private final UUID writerId;
  private final StreamCache cache;
  private final Fence fence;
  private final ColdStreams cold;
  private final Claim claim;
  private final WriterListener listener;

  /** The loader of the writer that this one replaced. Its streams are taken over when next used. */
  private volatile @Nullable StreamLoader predecessor;

  StreamLoader(
      FenceStorage<?> storage,
      UUID writerId,
      StreamCache cache,
      Fence fence,
      ColdStreams cold,
      Claim claim,
      WriterListener listener,
      @Nullable StreamLoader predecessor) {
    this.storage = storage;
    this.writerId = writerId;
    this.cache = cache;
    this.fence = fence;
    this.cold = cold;
    this.claim = claim;
    this.listener = listener;
    this.predecessor = predecessor;
    if (predecessor != null) {
      predecessor.predecessor = null; // Otherwise all former writers would stay in memory.
    }
  }

  /** Whether the row has no possible owner but this writer, or its predecessor. */
  boolean isOwner(StreamOwnership row) {
    return isOwnWriter(row::isOwnedBy);
  }

  private boolean isOwnWriter(Predicate<UUID> test) {
    StreamLoader former = predecessor;
    return test.test(writerId) || (former != null && test.test(former.writerId));
  }

  /**
   * Precedes each operation. If the node has learned of a data loss since the last one (a new
   * <em>era</em>), the cached ownership counts only if the stream's row still has its epoch.
   */
  CompletionStage<?> admit(CachedStream stream, boolean isWrite) {
    return storage
        .admitStream(stream.persistenceId, isWrite)
        .thenCompose(era -> era == stream.era ? completedFuture(null) : enterEra(stream, era));
  }

  private CompletionStage<Void> enterEra(CachedStream stream, long era) {
    stream.foundColdEnd(/* end= */ null); // Drops the cold end, whose rows may have been lost.
    CompletionStage<Optional<StreamOwnership>> read =
        stream.epoch() == 0
            ? completedFuture(Optional.empty())
            : StorageException.withoutEffect(storage.readOwnership(stream.persistenceId));
    return read.thenAccept(row -> {
      if (row.filter(found -> found.hasEpoch(stream.epoch())).isEmpty()) {
        stream.lose(stream.epoch()); // No effect in epoch 0: there is no ownership to lose.
      }
      stream.era = era;
    });
  }

  /**
   * Makes this writer the owner, unless the stream has no row. There are three cases:
   *
   * <ol>
   *   <li>A query has found that the owner has shut down gracefully, and left a <em>seal</em>. The
   *       stream is not this writer's, so the claim begins without a fence read.
   *   <li>The stream is cached as owned, and a fence read confirms that. Nothing else is needed.
   *   <li>Otherwise the stream's row is read, and shows whether a claim is needed.
   * </ol>
   */
  CompletionStage<CachedStream> own(CachedStream stream, Moment asked) {
    if (stream.coldEnd() instanceof ColdStreams.SealedEnd sealed && !stream.isInDoubt()) {
      // A query has read the row. If it has changed since, the bid loses, as any late bid does.
      return claim.run(stream, sealed.row());
    }
    return isStillOwned(stream, asked, Preview.unused())
        .thenCompose(
            mine -> mine ? completedFuture(stream) : refresh(stream, /* isRecovery= */ true));
  }

  /** Claims the stream while it has that epoch. Completes also if another claim ends the epoch. */
  CompletionStage<?> endEpoch(CachedStream stream, long epoch) {
    return storage
        .readOwnership(stream.persistenceId)
        .thenCompose(row ->
            row.isPresent() && row.get().hasEpoch(epoch)
                ? claim.endEpoch(stream, row.get(), epoch)
                : completedFuture(stream))
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure) instanceof StreamTakenException
                ? completedFuture(stream)
                : failedFuture(failure));
  }

  /** Answers a query from the cache if a fence read confirms it, and otherwise from storage. */
  CompletionStage<FoundStream> read(CachedStream stream, Moment asked, Preview preview) {
    return isStillOwned(stream, asked, preview)
        .thenCompose(
            mine -> mine ? completedFuture(asRecovered(stream)) : readUnowned(stream, preview));
  }

  private CompletionStage<FoundStream> readUnowned(CachedStream stream, Preview preview) {
    return cold.readAgain(stream, preview) // the previous query's result, if it still holds
        .thenCompose(unchanged ->
            unchanged.isPresent()
                ? completedFuture(new FoundStream(unchanged.get(), /* isRecovered= */ false))
                : storage
                    .readOwnership(stream.persistenceId)
                    .thenCompose(row -> readOrRecover(stream, row, preview)));
  }

  /** Reads another writer's stream if possible. Recovers an own one, to resolve writes in doubt. */
  private CompletionStage<FoundStream> readOrRecover(
      CachedStream stream, Optional<StreamOwnership> row, Preview preview) {
    if (row.isEmpty()) {
      FoundStream absent = asRecovered(stream.foundNew()); // an empty state, with epoch 0
      stream.forget(); // so that the cache drops it
      return completedFuture(absent);
    }
    CompletionStage<Optional<RecoveredStream>> settled =
        isOwnWriter(row.get()::names) // as the owner, or as a bidder
            ? completedFuture(Optional.empty())
            : cold.read(stream, row.get(), preview);
    return settled.thenCompose(state ->
        state.isPresent()
            ? completedFuture(new FoundStream(state.get(), /* isRecovered= */ false))
            : resumeOrClaim(stream, row, /* isRecovery= */ true)
                .thenApply(StreamLoader::asRecovered));
  }

  private static FoundStream asRecovered(CachedStream stream) {
    return new FoundStream(stream.recovered(), /* isRecovered= */ true);
  }

  /** Whether a fence read confirms the cached ownership. A new stream has epoch 0, and no owner. */
  private CompletionStage<Boolean> isStillOwned(
      CachedStream stream, Moment asked, Preview preview) {
    return stream.isKnown() && stream.epoch() > 0 && !mustBeClaimed(stream)
        ? preview.showDuring(fence.isOwned(stream, stream.epoch(), asked), stream.recovered())
        : completedFuture(false);
  }

  /** Returns the stream, reading it if it was forgotten. Fails if it needs a recovery. */
  CompletionStage<CachedStream> loaded(CachedStream stream) {
    if (mustBeClaimed(stream)) {
      return refuse(stream);
    }
    return stream.isKnown() ? completedFuture(stream) : refresh(stream, /* isRecovery= */ false);
  }

  /**
   * Like {@link #loadedForWrite}, but rereads a stream that did not exist. Another writer may have
   * created it since, which causes no revocation. A stream in doubt is not reread: this writer's
   * attempt to create it may still be stored.
   */
  CompletionStage<CachedStream> reloaded(CachedStream stream) {
    return StorageException.withoutEffect(
        stream.epoch() == 0 && !stream.isInDoubt()
            ? refresh(stream, /* isRecovery= */ false)
            : loaded(stream));
  }

  /** Like {@link #loaded}, but each failure says "nothing stored": the write is not sent yet. */
  CompletionStage<CachedStream> loadedForWrite(CachedStream stream) {
    return StorageException.withoutEffect(loaded(stream));
  }

  /** Whether the stream is in doubt or lost. */
  private static boolean mustBeClaimed(CachedStream stream) {
    return stream.isInDoubt() || (stream.isKnown() && stream.isLost(stream.epoch()));
  }

  /** Reads the stream's row, ignoring the cache. Only a recovery may claim from another node. */
  private CompletionStage<CachedStream> refresh(CachedStream stream, boolean isRecovery) {
    return storage
        .readOwnership(stream.persistenceId)
        .thenCompose(row -> resumeOrClaim(stream, row, isRecovery));
  }

  /** Acts on the stream's row: the stream is new, is still this writer's, or needs a claim. */
  private CompletionStage<CachedStream> resumeOrClaim(
      CachedStream stream, Optional<StreamOwnership> found, boolean isRecovery) {
    if (found.isEmpty()) {
      return completedFuture(stream.foundNew()); // Nothing is claimed until its first write.
    }
    StreamOwnership row = found.get();
    if (row.isOwnedBy(writerId) && !stream.isInDoubt() && !stream.isLost(row.epoch())) {
      return resumeEpoch(stream, row, isRecovery);
    }
    return isRecovery ? claim.run(stream, row) : takeFromPredecessor(stream, row);
  }

  /**
   * Claims a stream that the predecessor owns and knows. The stream's actor needs no recovery if
   * nothing has happened to the stream meanwhile. Fails for all other streams.
   */
  private CompletionStage<CachedStream> takeFromPredecessor(
      CachedStream stream, StreamOwnership row) {
    StreamLoader former = predecessor;
    if (former == null || stream.isInDoubt() || !row.isOwnedBy(former.writerId)) {
      return refuse(stream);
    }
    return former
        .stateAfterOperations(stream.persistenceId)
        .thenCompose(before -> claimUnnoticed(stream, row, before));
  }

  private CompletionStage<CachedStream> claimUnnoticed(
      CachedStream stream, StreamOwnership row, RecoveredStream before) {
    return before.epoch() == row.epoch()
        ? claim.run(stream, row).thenCompose(claimed -> unchanged(claimed, before, listener))
        : refuse(stream);
  }

  /**
   * The state of a stream after all operations that are in flight on it. Fails if the stream must
   * be recovered. This writes nothing, so it is allowed after the predecessor has stored its seal.
   */
  private CompletionStage<RecoveredStream> stateAfterOperations(String persistenceId) {
    return cache.inOrder(
        persistenceId, stream -> loaded(stream).thenApply(CachedStream::recovered));
  }

  /** After a claim that the stream's actor must not notice: fails unless its state still holds. */
  static CompletionStage<CachedStream> unchanged(
      CachedStream stream, RecoveredStream before, WriterListener listener) {
    if (stream.continues(before)) {
      return completedFuture(stream);
    }
    stream.putInDoubt();
    return lost(stream, listener);
  }

  private <T> CompletionStage<T> refuse(CachedStream stream) {
    return stream.isInDoubt()
        ? failedFuture(
            new StorageException(
                "an earlier request to stream '%s' has an unknown outcome; recover the stream first"
                    .formatted(stream.persistenceId),
                Effect.NONE))
        : lost(stream, listener);
  }

  /** Fails, because another writer has taken the stream. */
  static <T> CompletionStage<T> lost(CachedStream stream, WriterListener listener) {
    listener.lost(stream.persistenceId);
    String message =
        "stream '%s' was taken by another writer; recover it first".formatted(stream.persistenceId);
    return failedFuture(new StreamTakenException(message, Effect.NONE));
  }

  /**
   * Restores the state of an evicted stream that this writer still owns. It reads the stream's last
   * batch and then its row again. If the row has changed, it starts over, because that batch may be
   * another writer's, and may not be final.
   */
  private CompletionStage<CachedStream> resumeEpoch(
      CachedStream stream, StreamOwnership row, boolean isRecovery) {
    if (stream.isKnown() && stream.epoch() == row.epoch()) {
      return completedFuture(stream);
    }
    return stream
        .readTail(storage, row)
        .thenCompose(tail -> resumeIfUnchanged(tail, stream, row, isRecovery));
  }

  private CompletionStage<CachedStream> resumeIfUnchanged(
      Tail tail, CachedStream stream, StreamOwnership row, boolean isRecovery) {
    return storage
        .readOwnership(stream.persistenceId)
        .thenCompose(rowAfterTail -> {
          if (!rowAfterTail.equals(Optional.of(row))) {
            return refresh(stream, isRecovery);
          }
          if (tail.hasHeaderlessRows()) {
            // Incomplete event rows follow the last batch. They lack the column `header`, which
            // names a row's batch. The next batch gets their sequence numbers, and Cassandra
            // would merge its cells with theirs. A claim deletes them, and begins a new epoch.
            return isRecovery ? claim.run(stream, row) : refuse(stream);
          }
          // The tail is searched only after settledTo, the higher of the row's head and
          // deletedTo. If this epoch has no batch, or all are deleted, the stream ends there.
          long highest = Math.max(tail.sequenceNr(), row.settledTo());
          StreamContent content = StreamContent.of(row, highest);
          return completedFuture(stream.foundOwned(Tenure.of(row), content));
        });
  }
}

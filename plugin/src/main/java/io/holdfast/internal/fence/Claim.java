// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StreamTakenException;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogProof;
import io.holdfast.internal.writerlog.LogProof.PreviousOwner;
import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.internal.writerlog.StoredBatch;
import io.holdfast.internal.writerlog.WriterLog;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Takes a stream over from its previous owner, which may be dead, paused or still writing. The
 * claim needs no answer from that owner. It keeps every event that the owner has acknowledged, and
 * makes sure that the owner's later writes never appear.
 *
 * <p>Each period of ownership has a number, the <em>epoch</em>, which is also the write timestamp
 * of its rows. The <em>tail</em> is the stream's last batch, and the <em>head</em> is the sequence
 * number at which an epoch begins.
 *
 * <p>If the owner has shut down gracefully and {@linkplain Sealing sealed} its streams, a plain
 * write, a {@linkplain Bidding bid}, is enough. Otherwise, or if the bid loses, a full claim
 * follows:
 *
 * <ol>
 *   <li><b>Revoke.</b> Flag the stream's row as contested, so that no further bid can win. Read it
 *       again, and send a revocation to each possible owner. This comes first, so that the owner
 *       learns of its loss even if the claim stops half-way. A writer that reclaims its own stream
 *       revokes itself, too; otherwise direct readers would deliver events that the claim is about
 *       to delete.
 *   <li><b>Repeat the previous cleanup.</b> If the previous owner has written no row, it may have
 *       died before step 5 of its own claim. Delete the leftover rows for it.
 *   <li><b>Find the new head.</b> Read every row of the tail. If rows of an acknowledged batch are
 *       {@linkplain LostBatches lost}, fail. Any other incomplete batch was never acknowledged, so
 *       the head lies before it. The same holds for a batch of an aborted transaction, and the
 *       claim aborts an undecided one. Then {@link LogProof} finds the writer log rows that record
 *       the stream so far, and the batches that may be in no log. The feed must deliver those rows
 *       before this writer's next one, so they become its dependencies, whatever the outcome of
 *       step 4.
 *   <li><b>Take ownership.</b> Store the new owner, epoch and head with a conditional write. Start
 *       over if the revocation is old, or if anything in the row has changed: only the row shows a
 *       deletion or a transaction's version check that happened meanwhile.
 *   <li><b>Clean up.</b> Delete all older rows after the head, including those still in flight.
 *       Finish an interrupted deletion, and record the unlogged batches in this writer's log.
 * </ol>
 *
 * <p>A claim that fails during steps 4 and 5 leaves the stream in doubt. It is then repeated from
 * the beginning, never resumed.
 *
 * <p>A seal does not allow a bid if:
 *
 * <ul>
 *   <li>it lists the stream as in doubt, or was stored with the feed off while the claimer has it
 *       on;
 *   <li>the stream's row is contested, has several bids, or was created by a writer that stored no
 *       batch;
 *   <li>the claimer has the stream in doubt, or a deletion was interrupted;
 *   <li>the tail is incomplete, has another epoch than the row, or belongs to a transaction that is
 *       not committed;
 *   <li>the last row of the sealed log is missing, or the claimer is {@code holdfast repair}. After
 *       a restore, the tables may contradict a seal.
 * </ul>
 *
 * <p>A node hands its shards over before it ends its writer, so an owner that is still stopping has
 * no seal. Nor do the temporary writers of sweeps and of {@code Cleanup}.
 */
final class Claim {
  private static final int MAX_ATTEMPTS = 10;

  /** The head of the new epoch, and the batch that ends there unless it is deleted. */
  private record End(long head, Optional<StoredBatch> lastBatch) {}

  /**
   * @param number counts from 1
   * @param mayTake whether the claim wants the stream from the owner that a row shows
   */
  private record Attempt(int number, Predicate<StreamOwnership> mayTake) {
    static final Attempt FIRST = new Attempt(1, anyOwner -> true);

    Attempt next() {
      return new Attempt(number + 1, mayTake);
    }
  }

  private final FenceStorage<?> storage;
  private final UUID writer;
  private final Clocks clocks;
  private final Epochs epochs;
  private final Revoker revoker;
  private final ColdStreams cold;
  private final Bidding bidding;
  private final LogProof proof;
  private final LogSearch logSearch;
  private final LostBatches losses;
  private final WriterLog ownLog;
  private final boolean hasFeed;
  private final WriterListener listener;

  Claim(
      FenceStorage<?> storage,
      UUID writer,
      Clocks clocks,
      WriterLog ownLog,
      ColdStreams cold,
      Bidding bidding,
      WriterSettings settings,
      WriterListener listener) {
    this.storage = storage;
    this.writer = writer;
    this.clocks = clocks;
    this.epochs = new Epochs(clocks.wall());
    this.cold = cold;
    this.bidding = bidding;
    this.proof = new LogProof(storage);
    this.logSearch = new LogSearch(storage);
    this.losses = new LostBatches(storage);
    this.ownLog = ownLog;
    this.hasFeed = settings.maxOpenLogRows() > 0;
    this.revoker = new Revoker(storage);
    this.listener = listener;
  }

  CompletionStage<CachedStream> run(CachedStream stream, StreamOwnership previous) {
    Moment began = clocks.now();
    stream.forget(); // Drops the cached state. A stream in doubt stays in doubt.
    boolean mayBid =
        !stream.isInDoubt()
            && !previous.isContested()
            && !previous.names(writer); // neither as the owner nor as a bidder
    CompletionStage<Optional<ColdStreams.SealedEnd>> sealedEnd =
        mayBid ? cold.findSealedEnd(stream, previous) : completedFuture(Optional.empty());
    CompletionStage<CachedStream> claim =
        sealedEnd.thenCompose(end ->
            end.isPresent() ? bid(stream, end.get()) : contest(stream, previous, Attempt.FIRST));
    return reported(claim, stream, previous, began);
  }

  /**
   * Makes a full claim, but only to end that epoch. If another claim has done so, this one gives
   * way, and fails with a {@link StreamTakenException}. That is as safe as a claimer's death.
   */
  CompletionStage<CachedStream> endEpoch(
      CachedStream stream, StreamOwnership previous, long epoch) {
    Moment began = clocks.now();
    stream.forget();
    // If the row names this writer, an earlier attempt has taken the stream, and must be finished.
    Attempt first = new Attempt(1, row -> row.hasEpoch(epoch) || row.names(writer));
    return reported(contest(stream, previous, first), stream, previous, began);
  }

  private CompletionStage<CachedStream> reported(
      CompletionStage<CachedStream> claim,
      CachedStream stream,
      StreamOwnership previous,
      Moment began) {
    return claim.whenComplete((claimed, failure) ->
        listener.claimed(stream.persistenceId, previous, clocks.nanosSince(began), failure));
  }

  /** The cheap way. A sealed owner writes no more, and has logged all its batches. */
  private CompletionStage<CachedStream> bid(CachedStream stream, ColdStreams.SealedEnd end) {
    StreamOwnership previous = end.row();
    long epoch = epochs.next(previous.epoch());
    stream.beginTakeover(previous, epoch, end.head());
    ownLog.addDependencies(end.after()); // The feed takes the stream's earlier log rows first.
    StreamContent content = StreamContent.of(previous, end.head());
    return bidding
        .bid(stream, new Bid(new Owner(writer, epoch), previous.epoch(), end.head()), previous)
        .thenCompose(outcome ->
            outcome.won().isPresent()
                ? completedFuture(
                    stream
                        .endTakeover(outcome.won().get(), content)
                        .reportTo(storage, /* transaction= */ null))
                : contest(stream, outcome.row().orElseThrow(), Attempt.FIRST));
  }

  /** Begins step 1. The flag holds only until another conditional write sets an epoch. */
  private CompletionStage<CachedStream> contest(
      CachedStream stream, StreamOwnership found, Attempt attempt) {
    if (!attempt.mayTake().test(found)) {
      return CompletableFuture.failedFuture(
          new StreamTakenException(
              "another writer has claimed stream '%s' first".formatted(stream.persistenceId),
              StorageException.Effect.NONE));
    }
    return storage
        .contest(stream.persistenceId, found.claimedEpoch())
        .thenCompose(flagged -> storage.readOwnership(stream.persistenceId))
        .thenApply(Optional::orElseThrow)
        .thenCompose(row ->
            row.claimedEpoch() == found.claimedEpoch() && attempt.mayTake().test(row)
                ? revokeAndTake(stream, row, attempt)
                : retry(stream, attempt));
  }

  /** The rest of step 1, and steps 2–5. */
  private CompletionStage<CachedStream> revokeAndTake(
      CachedStream stream, StreamOwnership previous, Attempt attempt) {
    String persistenceId = stream.persistenceId;
    Moment revokedAt = clocks.now();
    return revoke(persistenceId, previous)
        .thenCompose(revoked -> decideCheckingTransaction(previous))
        .thenCompose(ended -> repeatClearing(persistenceId, previous))
        .thenCompose(cleared -> stream.readTail(storage, previous))
        .thenCompose(tail -> findEnd(persistenceId, previous, tail))
        .thenCompose(end -> proveAndTake(stream, previous, end, revokedAt, attempt));
  }

  private CompletionStage<CachedStream> proveAndTake(
      CachedStream stream, StreamOwnership previous, End end, Moment revokedAt, Attempt attempt) {
    return prove(previous, end)
        .thenCompose(proved ->
            clocks.hasPassed(Fence.MAX_DELAY, revokedAt)
                ? retry(stream, attempt)
                : take(stream, previous, end.head(), proved, attempt));
  }

  private CompletionStage<Void> revoke(String persistenceId, StreamOwnership previous) {
    return Stages.oneByOne(
        previous.owners(), owner -> revoker.revoke(owner.writer(), persistenceId, owner.epoch()));
  }

  /**
   * Aborts a transaction that has checked the stream's version, unless it is decided. It must not
   * commit after the stream has changed.
   */
  private CompletionStage<Void> decideCheckingTransaction(StreamOwnership previous) {
    UUID transaction = previous.checkedBy();
    return transaction == null
        ? completedFuture(null)
        : storage.decide(transaction, Decision.ABORT).thenApply(decided -> null);
  }

  /** Step 2. An owner that has won by a bid had nothing to clear. */
  private CompletionStage<Void> repeatClearing(String persistenceId, StreamOwnership previous) {
    if (!previous.isClaimed()) {
      return completedFuture(null);
    }
    return storage
        .epochAfter(persistenceId, previous.head())
        .thenCompose(epochOfNextRow ->
            epochOfNextRow == previous.epoch()
                ? completedFuture(null)
                : storage.clearAfter(persistenceId, previous.head(), previous.epoch() - 1));
  }

  /** Step 3. The stream ends with its tail if that is whole and not aborted, or else before it. */
  private CompletionStage<End> findEnd(String persistenceId, StreamOwnership previous, Tail tail) {
    long headWithoutTail = Math.max(previous.settledTo(), tail.batchFirstSequenceNr() - 1);
    CompletionStage<Optional<StoredBatch>> wholeBatch =
        tail.sequenceNr() <= previous.settledTo()
            ? completedFuture(Optional.empty()) // The stream's row has the end already.
            : storage.readWholeTail(persistenceId, tail, previous.deletedTo());
    return wholeBatch
        .thenCompose(whole -> requireNoLoss(persistenceId, previous, tail, whole))
        .thenCompose(this::unlessAborted)
        .thenCompose(kept ->
            kept.isPresent()
                ? completedFuture(new End(tail.sequenceNr(), kept))
                : endAt(persistenceId, previous, headWithoutTail));
  }

  private CompletionStage<Optional<StoredBatch>> requireNoLoss(
      String persistenceId, StreamOwnership previous, Tail tail, Optional<StoredBatch> whole) {
    return losses
        .find(persistenceId, previous, tail, /* isWhole= */ whole.isPresent())
        .thenCompose(lost -> lost.isEmpty() ? completedFuture(whole) : refuse(lost.get().batch()));
  }

  private static <T> CompletionStage<T> refuse(LogEntry lost) {
    return CompletableFuture.failedFuture(LostBatches.refusal(lost));
  }

  /**
   * If the last batch belongs to a transaction, gets its stored decision, or aborts it. All
   * participants must follow that one decision. Returns the batch, or empty after an abort.
   */
  private CompletionStage<Optional<StoredBatch>> unlessAborted(Optional<StoredBatch> batch) {
    UUID transaction = batch.isPresent() ? batch.get().transaction() : null;
    return transaction == null
        ? completedFuture(batch)
        : PartDecisions.decide(storage, transaction, batch.orElseThrow())
            .thenApply(decision -> decision == Decision.COMMIT ? batch : Optional.empty());
  }

  /** Ends the stream without its tail. Only the {@link LogProof} needs the batch there. */
  private CompletionStage<End> endAt(String persistenceId, StreamOwnership previous, long head) {
    return hasFeed && head > previous.deletedTo()
        ? storage.readBatch(persistenceId, head).thenApply(batch -> new End(head, batch))
        : completedFuture(new End(head, Optional.empty()));
  }

  /** Ends step 3: finds which log rows record the stream, and which batches may be in no log. */
  private CompletionStage<LogProof.Result> prove(StreamOwnership previous, End end) {
    if (!hasFeed || end.head() <= 0) {
      return completedFuture(LogProof.Result.NOTHING);
    }
    var owner = new PreviousOwner(previous.owner(), previous.deletedTo(), previous.head());
    return proof
        .search(owner, end.lastBatch())
        .thenCompose(proved -> requireNoLostSuccessor(previous, end, proved));
  }

  /** Fails if the previous owner has logged a batch after the end, and all its rows are lost. */
  private CompletionStage<LogProof.Result> requireNoLostSuccessor(
      StreamOwnership previous, End end, LogProof.Result proved) {
    Optional<LogSearch.Found> lastEntry = proved.last();
    if (lastEntry.isEmpty() || end.head() == previous.head()) {
      return completedFuture(proved); // No entry of the owner's epoch tells where to search.
    }
    return logSearch
        .findSuccessor(end.lastBatch().orElseThrow().writer(), lastEntry.get())
        .thenCompose(next ->
            next.isEmpty()
                ? completedFuture(proved)
                : losses
                    .isLost(previous, next.get())
                    .thenCompose(lost -> lost ? refuse(next.get()) : completedFuture(proved)));
  }

  /** Step 4. */
  private CompletionStage<CachedStream> take(
      CachedStream stream,
      StreamOwnership previous,
      long head,
      LogProof.Result proved,
      Attempt attempt) {
    long epoch = epochs.next(previous.epoch());
    StreamOwnership taken = previous.takenBy(writer, epoch, head);
    stream.beginTakeover(previous, epoch, head);
    ownLog.addDependencies(proved.after());
    // Register this writer first, so that others notice if it dies before it has logged these
    // batches.
    CompletionStage<?> listed =
        proved.unproved().isEmpty() ? completedFuture(null) : ownLog.register();
    return listed
        .thenCompose(done -> storage.takeOwnership(stream.persistenceId, taken, previous))
        // The row may have been stored and replaced since. The next attempt assumes nothing.
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure) instanceof StreamTakenException
                ? completedFuture(false)
                : CompletableFuture.failedFuture(failure))
        .thenCompose(
            won -> won ? finish(stream, previous, epoch, head, proved) : retry(stream, attempt));
  }

  /** Step 5. It clears all epochs before the new one, whose rows must stay. */
  private CompletionStage<CachedStream> finish(
      CachedStream stream,
      StreamOwnership previous,
      long epoch,
      long head,
      LogProof.Result proved) {
    return storage
        .clearAfter(stream.persistenceId, head, epoch - 1)
        .thenCompose(cleared -> endDeletion(stream.persistenceId, previous, epoch))
        .thenCompose(purged -> ownLog.adopt(proved.unproved()))
        .thenApply(adopted ->
            stream
                .endTakeover(Tenure.byClaim(epoch), StreamContent.of(previous, head))
                .reportTo(storage, /* transaction= */ null));
  }

  /** Removes the rows that an interrupted deletion has left. */
  private CompletionStage<Void> endDeletion(
      String persistenceId, StreamOwnership previous, long epoch) {
    long deletedTo = previous.deletedTo();
    return deletedTo == 0
        ? completedFuture(null)
        : storage
            .firstUndeleted(persistenceId, deletedTo)
            .thenCompose(first ->
                first == 0 // No deleted row is left.
                    ? completedFuture(null)
                    : storage.deleteEvents(persistenceId, first - 1, deletedTo, epoch));
  }

  private CompletionStage<CachedStream> retry(CachedStream stream, Attempt attempt) {
    listener.claimRepeated(stream.persistenceId, attempt.number());
    if (attempt.number() == MAX_ATTEMPTS) {
      return CompletableFuture.failedFuture(
          new StorageException(
              "stream '%s' was taken by other writers %s times while this one claimed it; try again later"
                  .formatted(stream.persistenceId, MAX_ATTEMPTS),
              StorageException.Effect.NONE));
    }
    return storage
        .readOwnership(stream.persistenceId)
        .thenCompose(current -> contest(stream, current.orElseThrow(), attempt.next()));
  }
}

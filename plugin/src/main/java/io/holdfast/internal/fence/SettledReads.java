// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.internal.writerlog.LogSearch.Outcome;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Tells a reader without the stream's actor how far the stream's history is settled. No event up to
 * there will change or vanish. Thread-safe.
 *
 * <p>In each epoch, all batches except the last are settled, since a batch begins only after the
 * previous one was acknowledged. The last batch is in doubt until it is checked. The check reads,
 * in this order: the stream's row in {@code streams}; every row of the last batch; the owner's
 * revocations of the stream; the row in {@code streams} again. The order matters: the owner removes
 * a revocation when it sees a later epoch. So if a revocation was removed before it could be read,
 * the second read of {@code streams} shows that later epoch. If the stream's epoch is the same and
 * not revoked, any later claim will find the same tail as this check.
 *
 * <p>If the last batch is a part of a transaction, it is not history before the transaction is
 * committed. Every other batch of a transaction was decided: its writer waited for the decision
 * before it went on.
 *
 * <p>A last batch that has {@linkplain LostBatches lost data} is settled, because no claim clears
 * it. The read of its events reports the damage.
 *
 * <p>Read the events only after this check, and only up to the settled sequence number: what is
 * settled is readable at quorum.
 */
public final class SettledReads {
  private final FenceStorage<?> storage;
  private final LostBatches losses;
  private final LogSearch logs;

  public SettledReads(FenceStorage<?> storage) {
    this.storage = storage;
    this.losses = new LostBatches(storage);
    this.logs = new LogSearch(storage);
  }

  /** How far the stream is settled; nothing is settled in a stream that nobody has written to. */
  public CompletionStage<SettledStream> read(String persistenceId) {
    return read(persistenceId, false);
  }

  /**
   * The same for a reader that has taken its positions in the logs, and will read the logs from
   * there. The result is also complete if the last batch is in doubt, but has no entry that may be
   * valid. If that batch becomes history, it is logged after the reader's positions.
   */
  public CompletionStage<SettledStream> readBeforeLogs(String persistenceId) {
    return read(persistenceId, true);
  }

  private CompletionStage<SettledStream> read(String persistenceId, boolean continuesInLogs) {
    return storage
        .readOwnership(persistenceId)
        .thenCompose(
            row ->
                row.isEmpty()
                    ? completedFuture(SettledStream.NOTHING)
                    : readAfterHead(persistenceId, row.get())
                        .thenCompose(settled -> resolve(row.get(), settled, continuesInLogs)));
  }

  /**
   * Every claim keeps an acknowledged batch, so the log can answer for a claim that was cut off.
   * Otherwise another claim must decide.
   */
  private CompletionStage<SettledStream> resolve(
      StreamOwnership owner, SettledStream settled, boolean continuesInLogs) {
    StoredBatch batch = settled.inDoubt();
    if (batch == null || !owner.hasEpoch(batch.entry().epoch())) {
      return completedFuture(settled);
    }
    return outcome(batch, continuesInLogs)
        .thenApply(
            outcome -> {
              if (outcome == Outcome.ACKNOWLEDGED) {
                return settled(owner, batch.entry().lastSequenceNr(), true);
              }
              storage.reportUnsettled(batch.entry().persistenceId(), batch.entry().epoch());
              return continuesInLogs && outcome == Outcome.VOID
                  ? settled(owner, settled.sequenceNr(), true)
                  : settled;
            });
  }

  /**
   * A batch without an entry counts as void, unless its writer keeps no log.
   *
   * @param searchesAll whether to search to the log's end. A slow write has its entry far behind
   */
  private CompletionStage<Outcome> outcome(StoredBatch batch, boolean searchesAll) {
    if (batch.logPosition() == StoredBatch.UNLOGGED) {
      return completedFuture(Outcome.OPEN);
    }
    CompletionStage<Optional<LogSearch.Found>> entry =
        searchesAll
            ? logs.find(batch.writer(), batch.logPosition(), Long.MAX_VALUE, batch.entry()::isSame)
            : logs.find(batch);
    return entry
        .thenApply(found -> found.map(LogSearch.Found::outcome).orElse(Outcome.VOID))
        .thenCompose(
            found ->
                found != Outcome.VOID
                    ? completedFuture(found)
                    : logs.wasInDeletedRows(batch)
                        .thenApply(logged -> logged ? Outcome.ACKNOWLEDGED : Outcome.VOID));
  }

  private CompletionStage<SettledStream> readAfterHead(
      String persistenceId, StreamOwnership owner) {
    CompletionStage<Long> afterHead =
        owner.deletedTo() > owner.head()
            ? completedFuture(owner.epoch())
            : storage.epochAfter(persistenceId, owner.head());
    // Rows of other epochs after the head will be cleared.
    return afterHead.thenCompose(
        epoch ->
            epoch != 0 && !owner.hasEpoch(epoch)
                ? endAtHead(persistenceId, owner)
                : storage
                    .readTail(persistenceId, owner.head(), owner.deletedTo())
                    .thenCompose(
                        tail ->
                            epoch == 0
                                ? checkAfterGap(persistenceId, owner, tail)
                                : check(persistenceId, owner, tail)));
  }

  /**
   * If Cassandra has lost the row after the head, the stream must not seem to end there: the read
   * of its events finds the gap.
   */
  private CompletionStage<SettledStream> checkAfterGap(
      String persistenceId, StreamOwnership owner, Tail tail) {
    CompletionStage<Boolean> isLaterBatch =
        tail.batchFirstSequenceNr() > owner.head() + 1
            ? storage
                .epochAfter(persistenceId, tail.batchFirstSequenceNr() - 1)
                .thenApply(owner::hasEpoch)
            : completedFuture(false);
    return isLaterBatch.thenCompose(
        later ->
            later
                ? check(persistenceId, owner, tail)
                : unlessLost(
                    persistenceId, owner, tail, false, () -> endAtHead(persistenceId, owner)));
  }

  /** No event of this epoch was acknowledged, or all of them are deleted, perhaps just now. */
  private CompletionStage<SettledStream> endAtHead(String persistenceId, StreamOwnership owner) {
    return isSame(persistenceId, owner)
        .thenApply(same -> settled(owner, Math.max(owner.head(), owner.deletedTo()), same));
  }

  private CompletionStage<SettledStream> unlessLost(
      String persistenceId,
      StreamOwnership owner,
      Tail tail,
      boolean isWhole,
      Supplier<CompletionStage<SettledStream>> intact) {
    return losses
        .find(persistenceId, owner, tail, isWhole)
        .thenCompose(
            lost ->
                lost.isPresent()
                    ? completedFuture(settled(owner, lost.get().batch().lastSequenceNr(), true))
                    : intact.get());
  }

  private CompletionStage<SettledStream> check(
      String persistenceId, StreamOwnership owner, Tail tail) {
    return tail.sequenceNr() <= Math.max(owner.head(), owner.deletedTo())
        ? unlessLost(persistenceId, owner, tail, false, () -> endAtHead(persistenceId, owner))
        : storage
            .settleTail(persistenceId, tail, owner.deletedTo())
            .thenCompose(
                whole ->
                    unlessLost(
                        persistenceId,
                        owner,
                        tail,
                        whole.isPresent(),
                        () -> checkBatch(persistenceId, owner, tail, whole)));
  }

  private CompletionStage<SettledStream> checkBatch(
      String persistenceId, StreamOwnership owner, Tail tail, Optional<StoredBatch> whole) {
    long known = Math.max(owner.head(), owner.deletedTo());
    long beforeTail = Math.max(known, tail.batchFirstSequenceNr() - 1);
    return committed(whole)
        .thenCompose(
            batch ->
                batch.isPresent()
                    ? isStillOwned(persistenceId, owner, batch.get())
                        .thenApply(
                            owned ->
                                owned
                                    ? settled(owner, tail.sequenceNr(), true)
                                    : new SettledStream(
                                        owner.deletedTo(),
                                        beforeTail,
                                        false,
                                        owner.properties(),
                                        batch.get()))
                    : isSame(persistenceId, owner)
                        .thenApply(same -> settled(owner, beforeTail, same)));
  }

  /** The batch, unless it is a part of a transaction that is not committed. */
  private CompletionStage<Optional<StoredBatch>> committed(Optional<StoredBatch> batch) {
    UUID transaction = batch.isPresent() ? batch.get().transaction() : null;
    return transaction == null
        ? completedFuture(batch)
        : storage
            .readDecision(transaction)
            .thenApply(
                decision ->
                    decision.filter(Decision.COMMIT::equals).isPresent()
                        ? batch
                        : Optional.empty());
  }

  private static SettledStream settled(StreamOwnership row, long sequenceNr, boolean complete) {
    return new SettledStream(row.deletedTo(), sequenceNr, complete, row.properties(), null);
  }

  /**
   * Whether the batch's epoch is neither revoked nor over. Reads the revocations of the writer that
   * the batch names: of several births, only one can have written the batch.
   */
  private CompletionStage<Boolean> isStillOwned(
      String persistenceId, StreamOwnership owner, StoredBatch batch) {
    long epoch = batch.entry().epoch();
    return storage
        .readRevocations(batch.writer(), persistenceId)
        .thenCompose(
            revocations ->
                revocations.stream().anyMatch(r -> r.covers(persistenceId, epoch))
                    ? completedFuture(false)
                    : storage
                        .readOwnership(persistenceId)
                        .thenApply(
                            now ->
                                owner.hasEpoch(epoch)
                                    && now.filter(n -> n.hasEpoch(epoch)).isPresent()));
  }

  /**
   * Whether the stream's row is unchanged. If nobody has claimed the stream or deleted from it,
   * missing rows were never acknowledged. A check by a transaction changes nothing.
   */
  private CompletionStage<Boolean> isSame(String persistenceId, StreamOwnership owner) {
    return storage
        .readOwnership(persistenceId)
        .thenApply(now -> now.filter(owner::isUnchangedIn).isPresent());
  }
}

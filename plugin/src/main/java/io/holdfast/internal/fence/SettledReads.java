// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.fence.LastBatch.Evidence;
import io.holdfast.internal.fence.LastBatch.Verdict;
import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.internal.writerlog.LogSearch.Outcome;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Tells a reader without the stream's actor how far the stream's history is settled. No event up to
 * there will change or vanish. Thread-safe.
 *
 * <p>Suppose the owner took the stream at event 10, its <em>head</em>, and the last batch, the
 * <em>tail</em>, is 14–15. The stream is then settled up to:
 *
 * <ul>
 *   <li>10, if event 11 is a former owner's late write, which will be cleared;
 *   <li>13, if the tail is incomplete, or its transaction is not committed;
 *   <li>15, if {@link LastBatch} finds no claim, or the log shows the tail as acknowledged;
 *   <li>otherwise 13. The tail is then <em>in doubt</em>, because a claim may keep or clear it. The
 *       result is not complete: the caller must ask again.
 * </ul>
 *
 * <p>A last batch that has {@linkplain LostBatches lost data} is settled only if it is known to be
 * acknowledged. The read of its events then reports the damage. If the loss is only suspected, the
 * result ends before that batch, and is not complete.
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
    return read(persistenceId, /* continuesInLogs= */ false);
  }

  /**
   * The same for a reader that has taken its positions in the logs, and will read the logs from
   * there. The result is also complete if the last batch is in doubt, but has no entry that may be
   * valid. If that batch becomes history, it is logged after the reader's positions.
   */
  public CompletionStage<SettledStream> readBeforeLogs(String persistenceId) {
    return read(persistenceId, /* continuesInLogs= */ true);
  }

  private CompletionStage<SettledStream> read(String id, boolean continuesInLogs) {
    return storage
        .readOwnership(id)
        .thenCompose(row ->
            row.isEmpty()
                ? completedFuture(SettledStream.NOTHING)
                : readAfterHead(id, row.get())
                    .thenCompose(
                        settled -> resolveDoubtByLog(row.get(), settled, continuesInLogs)));
  }

  /**
   * Settles a tail in doubt if the log shows it as acknowledged, because every claim keeps such a
   * batch. Otherwise a claim must decide. The log is asked only about an epoch of the row's owners.
   */
  private CompletionStage<SettledStream> resolveDoubtByLog(
      StreamOwnership row, SettledStream settled, boolean continuesInLogs) {
    StoredBatch batch = settled.inDoubt();
    if (batch == null || !row.hasEpoch(batch.entry().epoch())) {
      return completedFuture(settled);
    }
    return readLogOutcome(batch, continuesInLogs)
        .thenApply(outcome -> {
          if (LastBatch.of(batch).verdictByOutcome(row, outcome) == Verdict.SETTLED) {
            return settled.resolvedAt(batch.entry().lastSequenceNr());
          }
          // Lets this node's journal claim the stream, in case the claimer has died.
          storage.reportUnsettled(batch.entry().persistenceId(), batch.entry().epoch());
          return continuesInLogs && outcome == Outcome.VOID
              ? settled.resolvedAt(settled.sequenceNr())
              : settled;
        });
  }

  /**
   * A batch without an entry counts as void, unless its writer keeps no log.
   *
   * @param searchesAll whether to search to the log's end. A slow write is logged many rows later
   */
  private CompletionStage<Outcome> readLogOutcome(StoredBatch batch, boolean searchesAll) {
    if (batch.logPosition() == StoredBatch.UNLOGGED) {
      return completedFuture(Outcome.OPEN); // It may have been acknowledged.
    }
    CompletionStage<Optional<LogSearch.Found>> entry =
        searchesAll
            ? logs.find(batch.writer(), batch.logPosition(), Long.MAX_VALUE, batch.entry()::isSame)
            : logs.find(batch); // only near the position that the batch names
    return entry
        .thenApply(found -> found.map(LogSearch.Found::outcome).orElse(Outcome.VOID))
        .thenCompose(outcome ->
            outcome != Outcome.VOID
                ? completedFuture(outcome)
                : logs.wasInDeletedRows(batch) // Retention may have deleted its entry.
                    .thenApply(logged -> logged ? Outcome.ACKNOWLEDGED : Outcome.VOID));
  }

  private CompletionStage<SettledStream> readAfterHead(String id, StreamOwnership row) {
    CompletionStage<Long> epochAfterHead =
        row.deletedTo() > row.head()
            ? completedFuture(row.epoch()) // The event after the head is deleted: skip its check.
            : storage.epochAfter(id, row.head());
    return epochAfterHead.thenCompose(epoch -> {
      boolean hasGap = epoch == 0; // No row directly follows the head.
      if (!hasGap && !row.hasEpoch(epoch)) {
        return endBeforeOtherEpoch(id, row, epoch);
      }
      return storage
          .readTail(id, row.head(), row.deletedTo())
          .thenCompose(tail -> hasGap ? checkAfterGap(id, row, tail) : checkTail(id, row, tail));
    });
  }

  /** A row of a former epoch will be cleared. One of a later epoch needs a change of the row. */
  private CompletionStage<SettledStream> endBeforeOtherEpoch(
      String id, StreamOwnership row, long epoch) {
    return endAtHead(id, row)
        .thenApply(settled -> {
          if (settled.complete() && epoch > row.epoch()) {
            throw LostBatches.unknownEpoch(id, row, epoch);
          }
          return settled;
        });
  }

  /**
   * No row directly follows the head. If the owner has a later batch, Cassandra has lost that row.
   * The stream must then not seem to end at the head, so that the read of its events finds the gap.
   */
  private CompletionStage<SettledStream> checkAfterGap(String id, StreamOwnership row, Tail tail) {
    CompletionStage<Boolean> isLaterBatch =
        tail.batchFirstSequenceNr() > row.head() + 1
            ? storage.epochAfter(id, tail.batchFirstSequenceNr() - 1).thenApply(row::hasEpoch)
            : completedFuture(false);
    return isLaterBatch.thenCompose(
        later -> later ? checkTail(id, row, tail) : endAtHeadUnlessLost(id, row, tail));
  }

  private CompletionStage<SettledStream> endAtHeadUnlessLost(
      String id, StreamOwnership row, Tail tail) {
    return unlessLost(id, row, tail, /* isWhole= */ false, () -> endAtHead(id, row));
  }

  /** No event of this epoch was acknowledged, or all of them are deleted, perhaps just now. */
  private CompletionStage<SettledStream> endAtHead(String id, StreamOwnership row) {
    return endAt(id, row, row.settledTo()); // the head, or the last deleted event
  }

  /** Lets {@code otherwise} find the end, unless an acknowledged last batch has lost data. */
  private CompletionStage<SettledStream> unlessLost(
      String id,
      StreamOwnership row,
      Tail tail,
      boolean isWhole,
      Supplier<CompletionStage<SettledStream>> otherwise) {
    return losses
        .find(id, row, tail, isWhole)
        .thenCompose(
            lost -> lost.isPresent() ? endAtLoss(row, lost.get(), otherwise) : otherwise.get());
  }

  private static CompletionStage<SettledStream> endAtLoss(
      StreamOwnership row,
      LostBatches.Lost lost,
      Supplier<CompletionStage<SettledStream>> endBefore) {
    return LastBatch.of(lost).verdictByOutcome(row, lost.outcome()) == Verdict.SETTLED
        ? completedFuture(upTo(row, lost.batch().lastSequenceNr(), /* complete= */ true))
        : endBefore.get().thenApply(settled -> settled.withSuspectedLoss(lost.batch()));
  }

  private CompletionStage<SettledStream> checkTail(String id, StreamOwnership row, Tail tail) {
    if (tail.sequenceNr() <= row.settledTo()) { // The owner has no batch that is not deleted.
      return endAtHeadUnlessLost(id, row, tail);
    }
    return storage
        .readWholeTail(id, tail, row.deletedTo())
        // A new owner's batch may have replaced the tail, even in the epoch of a bid that lost.
        .thenApply(found -> found.filter(one -> one.entry().lastSequenceNr() == tail.sequenceNr()))
        .thenCompose(whole ->
            unlessLost(id, row, tail, whole.isPresent(), () -> settle(id, row, tail, whole)));
  }

  /** Ends the stream before or after its tail. If the tail lacks rows, {@code whole} is empty. */
  private CompletionStage<SettledStream> settle(
      String id, StreamOwnership row, Tail tail, Optional<StoredBatch> whole) {
    long beforeTail = Math.max(row.settledTo(), tail.batchFirstSequenceNr() - 1);
    if (whole.isEmpty()) {
      return endAt(id, row, beforeTail);
    }
    LastBatch batch = LastBatch.of(whole.get());
    return LastBatch.readEvidence(storage, whole.get())
        .thenCompose(evidence -> judge(batch, row, evidence))
        .thenCompose(verdict ->
            switch (verdict) {
              case SETTLED -> completedFuture(upTo(row, tail.sequenceNr(), /* complete= */ true));
              case UNCOMMITTED -> endAt(id, row, beforeTail);
              case IN_DOUBT -> completedFuture(inDoubt(row, beforeTail, whole.get()));
            });
  }

  /** A batch is settled only if a second read of the stream's row still shows its epoch. */
  private CompletionStage<Verdict> judge(
      LastBatch batch, StreamOwnership before, Evidence evidence) {
    Verdict ifUnchanged = batch.verdictIfUnchanged(before, evidence);
    return ifUnchanged == Verdict.SETTLED
        ? storage
            .readOwnership(batch.persistenceId())
            .thenApply(after -> batch.verdict(before, evidence, after))
        : completedFuture(ifUnchanged);
  }

  private static SettledStream inDoubt(StreamOwnership row, long to, StoredBatch tail) {
    return SettledStream.of(row, to, /* complete= */ false, tail);
  }

  private static SettledStream upTo(StreamOwnership row, long sequenceNr, boolean complete) {
    return SettledStream.of(row, sequenceNr, complete, /* inDoubt= */ null);
  }

  /**
   * Ends the stream before rows that are missing or uncommitted. These were never acknowledged,
   * unless somebody has claimed the stream or deleted from it meanwhile. So the result is complete
   * only if the stream's row is unchanged.
   */
  private CompletionStage<SettledStream> endAt(String id, StreamOwnership row, long sequenceNr) {
    return storage
        .readOwnership(id)
        .thenApply(now -> upTo(row, sequenceNr, now.filter(row::isUnchangedIn).isPresent()));
  }
}

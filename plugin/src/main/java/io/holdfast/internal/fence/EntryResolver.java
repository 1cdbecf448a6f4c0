// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Finds out whether the feed should deliver a batch whose writer logged it, but stopped before it
 * logged the outcome. It compares the log entry with the stream's {@linkplain SettledReads final
 * history}. Thread-safe.
 *
 * <p>An entry may be stored before its event, so a missing event proves nothing by itself:
 *
 * <ol>
 *   <li>Writer A's log lists event 5, but the stream ends at 4. A may only be slow.
 *   <li>This class revokes A's ownership of the stream (its epoch). A checks for revocations after
 *       it has stored an event, so it cannot acknowledge an event that arrives from now on.
 *   <li>It reads the stream again. If event 5 is still missing, the entry is void, and readers skip
 *       it.
 * </ol>
 *
 * <p>If another node has already revoked A, step 2 is skipped. This class sees only the per-stream
 * copy of that revocation, so it relies on {@link FenceStorage#revoke} to notify A first.
 */
public final class EntryResolver {
  /** Whether readers deliver an entry's batch, skip it, or must ask again. */
  public enum Verdict {
    /** Deliver: the batch is in its stream for good. */
    VALID,
    /** Skip: the batch was not acknowledged through this entry, and never will be. */
    VOID,
    /** Ask again: the stream is being taken over, and the batch may have been acknowledged. */
    IN_DOUBT,
    /** Ask again: the batch is not stored, and so not acknowledged, but may still arrive. */
    MISSING,
    /** Like {@link #MISSING}, and storage has refused the revocation that would rule it out. */
    UNREVOKED;

    public boolean isFinal() {
      return this == VALID || this == VOID;
    }
  }

  private final FenceStorage<?> storage;
  private final SettledReads reads;
  private final boolean revokes;

  /** With {@code revokes}, it revokes the epoch of a missing batch instead of waiting for it. */
  public EntryResolver(FenceStorage<?> storage, boolean revokes) {
    this.revokes = revokes;
    this.storage = storage;
    this.reads = new SettledReads(storage);
  }

  /**
   * Decides an entry. That of a durable state is always valid, because its reader checks the write
   * itself. Fails as damaged data while the batch is suspected to be lost.
   */
  public CompletionStage<Verdict> decide(UUID writer, LogEntry entry) {
    if (entry.isState()) {
      return completedFuture(Verdict.VALID);
    }
    return readVerdict(entry)
        .thenCompose(first ->
            first == Verdict.MISSING ? decideMissing(writer, entry) : completedFuture(first));
  }

  private CompletionStage<Verdict> readVerdict(LogEntry entry) {
    return reads
        .read(entry.persistenceId())
        .thenCompose(settled -> {
          if (settled.sequenceNr() >= entry.lastSequenceNr()) {
            return isInHistory(entry).thenApply(stands -> stands ? Verdict.VALID : Verdict.VOID);
          }
          // During a claim, the last batch is in doubt. It may be the entry's batch.
          StoredBatch last = settled.requireNoSuspectedLoss().inDoubt();
          boolean endsBefore =
              settled.complete() // no batch is in doubt
                  || (last != null && last.entry().lastSequenceNr() < entry.firstSequenceNr());
          return completedFuture(endsBefore ? Verdict.MISSING : Verdict.IN_DOUBT);
        });
  }

  /** Revokes the writer if allowed, and then reads again: a batch that is still missing is void. */
  private CompletionStage<Verdict> decideMissing(UUID writer, LogEntry entry) {
    return hasEnded(writer, entry.persistenceId(), entry.epoch())
        .thenCompose(ended -> ended || !revokes ? completedFuture(ended) : tryRevoke(writer, entry))
        .thenCompose(hasEndedNow ->
            hasEndedNow
                ? readVerdict(entry)
                    .thenApply(again -> again == Verdict.MISSING ? Verdict.VOID : again)
                : completedFuture(revokes ? Verdict.UNREVOKED : Verdict.MISSING));
  }

  private CompletionStage<Boolean> tryRevoke(UUID writer, LogEntry entry) {
    return storage
        .revoke(writer, Map.of(entry.persistenceId(), entry.epoch()))
        .handle((revoked, failure) -> failure == null);
  }

  /**
   * Whether the writer has lost the stream: by a takeover, a revocation, or the closing of its log.
   */
  CompletionStage<Boolean> hasEnded(UUID writer, String id, long epoch) {
    return storage
        .readOwnership(id)
        .thenApply(row -> row.isEmpty() || !row.get().hasEpoch(epoch))
        .thenCompose(taken -> taken ? completedFuture(true) : isRevokedOrClosed(writer, id, epoch));
  }

  private CompletionStage<Boolean> isRevokedOrClosed(UUID writer, String id, long epoch) {
    return storage
        .readRevocations(writer, id)
        .thenCombine(
            storage.readLogLimit(writer), // Only a closing limits a log.
            (inbox, limit) ->
                limit < Long.MAX_VALUE || inbox.stream().anyMatch(one -> one.covers(id, epoch)));
  }

  /**
   * Whether the settled events at the entry's place are its batch. Also true if rows are missing
   * that no deletion explains: the reader must meet that damage, and not skip it.
   */
  private CompletionStage<Boolean> isInHistory(LogEntry entry) {
    return storage
        .readBatch(entry.persistenceId(), entry.lastSequenceNr())
        .thenCompose(batch ->
            batch.isPresent()
                ? completedFuture(batch.get().entry().isSame(entry))
                : shouldHaveRows(entry));
  }

  private CompletionStage<Boolean> shouldHaveRows(LogEntry entry) {
    return storage
        .readOwnership(entry.persistenceId())
        .thenApply(found -> found.filter(row -> row.hasEpoch(entry.epoch())))
        .thenApply(row -> row.isPresent() && row.get().deletedTo() < entry.lastSequenceNr());
  }
}

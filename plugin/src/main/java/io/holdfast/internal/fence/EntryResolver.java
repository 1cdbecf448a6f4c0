// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Tells the feed whether to deliver a log entry whose writer stopped before it logged the outcome.
 * It goes by how far the entry's stream {@linkplain SettledReads is settled}. Thread-safe.
 *
 * <p>An entry may be stored before its event, so a missing event proves nothing by itself:
 *
 * <ol>
 *   <li>A's log names event 5, but the stream ends at 4. A may only be slow.
 *   <li>This class revokes A's epoch. A reads its revocations after it has stored an event, so it
 *       cannot acknowledge an event that arrives from now on.
 *   <li>It reads the stream again. Only if event 5 is still missing is the entry void.
 * </ol>
 *
 * <p>Another node's revocation saves step 2. This class sees only its copy, so it relies on {@link
 * FenceStorage#revoke} to write to A's inbox first.
 */
public final class EntryResolver {
  /** Whether readers deliver an entry's batch, skip it, or must ask again. */
  public enum Verdict {
    /** It is settled in its stream. */
    VALID,
    /** It is not acknowledged by this entry, and never will be. */
    VOID,
    /** Its stream is being claimed. It may have been acknowledged. */
    IN_DOUBT,
    /** It is not stored, and so not acknowledged, but may still come. */
    MISSING,
    /** It is missing, and storage has refused to revoke its epoch. */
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
   * A durable state's entry is always valid: its reader checks whether the write was made. Fails
   * with damage while a suspected loss keeps the entry's place unsettled.
   */
  public CompletionStage<Verdict> decide(UUID writer, LogEntry entry) {
    if (entry.isState()) {
      return completedFuture(Verdict.VALID);
    }
    return readVerdict(entry)
        .thenCompose(
            first ->
                first == Verdict.MISSING ? decideMissing(writer, entry) : completedFuture(first));
  }

  private CompletionStage<Verdict> readVerdict(LogEntry entry) {
    return reads
        .read(entry.persistenceId())
        .thenCompose(
            settled -> {
              if (settled.sequenceNr() >= entry.lastSequenceNr()) {
                return isInHistory(entry)
                    .thenApply(stands -> stands ? Verdict.VALID : Verdict.VOID);
              }
              // During a claim, the last batch is in doubt. It may be the entry's batch.
              StoredBatch last = settled.requireNoSuspectedLoss().inDoubt();
              boolean endsBefore =
                  settled.complete() // no batch is in doubt
                      || (last != null && last.entry().lastSequenceNr() < entry.firstSequenceNr());
              return completedFuture(endsBefore ? Verdict.MISSING : Verdict.IN_DOUBT);
            });
  }

  /** Ends the epoch if it may, and then reads again: a batch that is still missing is void. */
  private CompletionStage<Verdict> decideMissing(UUID writer, LogEntry entry) {
    return hasEnded(writer, entry.persistenceId(), entry.epoch())
        .thenCompose(ended -> ended || !revokes ? completedFuture(ended) : tryRevoke(writer, entry))
        .thenCompose(
            hasEndedNow ->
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

  /** Whether a claim, a revocation or a {@link LogClosing} has ended the epoch. */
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
        .thenCompose(
            batch ->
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogSearch.Outcome;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Tells a reader whether the last batch of a stream is <em>settled</em>, so that it may be
 * delivered: no takeover of the stream can delete it any more.
 *
 * <p><b>The problem.</b> A stream's owner begins a batch only after the previous one was
 * acknowledged, so all batches but the last are settled. The last one may have arrived after a new
 * owner read the stream's end. The new owner is about to delete it, so a reader must not deliver
 * it.
 *
 * <p><b>The idea.</b> A new owner first stores a revocation of the old owner's epoch (its period of
 * ownership), and then reads the stream's end. So a reader reads in the opposite order:
 *
 * <ol>
 *   <li>the stream's row, which names the owner and its epoch;
 *   <li>every row of the last batch, so that read repair brings it to a quorum;
 *   <li>the revocations ({@link Evidence}). If the batch's epoch is not revoked, any new owner will
 *       read the stream's end after step 2, and keep the batch;
 *   <li>the stream's row again. A revocation is removed after the takeover, so if step 3 came too
 *       late, this read shows the new epoch.
 * </ol>
 *
 * <p>Both reads of the row must name the batch's writer as well as its epoch, because two writers
 * may choose the same epoch.
 *
 * <p>For a batch in a transaction, step 3 reads the decision instead. A transaction commits only
 * after each participant has confirmed its ownership, so every new owner finds the batch.
 *
 * <p>If these steps prove nothing, or the batch is incomplete, only {@linkplain #verdictByOutcome
 * its recorded outcome} can settle it.
 *
 * <p><b>An example.</b> B revokes A, and finds that the stream ends at event 4. Then A's event 5
 * arrives. A reader that finds event 5 also finds the revocation or B's epoch, and delivers only
 * the events up to 4.
 *
 * <p>Three classes make these reads: {@link SettledReads} for one stream, {@link ScannedStreams}
 * for many at a time, and {@link ColdStreams} for a writer that does not own the stream.
 *
 * @param writer the writer that stored the batch
 */
record LastBatch(String persistenceId, UUID writer, long epoch, @Nullable UUID transaction) {
  enum Verdict {
    SETTLED,
    /** The batch belongs to a transaction that is aborted or undecided. */
    UNCOMMITTED,
    /** A takeover has begun or ended, which may keep the batch or delete it. */
    IN_DOUBT
  }

  /** The answers of step 3. They may cover other streams, too. */
  record Evidence(Set<UUID> committed, List<Revocation> revocations) {
    static final Evidence NONE = new Evidence(Set.of(), List.of());
  }

  static LastBatch of(StoredBatch whole) {
    LogEntry entry = whole.entry();
    return new LastBatch(entry.persistenceId(), whole.writer(), entry.epoch(), whole.transaction());
  }

  static LastBatch of(LostBatches.Lost lost) {
    LogEntry entry = lost.batch();
    return new LastBatch(
        entry.persistenceId(), lost.writer(), entry.epoch(), /* transaction= */ null);
  }

  /** Judges the answers of steps 1, 3 and 4. */
  Verdict verdict(StreamOwnership before, Evidence evidence, Optional<StreamOwnership> after) {
    if (transaction != null && !evidence.committed().contains(transaction)) {
      return Verdict.UNCOMMITTED;
    }
    boolean isRevoked =
        transaction == null
            && evidence.revocations().stream().anyMatch(one -> one.covers(persistenceId, epoch));
    boolean epochLasts = isOfOwner(before) && after.filter(this::isOfOwner).isPresent();
    return epochLasts && !isRevoked ? Verdict.SETTLED : Verdict.IN_DOUBT;
  }

  /**
   * Judges by the outcome that the writer log or a transaction's decision records. No takeover
   * deletes an acknowledged batch. A log entry without an outcome proves nothing.
   */
  Verdict verdictByOutcome(StreamOwnership before, Outcome outcome) {
    return outcome == Outcome.ACKNOWLEDGED && isOfOwner(before)
        ? Verdict.SETTLED
        : Verdict.IN_DOUBT;
  }

  private boolean isOfOwner(StreamOwnership row) {
    return row.owners().contains(new Owner(writer, epoch));
  }

  /** The verdict if step 4 finds the row unchanged. A reader skips that step if it cannot help. */
  Verdict verdictIfUnchanged(StreamOwnership before, Evidence evidence) {
    return verdict(before, evidence, Optional.of(before));
  }

  /**
   * Takes step 3 for one batch. {@link PartDecisions} also finds a commit that a restore has lost.
   */
  static CompletionStage<Evidence> readEvidence(FenceStorage<?> storage, StoredBatch whole) {
    UUID transaction = whole.transaction();
    return transaction == null
        ? of(whole).readDirectEvidence(storage, /* isSealed= */ false)
        : new PartDecisions(storage)
            .isCommitted(whole)
            .thenApply(committed ->
                committed ? new Evidence(Set.of(transaction), List.of()) : Evidence.NONE);
  }

  /**
   * Takes step 3 with at most one request, for a caller that otherwise claims the stream. Only a
   * stored commit counts here: if a restore has lost it, that claim must store it again for the
   * other participants.
   *
   * @param isSealed whether the owner was known to have shut down gracefully before the batch was
   *     read. The batch is then acknowledged, and revocations do not matter
   */
  CompletionStage<Evidence> readDirectEvidence(FenceStorage<?> storage, boolean isSealed) {
    if (transaction != null) {
      Evidence committed = new Evidence(Set.of(transaction), List.of());
      return storage
          .readDecision(transaction)
          .thenApply(
              found -> found.equals(Optional.of(Decision.COMMIT)) ? committed : Evidence.NONE);
    }
    return isSealed
        ? completedFuture(Evidence.NONE)
        : storage
            .readRevocations(writer, persistenceId)
            .thenApply(found -> new Evidence(Set.of(), found));
  }
}

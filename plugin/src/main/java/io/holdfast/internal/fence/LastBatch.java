// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.errors.Invariant;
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
 * The one rule that tells a reader whether the last batch of a stream is <em>settled</em>: no claim
 * can remove it any more. It keeps {@link Invariant#TRUE_ANSWERS}.
 *
 * <p><b>The problem.</b> An owner begins a batch only after the previous one was acknowledged, so
 * all batches but the last are settled. The last one may have arrived after a claimer read the
 * tail. That claimer is about to clear it, so a reader must not deliver it.
 *
 * <p><b>The idea.</b> A claimer revokes the owner before it reads the tail. So a reader reads in
 * the opposite order:
 *
 * <ol>
 *   <li>the stream's row;
 *   <li>every row of the last batch, which makes the batch readable at quorum;
 *   <li>the {@link Evidence}. If the batch's epoch is not revoked, each claimer will read the tail
 *       after step 2, and keep the batch;
 *   <li>the stream's row again. A revocation may be gone once the stream has a later epoch, so if
 *       step 3 came too late, this read shows that epoch.
 * </ol>
 *
 * <p>Both rows must name the batch's writer together with its epoch, because a claim may draw the
 * epoch of a bid that has lost.
 *
 * <p>For a part of a transaction, the evidence is the decision instead. A transaction is committed
 * only after all its parts have passed the fence, so every claim finds them.
 *
 * <p>If these steps leave a doubt, or the batch lacks data, only {@linkplain #verdictByOutcome its
 * recorded outcome} can settle it.
 *
 * <p><b>An example.</b> B revokes A, and finds event 4 as the tail. Then A's event 5 arrives. A
 * reader that finds event 5 also finds the revocation, or B's epoch. It delivers the events up to
 * 4.
 *
 * <p>Three classes make these reads: {@link SettledReads} for one stream, {@link ScannedStreams}
 * for many at a time, and {@link ColdStreams} for a writer that does not own the stream.
 *
 * @param writer the one that the batch names. If several have bid for the stream, the row does not
 *     tell which of them has won
 */
record LastBatch(String persistenceId, UUID writer, long epoch, @Nullable UUID transaction) {
  enum Verdict {
    SETTLED,
    /**
     * The batch is a part of a transaction that is aborted or undecided. It is not acknowledged.
     */
    UNCOMMITTED,
    /** A claim has begun or ended, which may keep the batch or clear it. */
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
   * Judges by the outcome in the log, or by a transaction's decision. No claim clears a batch that
   * was acknowledged. An open entry proves nothing: its batch may have come too late for a claim.
   */
  Verdict verdictByOutcome(StreamOwnership before, Outcome outcome) {
    return outcome == Outcome.ACKNOWLEDGED && isOfOwner(before)
        ? Verdict.SETTLED
        : Verdict.IN_DOUBT;
  }

  private boolean isOfOwner(StreamOwnership row) {
    return row.owners().contains(new Owner(writer, epoch));
  }

  /** The best verdict that step 4 can lead to. A reader saves that step if it cannot help. */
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
            .thenApply(
                committed ->
                    committed ? new Evidence(Set.of(transaction), List.of()) : Evidence.NONE);
  }

  /**
   * Takes step 3 with at most one request, for a caller that otherwise makes a full claim. Only a
   * stored commit counts, because that claim must store a lost one again for the other streams.
   *
   * @param isSealed whether the owner's seal was read before the batch. Then the batch is
   *     acknowledged, and no revocation matters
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

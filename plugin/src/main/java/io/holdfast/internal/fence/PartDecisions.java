// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Tells claims and readers whether a last batch that is a part of a transaction is committed. A
 * restore may have lost the decision, so the part's writer is a second witness:
 *
 * <ul>
 *   <li>It logs a part only after the commit.
 *   <li>A part without a commit leaves the stream in doubt until the next epoch. So a seal that
 *       covers the stream proves the commit, if the stream still has the part's epoch afterwards.
 *   <li>It lets the part's log position expire only after a decision was stored, or after it has
 *       recorded the part as unlogged. That does not tell which decision, so the stream is damaged.
 * </ul>
 *
 * <p>A proven commit also holds against a stored abort, because the claim of another stream may
 * have had no such proof. A seal counts even for a writer that does not {@linkplain
 * WriterSettings#trustsSeals trust seals} to save it a full claim, which would otherwise clear
 * events that readers have delivered. Thread-safe.
 */
public final class PartDecisions {
  /** The result for one part. */
  public enum Answer {
    COMMITTED,
    /** Aborted, or undecided as far as this stream shows. */
    UNCOMMITTED,
    /** The transaction was decided, but nothing tells how. Claims and reads fail. */
    LOST;

    private static Answer of(boolean isCommitted) {
      return isCommitted ? COMMITTED : UNCOMMITTED;
    }
  }

  private static final Optional<Decision> COMMITTED = Optional.of(Decision.COMMIT);

  private final TailReads storage;
  private final LogSearch logs;

  public PartDecisions(TailReads storage) {
    this.storage = storage;
    this.logs = new LogSearch(storage);
  }

  /** Aborts an undecided transaction, and stores a lost commit again. Returns the decision. */
  public static CompletionStage<Decision> decide(
      FenceStorage<?> storage, UUID transaction, StoredBatch part) {
    return storage
        .readDecision(transaction)
        .thenCompose(stored ->
            new PartDecisions(storage)
                .find(transaction, part, stored)
                .thenApply(answer -> isCommit(answer, transaction, part))
                .thenCompose(committed -> complete(storage, transaction, stored, committed)));
  }

  private static CompletionStage<Decision> complete(
      FenceStorage<?> storage, UUID transaction, Optional<Decision> stored, boolean isCommitted) {
    Decision wanted = isCommitted ? Decision.COMMIT : Decision.ABORT;
    return stored.isPresent()
        ? completedFuture(wanted)
        : storage.decide(transaction, wanted).thenApply(first -> isCommitted ? wanted : first);
  }

  /** True for a batch without a transaction. Fails with damage if the decision is lost. */
  public CompletionStage<Boolean> isCommitted(StoredBatch batch) {
    UUID transaction = batch.transaction();
    return transaction == null
        ? completedFuture(true)
        : find(batch).thenApply(answer -> isCommit(answer, transaction, batch));
  }

  private static boolean isCommit(Answer answer, UUID transaction, StoredBatch part) {
    if (answer == Answer.LOST) {
      throw lost(transaction, part);
    }
    return answer == Answer.COMMITTED;
  }

  /** Changes nothing. A batch without a transaction counts as committed. */
  public CompletionStage<Answer> find(StoredBatch batch) {
    UUID transaction = batch.transaction();
    return transaction == null
        ? completedFuture(Answer.COMMITTED)
        : storage.readDecision(transaction).thenCompose(stored -> find(transaction, batch, stored));
  }

  private CompletionStage<Answer> find(
      UUID transaction, StoredBatch part, Optional<Decision> stored) {
    if (stored.equals(COMMITTED)) {
      return completedFuture(Answer.COMMITTED);
    }
    return logs.find(part)
        .thenApply(entry ->
            entry.filter(one -> stored.isEmpty() || one.outcome() != LogSearch.Outcome.VOID))
        .thenCompose(entry -> entry.isPresent() ? completedFuture(true) : isSealed(part))
        .thenCompose(proven ->
            proven || stored.isPresent()
                ? completedFuture(Answer.of(proven))
                : readAgainIfExpired(transaction, part));
  }

  private CompletionStage<Boolean> isSealed(StoredBatch part) {
    String id = part.entry().persistenceId();
    Owner author = new Owner(part.writer(), part.entry().epoch());
    return storage
        .readSeal(part.writer())
        .thenCompose(seal ->
            seal.isPresent() && seal.get().covers(id)
                ? storage
                    .readOwnership(id)
                    .thenApply(row -> row.isPresent() && row.get().owners().contains(author))
                : completedFuture(false));
  }

  /** The transaction may have been decided since the first read. */
  private CompletionStage<Answer> readAgainIfExpired(UUID transaction, StoredBatch part) {
    return logs.wasInDeletedRows(part)
        .thenCompose(expired ->
            expired
                ? storage
                    .readDecision(transaction)
                    .thenApply(
                        now -> now.isEmpty() ? Answer.LOST : Answer.of(now.equals(COMMITTED)))
                : completedFuture(Answer.UNCOMMITTED));
  }

  private static DamageException lost(UUID transaction, StoredBatch part) {
    String id = part.entry().persistenceId();
    return new DamageException(
        id,
        ("the table transactions has lost the decision about the last batch of '%s', events %s to %s. Nothing was cleared."
                + " Load the table from the backup. If it is lost for good, keep the transaction's events (true) or give them up (false)"
                + " with: INSERT INTO transactions (transaction_id, committed) VALUES (%s, true) IF NOT EXISTS")
            .formatted(
                id, part.entry().firstSequenceNr(), part.entry().lastSequenceNr(), transaction));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.DamageException;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.internal.writerlog.LogSearch.Found;
import io.holdfast.internal.writerlog.LogSearch.Outcome;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tells claims and readers why a stream's last batch is incomplete. Suppose a read finds only event
 * 6 of the batch 4–6. If the write never reached a quorum, a claim may clear the batch. If
 * Cassandra has lost rows, that would destroy acknowledged events. Three reads tell which:
 *
 * <ol>
 *   <li>The log, or the transaction's decision. A batch is logged or committed only after it was
 *       stored whole. Only a single row, which cannot be stored in part, may be logged earlier.
 *   <li>The batch again, because it may have been in flight before.
 *   <li>The stream's row again, which records each claim and deletion before rows vanish.
 * </ol>
 *
 * <p>{@link #ifOnceWhole} judges the first read, and {@link #isLost} makes the others. A row's
 * <em>header</em> names its batch, writer and log position. Changes nothing. Thread-safe.
 */
public final class LostBatches {
  /**
   * A batch that may have been acknowledged, and is no longer whole.
   *
   * @param logged its entry; empty if the writer's log has none, or has expired
   */
  public record Lost(LogEntry batch, UUID writer, Optional<Found> logged) {}

  private final TailReads storage;
  private final LogSearch logs;

  public LostBatches(TailReads storage) {
    this.storage = storage;
    this.logs = new LogSearch(storage);
  }

  /** The stream's last batch if it has lost data; otherwise empty. */
  public CompletionStage<Optional<Lost>> find(String persistenceId, StreamOwnership row) {
    return storage
        .readTail(persistenceId, row.head(), row.deletedTo())
        .thenCompose(tail -> find(persistenceId, row, tail, /* isWhole= */ false));
  }

  /** Looks at a tail that was read after the stream's row: its batch, then any rows after it. */
  CompletionStage<Optional<Lost>> find(
      String persistenceId, StreamOwnership row, Tail tail, boolean isWhole) {
    long settledTo = row.settledTo();
    boolean isWholeOrSettled = isWhole || tail.sequenceNr() <= settledTo;
    CompletionStage<Optional<Lost>> lost =
        isWholeOrSettled ? none() : findByHeaders(persistenceId, row, tail);
    if (tail.hasHeaderlessRows()) {
      // Incomplete rows follow the tail, and name no writer. Search each possible owner's log.
      long first = Math.max(settledTo, tail.sequenceNr()) + 1;
      long last = tail.headerlessTo();
      for (Owner owner : row.owners()) {
        // The entry that this owner would have logged for them, without types and tags.
        var guess = new LogEntry(persistenceId, first, last, owner.epoch(), Set.of(), Set.of());
        lost = orElse(lost, () -> findHeaderless(row, owner, guess));
      }
    }
    return lost;
  }

  private static CompletionStage<Optional<Lost>> orElse(
      CompletionStage<Optional<Lost>> search, Supplier<CompletionStage<Optional<Lost>>> next) {
    return search.thenCompose(found -> found.isPresent() ? completedFuture(found) : next.get());
  }

  /** Checks the batch that the headers describe. One of a former epoch is not in the stream. */
  private CompletionStage<Optional<Lost>> findByHeaders(String id, StreamOwnership row, Tail tail) {
    return storage
        .readRemains(id, tail)
        .thenCompose(
            batch ->
                batch.isPresent() && row.hasEpoch(batch.get().entry().epoch())
                    ? logs.find(batch.get()).thenCompose(found -> ifOnceWhole(batch.get(), found))
                    : none())
        .thenCompose(onceWhole -> ifStillIncomplete(row, onceWhole));
  }

  private CompletionStage<Optional<Lost>> ifOnceWhole(StoredBatch batch, Optional<Found> found) {
    UUID transaction = batch.transaction();
    CompletionStage<Boolean> wasWhole;
    if (transaction != null) {
      wasWhole =
          storage
              .readDecision(transaction)
              .thenApply(decision -> decision.equals(Optional.of(Decision.COMMIT)));
    } else if (found.isPresent()) {
      wasWhole = completedFuture(found.get().outcome() != Outcome.VOID);
    } else {
      wasWhole = logs.wasInDeletedRows(batch); // acknowledged in a part of the log that has expired
    }
    LogEntry entry = found.map(Found::entry).orElse(batch.entry());
    return wasWhole.thenApply(
        whole -> whole ? Optional.of(new Lost(entry, batch.writer(), found)) : Optional.empty());
  }

  /** Searches the owner's log from the position of its previous batch, or else from the start. */
  private CompletionStage<Optional<Lost>> findHeaderless(
      StreamOwnership row, Owner owner, LogEntry guess) {
    UUID writer = owner.writer();
    return storage
        .readBatch(guess.persistenceId(), guess.firstSequenceNr() - 1)
        .thenApply(previous -> previous.filter(batch -> batch.writer().equals(writer)))
        .thenApply(previous -> previous.map(StoredBatch::logPosition).orElse(LogRow.FIRST_POSITION))
        .thenCompose(
            from -> {
              StoredBatch batch = new StoredBatch(guess, writer, from, /* transaction= */ null);
              return searchToEnd(writer, from, guess).thenCompose(at -> ifOnceWhole(batch, at));
            })
        .thenCompose(onceWhole -> ifStillIncomplete(row, onceWhole));
  }

  private CompletionStage<Optional<Found>> searchToEnd(UUID writer, long from, LogEntry guess) {
    Predicate<LogEntry> fits =
        entry ->
            entry.epoch() == guess.epoch()
                && entry.lastSequenceNr() >= guess.firstSequenceNr()
                && entry.persistenceId().equals(guess.persistenceId());
    return storage
        .readLogBegin(writer)
        .thenCompose(
            begin -> logs.find(writer, Math.max(from, begin.position()), Long.MAX_VALUE, fits));
  }

  private CompletionStage<Optional<Lost>> ifStillIncomplete(
      StreamOwnership row, Optional<Lost> suspect) {
    return suspect.isEmpty()
        ? none()
        : isLost(row, suspect.get().batch()).thenApply(lost -> lost ? suspect : Optional.empty());
  }

  /** Whether a batch that was stored whole lacks data now, and no claim or deletion explains it. */
  CompletionStage<Boolean> isLost(StreamOwnership row, LogEntry batch) {
    String persistenceId = batch.persistenceId();
    Predicate<StreamOwnership> isUnchanged =
        now -> now.hasEpoch(batch.epoch()) && now.deletedTo() == row.deletedTo();
    Tail tail = new Tail(batch.firstSequenceNr(), batch.lastSequenceNr());
    return storage
        .readWholeTail(persistenceId, tail, row.deletedTo())
        .thenCompose(
            whole ->
                whole.isPresent()
                    ? completedFuture(false)
                    : storage
                        .readOwnership(persistenceId)
                        .thenApply(now -> now.filter(isUnchanged).isPresent()));
  }

  /** The failure of a claim that would clear the batch. */
  static DamageException refusal(LogEntry batch) {
    return new DamageException(
        batch.persistenceId(),
        ("the last batch of '%s', events %s to %s, was stored whole and now lacks rows or columns. Nothing was cleared."
                + " Run 'nodetool repair --full' on every node, or restore the rows from a backup. If they are lost for good,"
                + " run 'holdfast repair --stopped --give-up-events ID' (docs/recovery.md, Damaged streams)")
            .formatted(batch.persistenceId(), batch.firstSequenceNr(), batch.lastSequenceNr()));
  }

  private static CompletionStage<Optional<Lost>> none() {
    return completedFuture(Optional.empty());
  }
}

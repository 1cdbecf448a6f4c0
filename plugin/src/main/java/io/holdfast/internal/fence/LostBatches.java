// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.internal.writerlog.LogSearch.Found;
import io.holdfast.internal.writerlog.LogSearch.Outcome;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Tells claims and readers why a stream's last batch is incomplete. Suppose a read finds only event
 * 6 of the batch 4–6. If the write never reached a quorum, a claim may clear the batch. If
 * Cassandra has lost rows, that would destroy acknowledged events. Three reads tell which:
 *
 * <ol>
 *   <li>The log, or the transaction's decision. A batch is logged or committed only after it was
 *       stored whole. Only a single row may be logged earlier.
 *   <li>The batch again, because it may have been in flight before.
 *   <li>The stream's row again, which records each claim and deletion before rows vanish.
 * </ol>
 *
 * <p>If the log does not show the batch's outcome, the loss is only suspected. The batch may be
 * acknowledged. But it may also be a write in flight, of which another program's read has spread
 * half a row. A claim that meets it fails, while one that has read the tail earlier clears it.
 *
 * <p>{@link #judge} weighs the first read, and calls {@link #isLost} for the others. A row's header
 * names its batch, writer and log position. Changes nothing. Thread-safe.
 */
public final class LostBatches {
  /**
   * A batch that may have been acknowledged, and is no longer whole.
   *
   * @param logged its entry; empty if the writer's log has none, or has expired
   * @param outcome {@code ACKNOWLEDGED}, also for a committed part; {@code OPEN} for a suspected
   *     loss
   */
  public record Lost(LogEntry batch, UUID writer, Optional<Found> logged, Outcome outcome) {}

  /** Rows without a header as one owner's batch, and the traces that this batch has left. */
  private record Guess(StoredBatch batch, Optional<Found> logged, boolean isUnlogged) {}

  private final TailReads storage;
  private final LogSearch logs;

  public LostBatches(TailReads storage) {
    this.storage = storage;
    this.logs = new LogSearch(storage);
  }

  /**
   * The lost batch in a tail that was read after the stream's row, or in the rows after it.
   *
   * @param isWhole whether the caller has found all rows of the tail's batch
   */
  public CompletionStage<Optional<Lost>> find(
      String id, StreamOwnership row, Tail tail, boolean isWhole) {
    boolean isWholeOrSettled = isWhole || tail.sequenceNr() <= row.settledTo();
    var inTail = isWholeOrSettled ? none() : findByHeaders(id, row, tail);
    return tail.hasHeaderlessRows()
        ? inTail.thenCompose(lost -> lost.isPresent() ? inTail : findHeaderless(id, row, tail))
        : inTail;
  }

  /** Checks the batch that the headers describe. One of a former epoch is not in the stream. */
  private CompletionStage<Optional<Lost>> findByHeaders(String id, StreamOwnership row, Tail tail) {
    return storage
        .readRemains(id, tail)
        .thenCompose(batch ->
            batch.isPresent() && row.hasEpoch(batch.get().entry().epoch())
                ? logs.find(batch.get())
                    .thenCompose(found -> judge(row, batch.get(), found, Outcome.ACKNOWLEDGED))
                : requireKnownEpoch(id, row, batch.map(one -> one.entry().epoch()).orElse(0L)));
  }

  /** A stream's row names each epoch before its first event, so a later read of it must know it. */
  private CompletionStage<Optional<Lost>> requireKnownEpoch(
      String id, StreamOwnership row, long epoch) {
    if (epoch <= row.epoch()) {
      return none();
    }
    return storage
        .readOwnership(id)
        .thenCompose(now ->
            now.filter(later -> later.epoch() < epoch).isPresent()
                ? CompletableFuture.failedFuture(unknownEpoch(id, row, epoch))
                : none());
  }

  /** The failure of a claim or a reader that meets an event which no owner can have written. */
  static DamageException unknownEpoch(String id, StreamOwnership row, long writeTime) {
    return new DamageException(
        id,
        ("an event of '%s' has the write time %s, after the stream's latest epoch %s. Nothing was cleared. The event was"
                + " copied without its write time, or the table streams is older than the table events. Run 'holdfast verify'"
                + " (docs/operations/recovery.md, Damaged streams)")
            .formatted(id, writeTime, row.epoch()));
  }

  /**
   * Finds the loss, unless the batch is void.
   *
   * @param ifExpired the outcome if the log has expired at the batch's position, and no failure is
   *     recorded. That proves an acknowledgement only if the position is not a guess
   */
  private CompletionStage<Optional<Lost>> judge(
      StreamOwnership row, StoredBatch batch, Optional<Found> found, Outcome ifExpired) {
    LogEntry entry = found.map(Found::entry).orElse(batch.entry());
    return readOutcome(batch, found, ifExpired)
        .thenApply(outcome -> new Lost(entry, batch.writer(), found, outcome))
        .thenCompose(loss ->
            loss.outcome() == Outcome.VOID
                ? none()
                : isLost(row, entry)
                    .thenApply(lost -> lost ? Optional.of(loss) : Optional.empty()));
  }

  private CompletionStage<Outcome> readOutcome(
      StoredBatch batch, Optional<Found> found, Outcome ifExpired) {
    UUID transaction = batch.transaction();
    if (transaction != null) {
      return storage
          .readDecision(transaction)
          .thenApply(Optional.of(Decision.COMMIT)::equals)
          .thenApply(committed -> committed ? Outcome.ACKNOWLEDGED : Outcome.VOID);
    }
    return found.isPresent()
        ? completedFuture(found.get().outcome())
        : logs.wasInDeletedRows(batch).thenApply(expired -> expired ? ifExpired : Outcome.VOID);
  }

  /**
   * Rows without a header follow the tail, and name no writer. Only a bid that has won sends
   * batches, so any trace of one rules out the other bidders, whose logs may have expired.
   */
  private CompletionStage<Optional<Lost>> findHeaderless(
      String id, StreamOwnership row, Tail tail) {
    long end = Math.max(row.settledTo(), tail.sequenceNr());
    return storage
        .readBatch(id, end)
        .thenApply(before -> batchesOfOwners(id, row, before, end + 1, tail.headerlessTo()))
        .thenCompose(batches -> Stages.results(batches, this::findTraces))
        .thenApply(all -> matchingOrAll(all, one -> one.logged.isPresent() || one.isUnlogged))
        .thenCompose(guesses ->
            Stages.results(guesses, one -> judge(row, one.batch, one.logged, Outcome.OPEN)))
        .thenApply(lost -> lost.stream().flatMap(Optional::stream).findFirst());
  }

  /** Each batch gets the log position of its writer's batch before, or else the first one. */
  private static List<StoredBatch> batchesOfOwners(
      String id, StreamOwnership row, Optional<StoredBatch> before, long first, long last) {
    Optional<Owner> author = before.map(batch -> new Owner(batch.writer(), batch.entry().epoch()));
    List<StoredBatch> batches = new ArrayList<>();
    for (Owner owner : matchingOrAll(row.owners(), one -> author.equals(Optional.of(one)))) {
      var entry = new LogEntry(id, first, last, owner.epoch(), Set.of(), Set.of());
      Optional<StoredBatch> own = before.filter(batch -> batch.writer().equals(owner.writer()));
      long from = own.map(StoredBatch::logPosition).orElse(LogRow.FIRST_POSITION);
      batches.add(new StoredBatch(entry, owner.writer(), from, /* transaction= */ null));
    }
    return batches;
  }

  private static <T> List<T> matchingOrAll(List<T> all, Predicate<T> test) {
    return all.stream().anyMatch(test) ? all.stream().filter(test).toList() : all;
  }

  private CompletionStage<Guess> findTraces(StoredBatch batch) {
    LogEntry guess = batch.entry();
    Predicate<LogEntry> fits =
        entry ->
            entry.epoch() == guess.epoch()
                && entry.lastSequenceNr() >= guess.firstSequenceNr()
                && entry.persistenceId().equals(guess.persistenceId());
    return storage
        .readLogBegin(batch.writer())
        .thenApply(begin -> Math.max(batch.logPosition(), begin.position()))
        .thenCompose(from -> logs.find(batch.writer(), from, Long.MAX_VALUE, fits))
        .thenCombine(storage.isUnlogged(guess), (found, failed) -> new Guess(batch, found, failed));
  }

  /** Whether a batch lacks data now, and no claim or deletion explains it. */
  CompletionStage<Boolean> isLost(StreamOwnership row, LogEntry batch) {
    String persistenceId = batch.persistenceId();
    Predicate<StreamOwnership> isUnchanged =
        now -> row.keepsOwner(batch.epoch(), now) && now.deletedTo() == row.deletedTo();
    Tail tail = new Tail(batch.firstSequenceNr(), batch.lastSequenceNr());
    return storage
        .readWholeTail(persistenceId, tail, row.deletedTo())
        .thenCompose(whole ->
            whole.isPresent()
                ? completedFuture(false)
                : storage
                    .readOwnership(persistenceId)
                    .thenApply(now -> now.filter(isUnchanged).isPresent()));
  }

  /** The failure of a claim that would clear the batch. */
  static DamageException refusal(LogEntry batch) {
    return damage(batch, "was stored whole and now lacks rows or columns. Nothing was cleared");
  }

  /** The failure of a reader that can neither deliver the batch nor leave it out. */
  static DamageException suspicion(LogEntry batch) {
    return damage(batch, "is incomplete, and may have been acknowledged. Nothing was skipped");
  }

  private static DamageException damage(LogEntry batch, String what) {
    return new DamageException(
        batch.persistenceId(),
        ("the last batch of '%s', events %s to %s, %s."
                + " Run 'nodetool repair --full' on every node, or restore the rows from a backup. If they are lost for good,"
                + " run 'holdfast repair --stopped --give-up-events ID' (docs/operations/recovery.md, Damaged streams)")
            .formatted(
                batch.persistenceId(), batch.firstSequenceNr(), batch.lastSequenceNr(), what));
  }

  private static CompletionStage<Optional<Lost>> none() {
    return completedFuture(Optional.empty());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.writerlog.LogProof;
import io.holdfast.internal.writerlog.LogProof.PreviousOwner;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Finds out, for an {@link Adoption}, whether the feed may lack the last batch of a stream, as when
 * a writer dies between storing and logging it. If the feed has that batch, it has all earlier
 * ones. Changes nothing. Thread-safe.
 *
 * <p>Each batch names the position that its writer's log had when it was sent. If that is below the
 * log's latest {@link LogRow#deletableTo}, the writer is done with the batch. Its outcome is then
 * certain: it is logged unless it is recorded as unlogged, which one small read tells. Only for a
 * later batch must a {@link LogProof} search the log. So {@link #withoutLogged} first rules out
 * most streams, and {@link #find} or {@link #proveHead} then examines each of the rest.
 */
final class UnloggedTails {
  private final FenceStorage<?> storage;

  /** The {@link LogRow#deletableTo} of each log. It only grows, so an old value is safe. */
  private final Map<UUID, CompletionStage<Long>> certainTo = new ConcurrentHashMap<>();

  UnloggedTails(FenceStorage<?> storage) {
    this.storage = storage;
  }

  /** Leaves out the streams that two requests prove logged; none after a failure. */
  CompletionStage<Map<String, StreamOwnership>> withoutLogged(
      Map<String, StreamOwnership> streams) {
    return storage
        .readLastBatches(streams)
        .thenCompose(this::idsWithCertainOutcome)
        .thenCompose(this::withoutRecordedUnlogged)
        .thenApply(logged -> {
          Map<String, StreamOwnership> rest = new HashMap<>(streams);
          rest.keySet().removeAll(logged);
          return rest;
        })
        .exceptionally(failure -> streams);
  }

  private CompletionStage<Set<String>> withoutRecordedUnlogged(Set<String> certain) {
    if (certain.isEmpty()) {
      return completedFuture(certain);
    }
    return storage
        .withUnloggedBatches(certain)
        .thenApply(unlogged ->
            certain.stream().filter(id -> !unlogged.contains(id)).collect(Collectors.toSet()));
  }

  private CompletionStage<Set<String>> idsWithCertainOutcome(List<StoredBatch> batches) {
    Set<String> certain = ConcurrentHashMap.newKeySet();
    return Stages.tryEach(
            batches,
            batch ->
                hasCertainOutcome(batch)
                    .thenAccept(isCertain -> {
                      if (isCertain) {
                        certain.add(batch.entry().persistenceId());
                      }
                    }))
        .thenApply(done -> certain);
  }

  /**
   * For a stream that was taken from this writer: finds its batches that the new owner may not have
   * logged yet. There are none once that owner has written, because its claim is complete then.
   */
  CompletionStage<LogProof.Result> proveHead(
      String persistenceId, StreamOwnership row, UUID writer) {
    return readBatch(persistenceId, row.head(), row)
        .thenApply(atHead -> atHead.filter(batch -> batch.writer().equals(writer)))
        .thenCompose(own -> own.isEmpty() ? noDoubt() : searchUnlessOwnerWrote(own.get(), row));
  }

  private CompletionStage<LogProof.Result> searchUnlessOwnerWrote(
      StoredBatch batch, StreamOwnership row) {
    PreviousOwner former = new PreviousOwner(batch.writer(), row.deletedTo());
    return storage
        .epochAfter(batch.entry().persistenceId(), row.head()) // that of the event after the head
        .thenCompose(epoch -> row.hasEpoch(epoch) ? noDoubt() : search(former, batch));
  }

  private static CompletionStage<LogProof.Result> noDoubt() {
    return completedFuture(LogProof.Result.NOTHING);
  }

  private CompletionStage<LogProof.Result> search(PreviousOwner owner, StoredBatch batch) {
    return new LogProof(storage).search(owner, Optional.of(batch));
  }

  /**
   * Where the last whole batch ends, if the feed may lack it; otherwise 0. Only its own writer's
   * log is asked, so the batch may also be in flight, undecided, or adopted already.
   *
   * <p>An incomplete batch is no reason for a claim. Either no query shows it, or it has
   * {@linkplain LostBatches lost data}, and the claim would fail.
   */
  CompletionStage<Long> find(String persistenceId, StreamOwnership row) {
    return storage
        .readTail(persistenceId, row.head(), row.deletedTo())
        .thenCompose(tail -> readLastWhole(persistenceId, tail, row))
        .thenCompose(
            whole -> whole.isEmpty() ? completedFuture(0L) : endIfLacking(whole.get(), row));
  }

  /** The tail's batch, or the one before it if the tail is missing or incomplete. */
  private CompletionStage<Optional<StoredBatch>> readLastWhole(
      String persistenceId, Tail tail, StreamOwnership row) {
    long priorEnd = Math.max(tail.batchFirstSequenceNr() - 1, row.head());
    return readBatch(persistenceId, tail.sequenceNr(), row)
        .thenCompose(last ->
            last.isPresent() ? completedFuture(last) : readBatch(persistenceId, priorEnd, row));
  }

  private CompletionStage<Long> endIfLacking(StoredBatch batch, StreamOwnership row) {
    return mayFeedLack(batch, row).thenApply(lacks -> lacks ? batch.entry().lastSequenceNr() : 0L);
  }

  private CompletionStage<Optional<StoredBatch>> readBatch(
      String persistenceId, long last, StreamOwnership row) {
    return last <= row.deletedTo()
        ? completedFuture(Optional.empty())
        : storage.readBatch(persistenceId, last);
  }

  private CompletionStage<Boolean> mayFeedLack(StoredBatch batch, StreamOwnership row) {
    if (batch.logPosition() == StoredBatch.UNLOGGED) {
      return completedFuture(false); // Written with the feed off, so it belongs in no log.
    }
    PreviousOwner owner = new PreviousOwner(row.owner(), row.deletedTo(), row.head());
    return hasCertainOutcome(batch)
        .thenCompose(isCertain ->
            isCertain
                ? storage.isUnlogged(batch.entry())
                : search(owner, batch).thenApply(proof -> !proof.unproved().isEmpty()));
  }

  private CompletionStage<Boolean> hasCertainOutcome(StoredBatch batch) {
    CompletionStage<Long> limit = certainTo.computeIfAbsent(batch.writer(), this::readCertainTo);
    return limit.thenApply(position -> batch.logPosition() < position);
  }

  private CompletionStage<Long> readCertainTo(UUID writer) {
    return storage
        .readLogEnd(writer)
        .thenCompose(end -> storage.readLog(writer, Math.max(LogRow.FIRST_POSITION, end - 1)))
        .thenApply(last -> last.isEmpty() ? 0L : last.get(0).deletableTo());
  }
}

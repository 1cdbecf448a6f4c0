// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Finds out, for the claimer of a stream, which batches at the stream's end are in a log that
 * readers will read. The search goes back from the tail, batch by batch, to one that is proved
 * logged: its writer's log has an entry for it, which a later row shows as acknowledged. A reader
 * that has read the entry has received the whole stream up to that batch, because its writer made
 * the same search when it took the stream. All later batches are unproved. There are at most two of
 * them, unless claims were retried.
 *
 * <p>For example, A logs event 4 in row 7. Row 8 shows it as acknowledged, and logs event 5. Then A
 * dies. The result is {@code after = {A: 8}}, with event 5 unproved. The claimer <em>adopts</em>
 * event 5: it logs it again, in a row that readers take after A's row 7.
 *
 * <p>Without such an entry, the search tries two other proofs before it goes back a batch:
 *
 * <ol>
 *   <li>The batch's log rows are {@linkplain LogDeletion deleted}, and it is not recorded as
 *       unlogged. Each failed batch gets such a record before its row is deleted.
 *   <li>An {@link AdoptionPlace} says that another log has adopted the batch. The tool's import
 *       records one. Otherwise each claim would log its batch again, after the printed offset.
 * </ol>
 */
public final class LogProof {

  /**
   * The result of the proof.
   *
   * @param after the position that a reader must have reached in each of these logs to have read
   *     all proved batches
   * @param unproved the batches that the claimer must log again, oldest first
   * @param last the entry of the last batch, if it was found and proves that batch
   */
  public record Result(
      Map<UUID, Long> after, List<StoredBatch> unproved, Optional<LogSearch.Found> last) {
    public static final Result NOTHING = new Result(Map.of(), List.of());

    Result(Map<UUID, Long> after, List<StoredBatch> unproved) {
      this(after, unproved, Optional.empty());
    }
  }

  /**
   * The writer that owned the stream until now.
   *
   * @param deletedTo the stream's events up to this sequence number are deleted; 0 for none
   * @param head the highest sequence number when its epoch began
   */
  public record PreviousOwner(UUID writer, long deletedTo, long head) {

    /** For a caller that does not know the head. */
    public PreviousOwner(UUID writer, long deletedTo) {
      this(writer, deletedTo, Long.MAX_VALUE);
    }
  }

  private final LogStorage storage;
  private final LogSearch logs;

  public LogProof(LogStorage storage) {
    this.storage = storage;
    this.logs = new LogSearch(storage);
  }

  /**
   * Searches the logs for batches of a stream.
   *
   * @param previous the stream's previous owner, which is revoked
   * @param last the last batch that is stored; empty if all events are deleted
   */
  public CompletionStage<Result> search(PreviousOwner previous, Optional<StoredBatch> last) {
    return search(previous, last, List.of());
  }

  private CompletionStage<Result> search(
      PreviousOwner previous, Optional<StoredBatch> candidate, List<StoredBatch> unproved) {
    if (candidate.isEmpty()) {
      return afterDeletedEvents(previous, unproved);
    }
    StoredBatch batch = candidate.get();
    if (batch.logPosition() == StoredBatch.UNLOGGED) { // It was written with the feed off.
      return completedFuture(new Result(Map.of(), unproved));
    }
    return logs.find(batch)
        .thenCompose(found ->
            found.isPresent() && found.get().isAcknowledged()
                ? checkLimit(previous, batch, found.get(), unproved)
                : searchDeletedLogRows(previous, batch, unproved));
  }

  /**
   * If a log is being closed, readers may never take its rows from the limit on, so these prove
   * nothing. A batch after the head needs no check: its writer still owns the stream, and a closing
   * sweeps such streams before it records the log's end.
   */
  private CompletionStage<Result> checkLimit(
      PreviousOwner previous,
      StoredBatch batch,
      LogSearch.Found found,
      List<StoredBatch> unproved) {
    Optional<LogSearch.Found> ifTail = unproved.isEmpty() ? Optional.of(found) : Optional.empty();
    Result proved = new Result(Map.of(batch.writer(), found.position() + 1), unproved, ifTail);
    return batch.entry().lastSequenceNr() > previous.head()
        ? completedFuture(proved)
        : storage
            .readLogLimit(batch.writer())
            .thenCompose(limit ->
                found.position() < limit
                    ? completedFuture(proved)
                    : searchAdopted(previous, batch, unproved));
  }

  private CompletionStage<Result> searchDeletedLogRows(
      PreviousOwner previous, StoredBatch batch, List<StoredBatch> unproved) {
    return logs.wasInDeletedRows(batch)
        .thenCompose(logged ->
            logged
                ? afterWholeLog(batch.writer(), unproved)
                : searchAdopted(previous, batch, unproved));
  }

  private CompletionStage<Result> searchAdopted(
      PreviousOwner previous, StoredBatch batch, List<StoredBatch> unproved) {
    return storage
        .readAdoption(batch.entry())
        .thenCompose(place ->
            place.isEmpty()
                ? searchBefore(previous, batch, unproved)
                : checkAdoption(previous, batch, place.get(), unproved));
  }

  private CompletionStage<Result> checkAdoption(
      PreviousOwner previous, StoredBatch batch, AdoptionPlace place, List<StoredBatch> unproved) {
    Result proved = new Result(Map.of(place.writer(), place.position() + 1), unproved);
    return isAdoptedAt(place, batch.entry())
        .thenCompose(
            adopted -> adopted ? completedFuture(proved) : searchBefore(previous, batch, unproved));
  }

  /**
   * Reads the row, because a restored keyspace may have the record without it. A missing row counts
   * only if it is before the log's beginning, and so was deleted.
   */
  private CompletionStage<Boolean> isAdoptedAt(AdoptionPlace place, LogEntry batch) {
    return storage
        .readLog(place.writer(), place.position(), 1)
        .thenCompose(rows ->
            rows.isEmpty()
                ? storage
                    .readLogBegin(place.writer())
                    .thenApply(begin -> place.position() < begin.position())
                : completedFuture(rows.get(0).adopted().stream().anyMatch(batch::isSame)));
  }

  private CompletionStage<Result> searchBefore(
      PreviousOwner previous, StoredBatch batch, List<StoredBatch> unproved) {
    List<StoredBatch> allUnproved = new ArrayList<>(unproved.size() + 1);
    allUnproved.add(batch);
    allUnproved.addAll(unproved);
    long before = batch.entry().firstSequenceNr() - 1;
    return before <= previous.deletedTo()
        ? afterDeletedEvents(previous, allUnproved)
        : storage
            .readBatch(batch.entry().persistenceId(), before)
            .thenCompose(found -> search(previous, found, allUnproved));
  }

  /**
   * Any events before the unproved batches are deleted. But a reader may still be about to deliver
   * them, from any row of the owner's log, decided or not. It must not deliver them after the
   * unproved batches.
   */
  private CompletionStage<Result> afterDeletedEvents(
      PreviousOwner previous, List<StoredBatch> unproved) {
    return previous.deletedTo() == 0
        ? completedFuture(new Result(Map.of(), unproved))
        : afterWholeLog(previous.writer(), unproved);
  }

  private CompletionStage<Result> afterWholeLog(UUID writer, List<StoredBatch> unproved) {
    return storage.readLogEnd(writer).thenApply(end -> new Result(Map.of(writer, end), unproved));
  }
}

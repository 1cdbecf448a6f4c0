// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StreamTakenException;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.writerlog.BatchCopy;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogStorage;
import io.holdfast.internal.writerlog.StoredBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The storage operations of the fencing protocol, which keeps two writers of a stream apart.
 * Cassandra implements them in production, and a model does in the tests. Thread-safe; no method
 * blocks.
 *
 * <p>A stream has one owner at a time, and each period of ownership has a number, the
 * <em>epoch</em>. A writer becomes the owner by a <em>claim</em>, which revokes the previous owner
 * and ends with a conditional write. For a stream that is new, or whose owner has shut down
 * gracefully (sealed it), a plain write is enough: a <em>bid</em>.
 *
 * <p>All reads and writes are at quorum, so everything that one read has returned stays readable.
 * Stages fail with a {@link StorageException}, whose effect says whether the operation may have
 * taken effect, or may still do so.
 *
 * @param <R> an event's row, opaque to the protocol
 */
public interface FenceStorage<R> extends LogStorage, TailReads {
  /**
   * Whether a batch of this many rows may be logged in parallel with their write. That is safe only
   * for one row (see {@link LostBatches}), and only if all readers expect it.
   */
  default boolean logsEarly(long rows) {
    return false;
  }

  /**
   * Registers a writer before its first batch, so that a command that locks the store can find and
   * stop it. Completes when the writer may store batches. Fails with effect {@code NONE}.
   */
  CompletionStage<Void> admit(UUID writer);

  /**
   * Adds a bid to the stream's row, without a condition. All reads that begin after the end of this
   * write return the bid, until the stream is claimed, or has a bid that follows a later seal.
   */
  CompletionStage<Void> announce(String persistenceId, Bid bid);

  /**
   * Flags the stream's row as contested, without a condition, so that no bid wins. The flag counts
   * until the next claim: {@code claimedEpoch} is the epoch that {@link #replaceRow} stored last.
   */
  CompletionStage<Void> contest(String persistenceId, long claimedEpoch);

  /**
   * Replaces the stream's row if it equals {@code previous} in all that conditional writes change;
   * bids are not compared. Comparing the epoch alone is not enough: the owner may have deleted
   * events meanwhile, and the claimer may have computed its new head from those events.
   *
   * @param next the new row; if it has no {@code checkedBy}, the stored one stays
   */
  CompletionStage<RowUpdate> replaceRow(
      String persistenceId, StreamOwnership next, StreamOwnership previous);

  /**
   * {@linkplain #replaceRow Replaces the stream's row}, and returns whether it did. A repeated
   * write may be refused because of its own effect, so the row is read then. All of it must match
   * {@code next}, because two claims can draw the same epoch. If it differs, the stage fails with a
   * {@link StreamTakenException}: the row may have been stored, and replaced since.
   */
  default CompletionStage<Boolean> takeOwnership(
      String persistenceId, StreamOwnership next, StreamOwnership previous) {
    return replaceRow(persistenceId, next, previous)
        .thenCompose(update ->
            update.wasApplied() || !update.wasRepeated()
                ? CompletableFuture.completedFuture(update.wasApplied())
                : confirmEarlierAttempt(persistenceId, next));
  }

  private CompletionStage<Boolean> confirmEarlierAttempt(
      String persistenceId, StreamOwnership next) {
    return StorageException.ofUnknownEffect(readOwnership(persistenceId))
        .thenApply(row -> {
          if (row.filter(next::isUnchangedIn).isEmpty()) {
            throw new StreamTakenException(
                "another writer has changed stream '%s' while a write of its row got no answer"
                    .formatted(persistenceId),
                StorageException.Effect.UNKNOWN);
          }
          return true;
        });
  }

  /**
   * Stores a deletion and the actor's opaque data, if the stream still has the expected epoch.
   *
   * @param truncation empty if it does not change
   */
  CompletionStage<RowUpdate> recordChange(
      String persistenceId,
      long deletedTo,
      @Nullable String properties,
      long expectedEpoch,
      Optional<Truncation> truncation);

  /**
   * Records that a transaction relies on the stream's version without appending to it, if the
   * stream still has the expected epoch. From then on, {@link #takeOwnership} fails for anybody who
   * read the row earlier.
   */
  CompletionStage<RowUpdate> recordCheck(
      String persistenceId, UUID transaction, long expectedEpoch);

  /**
   * Decides a transaction if nobody has decided it. The decision is kept for ever, since a batch
   * that names the transaction may stay the last one of its stream for any time.
   *
   * @return the decision that counts
   */
  CompletionStage<Decision> decide(UUID transaction, Decision wanted);

  /**
   * The epoch of the event after {@code head}, which tells the owner's row from a former owner's; 0
   * if there is none. The rest of that row's batch need not be readable.
   */
  CompletionStage<Long> epochAfter(String persistenceId, long head);

  /**
   * The last batches of streams, as their last rows describe them. Any stream may be left out. A
   * batch may be incomplete, and its entry may lack types and tags.
   */
  CompletionStage<List<StoredBatch>> readLastBatches(Map<String, StreamOwnership> streams);

  /** Those of the streams that have a batch {@linkplain #isUnlogged recorded as unlogged}. */
  CompletionStage<Set<String>> withUnloggedBatches(Set<String> persistenceIds);

  /**
   * Writes the rows atomically, with the epoch as their timestamp.
   *
   * @param batchFirst the first sequence number of the batch: the stream's highest sequence number
   *     plus 1. Numbers from here on without a row belong to rejected events. They are filled, so
   *     that the stream has no gap
   * @param logPosition the writer's next free position in its log, or {@link StoredBatch#UNLOGGED}
   */
  CompletionStage<Void> insert(
      Batch<R> batch, long batchFirst, long epoch, UUID writer, long logPosition);

  /** Bounds this batch's row sizes, so that readers can reserve less memory. Makes no request. */
  default SizeBound sizesOf(Batch<R> batch) {
    return SizeBound.NONE;
  }

  /** The recorded times of a batch's events, in milliseconds. */
  default LongSummaryStatistics timesOf(Batch<R> batch) {
    return new LongSummaryStatistics();
  }

  /** The bound on row sizes that an event has stored, for its batch and the earlier ones. */
  default CompletionStage<SizeBound> readSizes(String persistenceId, long sequenceNr) {
    return CompletableFuture.completedFuture(SizeBound.NONE);
  }

  /** The {@link BatchCopy} for the feed, as bytes; null if there is none. Makes no request. */
  default @Nullable ByteBuffer copyOf(Batch<R> batch, LogEntry entry) {
    return null;
  }

  /**
   * Removes a stream's copies before its first deletion, also those that arrive later.
   *
   * @param highestSequenceNr the end of the stream; all its events must be settled
   */
  default CompletionStage<Void> removeCopies(String persistenceId, long highestSequenceNr) {
    return CompletableFuture.completedFuture(null);
  }

  /** Fills the sequence numbers of rejected events, as a separate batch. */
  CompletionStage<Void> fill(
      String persistenceId, long first, long last, long epoch, UUID writer, long logPosition);

  /**
   * Revokes these streams and epochs in two steps: first in the writer's inbox, then in a copy for
   * each stream. The writer reads only its inbox, and readers of a stream only the copy. They rely
   * on two rules:
   *
   * <ul>
   *   <li>A copy is sent only after the inbox has the revocation. So an {@link EntryResolver} that
   *       finds a copy knows that the writer cannot acknowledge a batch that is still missing.
   *   <li>The stage completes only after the copies are stored. So if {@link LastBatch} finds no
   *       copy, no claim has read the tail yet.
   * </ul>
   */
  default CompletionStage<Void> revoke(UUID owner, Map<String, Long> streams) {
    return insertRevocation(owner, streams).thenCompose(told -> copyRevocation(owner, streams));
  }

  /** The first step of {@link #revoke}: writes to the writer's inbox. */
  CompletionStage<Void> insertRevocation(UUID owner, Map<String, Long> streams);

  /** The second step of {@link #revoke}: writes the copy for each stream. */
  CompletionStage<Void> copyRevocation(UUID owner, Map<String, Long> streams);

  /**
   * Reads a writer's inbox. The result has all revocations whose write was complete before this
   * read began, unless they were deleted or have expired after {@link Revocation#RETENTION}.
   */
  CompletionStage<List<Revocation>> readRevocations(UUID writer);

  /**
   * Reads the copies for one stream, with the same guarantee, without reading a long inbox. The
   * result may contain revocations that were deleted from the writer's inbox, and lack those whose
   * {@link #revoke} has not completed.
   */
  CompletionStage<List<Revocation>> readRevocations(UUID writer, String persistenceId);

  /** Removes a revocation from a writer's inbox, even if the clocks of the two writers differ. */
  CompletionStage<Void> deleteRevocation(UUID writer, UUID revocation);

  /**
   * Deletes all rows after {@code sequenceNr} whose epoch is at most {@code epoch}, in the place
   * where the next batch would be stored.
   */
  CompletionStage<Void> clearAfter(String persistenceId, long sequenceNr, long epoch);

  /**
   * The lowest sequence number up to {@code deletedTo} whose row still exists, because a deletion
   * is incomplete; 0 if there is none. After a result of 0, no read finds such a row any more.
   */
  CompletionStage<Long> firstUndeleted(String persistenceId, long deletedTo);

  /** Deletes the rows in a range of sequence numbers whose epoch is at most {@code epoch}. */
  CompletionStage<Void> deleteEvents(
      String persistenceId, long afterSequenceNr, long toSequenceNr, long epoch);

  /**
   * Tells this node's journal that a reader is waiting for an unfinished takeover. Makes no
   * request.
   */
  default void reportUnsettled(String persistenceId, long epoch) {}

  /**
   * Precedes each operation on a stream, and fails with effect {@code NONE} if the stream is
   * refused. Completes with the <em>era</em>: a number that changes whenever rows may have been
   * removed or replaced without a revocation.
   */
  default CompletionStage<Long> admitStream(String persistenceId, boolean isWrite) {
    return CompletableFuture.completedFuture(0L);
  }

  /** Records a successful write or takeover, so that the node can later notice if it was lost. */
  default void reportStored(
      String persistenceId, long epoch, long sequenceNr, @Nullable UUID transaction) {}
}

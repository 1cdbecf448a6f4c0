// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.SizeBound;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state that a writer remembers of one stream, and the queue of its operations on the stream.
 * They run one at a time, in the order of arrival.
 *
 * <p>The queue is guarded by this object's monitor. Only the running operation uses the other
 * fields, except the lost epoch. Operations pass these fields on through the futures that order
 * them.
 */
final class CachedStream {
  final String persistenceId;

  /** Whether the fields below were read from storage and are valid. */
  boolean known;

  /** This writer's epoch; 0 while the stream is new and has no owner. */
  long epoch;

  /**
   * The stream's row, if this writer owns the stream by a bid; {@code null} if it has claimed it.
   * The writer claims it when something other than events must be stored.
   */
  @Nullable StreamOwnership wonRow;

  /** The end at which the stream was last found while another writer had it. */
  ColdStreams.@Nullable End coldEnd;

  long highestSequenceNr;
  long deletedTo;

  /** From the last batch that this writer has read or written. */
  SizeBound sizes = SizeBound.NONE;

  /**
   * Events up to here are also deleted from storage. Below {@link #deletedTo} while a recorded
   * deletion is incomplete.
   */
  long erasedTo;

  /** The data that the stream's actor keeps with the stream. */
  @Nullable String properties;

  /**
   * Whether an operation may have taken effect without this writer knowing. Only a claim ends the
   * doubt.
   */
  boolean inDoubt;

  /** The epoch that this writer's latest claim was to replace; 0 if it never claimed the stream. */
  long replacedEpoch;

  /** The latest epoch of this writer that another writer has revoked; 0 if none is known. */
  private volatile long lostEpoch;

  /** The latest epoch in which another writer was seen to own the stream; 0 if none was. */
  private volatile long othersEpoch;

  /**
   * The epoch of the batch in flight; the highest number if there is none. Any thread may read it.
   */
  volatile long writingEpoch = Long.MAX_VALUE;

  /** The number of operations that wait or run. Guarded by {@link StreamCache}. */
  int operations;

  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

  CachedStream(String persistenceId) {
    this.persistenceId = persistenceId;
  }

  synchronized <T> CompletableFuture<T> enqueue(Supplier<CompletionStage<T>> operation) {
    CompletableFuture<T> next =
        last.handle((result, failure) -> null).thenCompose(ignored -> operation.get());
    last = next;
    return next;
  }

  /** Reads the last batch after the head of the stream's row, and notes the {@link #sizes}. */
  CompletionStage<Tail> readTail(FenceStorage<?> storage, StreamOwnership row) {
    return storage
        .readTail(persistenceId, row.head(), row.deletedTo())
        .thenCompose(
            tail ->
                // An owner that has written nothing leaves them with the row at its head.
                (tail.sequenceNr() == 0 && row.head() > row.deletedTo()
                        ? storage.readSizes(persistenceId, row.head())
                        : CompletableFuture.completedFuture(tail.sizes()))
                    .thenApply(
                        found -> {
                          sizes = found;
                          return tail;
                        }));
  }

  /** Empty if the stream is not in doubt, or if an operation on it waits or runs. */
  synchronized Optional<Doubt> doubt() {
    return last.isDone() && inDoubt
        ? Optional.of(new Doubt(persistenceId, last))
        : Optional.empty();
  }

  /**
   * Records that another writer is taking the stream, or has taken it. Not to be called
   * concurrently; see {@link RevocationInbox}.
   */
  void lose(long epoch) {
    lostEpoch = Math.max(lostEpoch, epoch);
  }

  /**
   * Whether this writer is known to have lost the stream, if it owned the stream in that epoch. A
   * new stream, in epoch 0, has no owner that could lose it.
   */
  boolean isLost(long epoch) {
    return epoch > 0 && lostEpoch >= epoch;
  }

  /** Records that another writer owns the stream in that epoch. Not to be called concurrently. */
  void takenByOther(long epoch) {
    othersEpoch = Math.max(othersEpoch, epoch);
  }

  /**
   * Whether this writer must not forget the stream, because the stream's row does not show what is
   * in doubt or half deleted.
   *
   * <p>A doubt does not matter any more when another writer has claimed the stream since. This
   * writer's conditional writes that may still be in flight expect an earlier epoch or no owner,
   * and a bid has no meaning once the stream is claimed. So only another claim can make this writer
   * the owner again, and a claim trusts no memory.
   */
  boolean mustBeRemembered() {
    return !isErased() || (inDoubt && !isOthers());
  }

  private boolean isOthers() {
    return othersEpoch > Math.max(epoch, replacedEpoch);
  }

  /**
   * Records that the stream has no row: it is new, and nothing is claimed until its first write.
   */
  CachedStream becomeNew() {
    return become(0, 0, 0, null);
  }

  /** Records that this writer owns the stream, and that nothing is in doubt or half deleted. */
  CachedStream become(
      long epoch, long highestSequenceNr, long deletedTo, @Nullable String properties) {
    this.known = true;
    this.coldEnd = null;
    this.inDoubt = false;
    this.epoch = epoch;
    this.highestSequenceNr = highestSequenceNr;
    this.deletedTo = deletedTo;
    this.erasedTo = deletedTo;
    this.properties = properties;
    return this;
  }

  /** Records that this writer still owns the stream, and has written to it. */
  CachedStream advance(long epoch, long highestSequenceNr) {
    return change(epoch, highestSequenceNr, deletedTo, properties);
  }

  /**
   * Records that this writer still owns the stream, and has changed it. Deleted events may still be
   * stored.
   */
  CachedStream change(
      long epoch, long highestSequenceNr, long deletedTo, @Nullable String properties) {
    long erased = erasedTo;
    become(epoch, highestSequenceNr, deletedTo, properties);
    erasedTo = erased;
    return this;
  }

  /** Whether forgetting the stream would cost nothing. */
  boolean isEmpty() {
    return !known && !inDoubt && coldEnd == null && lostEpoch == 0;
  }

  boolean isErased() {
    return erasedTo == deletedTo;
  }

  RecoveredStream recovered() {
    return new RecoveredStream(highestSequenceNr, deletedTo, properties, epoch, sizes);
  }

  @Override
  public String toString() {
    return persistenceId
        + (known ? " known" : " unknown")
        + (inDoubt ? " in doubt" : "")
        + (wonRow == null ? "" : " won after " + wonRow.claimedEpoch())
        + (coldEnd == null ? "" : " " + coldEnd)
        + (" epoch " + epoch + ", lost " + lostEpoch)
        + (inDoubt ? ", replaced " + replacedEpoch : "")
        + (isOthers() ? ", another's" : "")
        + (", at " + highestSequenceNr + ", deleted to " + deletedTo)
        + (isErased() ? "" : ", erased to " + erasedTo);
  }
}

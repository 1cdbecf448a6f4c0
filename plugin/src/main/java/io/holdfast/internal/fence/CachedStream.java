// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static io.holdfast.internal.errors.Invariant.NOTHING_LOST;
import static io.holdfast.internal.errors.Invariant.NO_LEFTOVERS;
import static io.holdfast.internal.errors.Invariant.ONE_OWNER;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.memory.SizeBound;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A writer's cache entry for one stream: its epoch (the number of the writer's period of
 * ownership), its sequence numbers and properties, and a queue that runs operations on the stream
 * one at a time.
 *
 * <p>Each request that could change the stream first marks it as <em>in doubt</em>, and only a
 * certain outcome removes the mark. So safety needs no failure handling: after any failure the
 * stream stays in doubt, and accepts no write until the writer has claimed it again, with a new
 * epoch.
 *
 * <ul>
 *   <li>{@code UNKNOWN} → {@code KNOWN}: {@link #foundNew}, {@link #foundOwned}. Back: {@link
 *       #forget}.
 *   <li>To {@code IN_DOUBT}: {@link #beginWrite} from {@code KNOWN}, or {@link #beginTakeover}.
 *   <li>{@code IN_DOUBT} → {@code KNOWN}: {@link #endWrite}, {@link #endTakeover}.
 * </ul>
 *
 * <p>Only the running operation uses the fields that are neither guarded nor volatile. The futures
 * that order the operations make its changes visible to the next one.
 */
final class CachedStream {
  /** Whether {@link #tenure} and {@link #content} can be trusted. */
  private enum Status {
    /** They must be read from storage. */
    UNKNOWN,
    /** They are valid unless the stream {@linkplain #isLost is lost}. Epoch 0 means it is new. */
    KNOWN,
    /** A request may have taken effect without this writer knowing. */
    IN_DOUBT
  }

  private static final long NOT_WRITING = Long.MAX_VALUE;

  final String persistenceId;

  private Status status = Status.UNKNOWN;
  private Tenure tenure = Tenure.NONE; // this writer's epoch, and whether a bid has won it
  private StreamContent content = StreamContent.EMPTY; // sequence numbers and properties

  /** Bounds the rows' sizes, for paging. From the last batch that this writer read or wrote. */
  private SizeBound sizes = SizeBound.NONE;

  private Author lastAuthor = Author.UNKNOWN; // of the same batch

  /** Where the stream ended at the last read while another writer owned it; null if unknown. */
  private ColdStreams.@Nullable End coldEnd;

  /** The epoch that this writer's latest takeover was to replace; 0 if there was none. */
  private long replacedEpoch;

  /** The latest epoch of this writer that another writer has revoked; 0 if none is known. */
  private volatile long lostEpoch;

  /** The latest epoch in which another writer was seen to own the stream; 0 if none was. */
  private volatile long othersEpoch;

  /** The epoch of the batch in flight. */
  private volatile long writingEpoch = NOT_WRITING;

  /**
   * The node's {@linkplain FenceStorage#admitStream count of data losses} at the last operation.
   */
  long era;

  /** The operations that wait or run. Only {@link StreamCache} uses it, under its lock. */
  int operations;

  @GuardedBy("this")
  private CompletableFuture<?> lastOperation = completedFuture(null);

  CachedStream(String persistenceId) {
    this.persistenceId = persistenceId;
  }

  synchronized <T> CompletableFuture<T> enqueue(Supplier<CompletionStage<T>> operation) {
    CompletableFuture<T> next =
        lastOperation.handle((result, failure) -> null).thenCompose(ignored -> operation.get());
    lastOperation = next;
    return next;
  }

  /** The stream has no row. Nothing is claimed until its first write. */
  CachedStream foundNew() {
    return know(Tenure.NONE, StreamContent.EMPTY);
  }

  /** Storage shows that this writer still owns the stream, which it had forgotten. */
  CachedStream foundOwned(Tenure found, StreamContent stored) {
    ONE_OWNER.require(!isInDoubt(), "no read ends a doubt", this);
    // Only this writer knows how far deleted events are purged (their rows removed), so keep that.
    return know(found, isPurged() ? stored : stored.withPurgedTo(content.purgedTo()));
  }

  /** Makes the next operation read the stream from storage. A stream in doubt stays in doubt. */
  void forget() {
    status = isInDoubt() ? Status.IN_DOUBT : Status.UNKNOWN;
  }

  /** Must precede each batch, deletion, change of properties, and check by a transaction. */
  void beginWrite() {
    ONE_OWNER.require(isKnown(), "a write begins in a known state", this);
    status = Status.IN_DOUBT;
  }

  /** The write has succeeded. Only the first write to a new stream brings another epoch. */
  CachedStream endWrite(Tenure kept, StreamContent written) {
    ONE_OWNER.require(
        isInDoubt() && (epoch() == 0 || epoch() == kept.epoch()),
        "a write ends in its epoch",
        this);
    NOTHING_LOST.require(
        written.highestSequenceNr() >= highestSequenceNr(), "a write takes no number back", this);
    return know(kept, written);
  }

  /** Must be called before the bid or the conditional write that takes the stream. */
  void beginTakeover(StreamOwnership previous, long epoch, long head) {
    NO_LEFTOVERS.require(epoch > previous.epoch(), "a takeover raises the epoch", this);
    NOTHING_LOST.require(head >= previous.settledTo(), "a takeover keeps the former head", this);
    replacedEpoch = previous.epoch();
    status = Status.IN_DOUBT;
  }

  CachedStream endTakeover(Tenure taken, StreamContent found) {
    NO_LEFTOVERS.require(
        isInDoubt() && taken.epoch() > replacedEpoch, "a takeover ends in a new epoch", this);
    return know(taken, found);
  }

  /**
   * Tells this node how far the stream is stored, so that it can notice if Cassandra loses those
   * rows. Makes no request. Must follow each batch and takeover.
   */
  CachedStream reportTo(FenceStorage<?> storage, @Nullable UUID transaction) {
    storage.reportStored(persistenceId, epoch(), highestSequenceNr(), transaction);
    return this;
  }

  /** The stream accepts no write until it is claimed again. */
  void putInDoubt() {
    status = Status.IN_DOUBT;
  }

  private CachedStream know(Tenure newTenure, StreamContent newContent) {
    status = Status.KNOWN;
    tenure = newTenure;
    content = newContent;
    coldEnd = null;
    return this;
  }

  /** Records that the rows of all deleted events have been physically removed (purged). */
  CachedStream purged() {
    content = content.withPurgedTo(content.deletedTo());
    return this;
  }

  /** Replaces the cached end of another writer's stream. {@code null} drops it. */
  void foundColdEnd(ColdStreams.@Nullable End end) {
    coldEnd = end;
  }

  /** Reads the last batch after the head of the stream's row, and notes the {@link #sizes}. */
  CompletionStage<Tail> readTail(FenceStorage<?> storage, StreamOwnership row) {
    return storage
        .readTail(persistenceId, row.head(), row.deletedTo())
        .thenCompose(tail -> {
          lastAuthor = tail.author();
          // If the owner has written nothing, the sizes are in the event at its head.
          CompletionStage<SizeBound> found =
              tail.sequenceNr() == 0 && row.head() > row.deletedTo()
                  ? storage.readSizes(persistenceId, row.head())
                  : completedFuture(tail.sizes());
          return found.thenAccept(this::setSizes).thenApply(noted -> tail);
        });
  }

  void setLastAuthor(Author latest) {
    lastAuthor = latest;
  }

  void setSizes(SizeBound latest) {
    sizes = latest;
  }

  /**
   * Records the epoch of the batch in flight, so that the {@link RevocationInbox} keeps a
   * revocation of that epoch until {@link #endBatch}. It follows {@link #beginWrite}, and does not
   * change the status.
   */
  void beginBatch(long epoch) {
    ONE_OWNER.require(epoch > 0 && isInDoubt(), "only an owner writes, after beginWrite", this);
    writingEpoch = epoch;
  }

  void endBatch() {
    writingEpoch = NOT_WRITING;
  }

  /** Whether a batch of that epoch, or of an earlier one, is in flight. */
  boolean hasBatchUpTo(long epoch) {
    return writingEpoch <= epoch;
  }

  /** Records that this writer's epochs up to this one are lost. Epoch 0 has no effect. */
  synchronized void lose(long epoch) {
    lostEpoch = Math.max(lostEpoch, epoch);
  }

  /** Records that another writer owns the stream in that epoch. Not to be called concurrently. */
  void takenByOther(long epoch) {
    othersEpoch = Math.max(othersEpoch, epoch);
  }

  /**
   * Whether this writer is known to have lost the stream, if it owned the stream in that epoch. A
   * new stream, in epoch 0, has no owner that could lose it.
   */
  boolean isLost(long epoch) {
    return epoch > 0 && lostEpoch >= epoch;
  }

  /** Empty if the stream is not in doubt, or if an operation on it waits or runs. */
  synchronized Optional<StreamInDoubt> doubt() {
    return lastOperation.isDone() && isInDoubt()
        ? Optional.of(
            new StreamInDoubt(persistenceId, lastOperation)) // tells it from a later doubt
        : Optional.empty();
  }

  /**
   * Whether the cache must keep this entry, because storage does not show that a write is in doubt
   * or that a deletion is incomplete.
   *
   * <p>A write in doubt no longer matters once another writer has claimed the stream. Any
   * conditional write of this writer that is still in flight expects an earlier epoch or no owner,
   * and a late bid is ignored. So only a new claim can make this writer the owner again, and a
   * claim uses no cached state.
   */
  boolean mustBeRemembered() {
    return !isPurged() || (isInDoubt() && !isTakenByOther());
  }

  private boolean isTakenByOther() {
    return othersEpoch > Math.max(epoch(), replacedEpoch);
  }

  /** Whether forgetting the stream would cost nothing. */
  boolean isEmpty() {
    return status == Status.UNKNOWN && coldEnd == null && lostEpoch == 0;
  }

  /**
   * Whether an actor's state from {@code before} the latest takeover still holds. The same content
   * is not enough: an owner in between may have given answers without changing the stream.
   */
  boolean continues(RecoveredStream before) {
    return replacedEpoch == before.epoch() && recovered().hasContentOf(before);
  }

  boolean isKnown() {
    return status == Status.KNOWN;
  }

  boolean isInDoubt() {
    return status == Status.IN_DOUBT;
  }

  boolean isPurged() {
    return content.purgedTo() == content.deletedTo();
  }

  Tenure tenure() {
    return tenure;
  }

  long epoch() {
    return tenure.epoch();
  }

  StreamContent content() {
    return content;
  }

  long highestSequenceNr() {
    return content.highestSequenceNr();
  }

  long deletedTo() {
    return content.deletedTo();
  }

  SizeBound sizes() {
    return sizes;
  }

  ColdStreams.@Nullable End coldEnd() {
    return coldEnd;
  }

  RecoveredStream recovered() {
    return new RecoveredStream(
        highestSequenceNr(),
        deletedTo(),
        content.properties(),
        content.truncation(),
        epoch(),
        sizes,
        lastAuthor);
  }

  /**
   * The model-checking tests compare states by this string, so it must include all relevant state.
   */
  @Override
  public String toString() {
    StreamOwnership wonRow = tenure.wonRow();
    return (persistenceId + " " + status)
        + (wonRow == null ? "" : " won after " + wonRow.claimedEpoch())
        + (coldEnd == null ? "" : " " + coldEnd)
        + (" epoch " + epoch() + ", lost " + lostEpoch)
        + (isInDoubt() ? ", replaced " + replacedEpoch : "")
        + (isTakenByOther() ? ", another's" : "")
        + (", at " + highestSequenceNr() + ", deleted to " + deletedTo())
        + (isPurged() ? "" : ", purged to " + content.purgedTo());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.StreamTakenException;
import io.holdfast.internal.writerlog.CommitLog;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes streams that nobody owns without a conditional write: new ones, and those that their owner
 * has {@linkplain Sealing sealed}. The writer adds its {@link Bid} to the stream's row and, once
 * the bid is stored, reads the row. The bid has won if nothing else has changed. If two writers bid
 * at the same time, the one that reads last finds the other. A full {@link Claim} marks the row
 * before it reads the bids, so either it finds a bid, or the bidder finds the mark. A writer that
 * loses must claim the stream in full. Thread-safe.
 *
 * <p>The bid for a new stream is a <em>birth</em>. Usually a recovery has found that the stream has
 * no row. An <em>early birth</em> saves that read: it is added to a stream that the caller expects
 * to be new. If the stream exists after all, the birth stays in its row. It is never removed,
 * because a read whose replicas answer before the claim and after the removal would see neither. So
 * early births pause after a wrong expectation.
 */
final class Bidding {
  /** The number of expectations in a row that must be right before early births resume. */
  private static final int PAUSE = 100;

  /**
   * The writer's findings after it added a bid.
   *
   * @param hasWon whether the writer owns the stream in the epoch of that bid
   */
  record Outcome(boolean hasWon, Optional<StreamOwnership> row) {}

  private final FenceStorage<?> storage;
  private final UUID writer;
  private final Epochs epochs;
  private final CommitLog log;

  /** The highest epoch of this writer's births. Guarded by this object. */
  private long latestEpoch;

  /** The remainder of the {@link #PAUSE}. Guarded by this object. */
  private int pause;

  Bidding(FenceStorage<?> storage, UUID writer, Clocks clocks, CommitLog log) {
    this.storage = storage;
    this.writer = writer;
    this.log = log;
    this.epochs = new Epochs(clocks.wall());
  }

  /**
   * Creates a stream that a recovery has found to be new. Fails if another writer creates it too.
   *
   * @return the epoch in which this writer owns the stream
   */
  CompletionStage<Long> create(CachedStream stream) {
    long epoch = epochs.next(0);
    use(epoch);
    return addBirth(stream, epoch)
        .thenApply(
            outcome -> {
              if (!outcome.hasWon()) {
                throw new StreamTakenException(
                    "stream '%s' was new, and another writer creates it too; recover it first"
                        .formatted(stream.persistenceId),
                    StorageException.Effect.NONE);
              }
              return epoch;
            });
  }

  /**
   * Recovers a stream that is expected to be new, with an early birth if one is allowed.
   *
   * @param recovery recovers the stream in the usual way
   * @param claim takes the stream with this row, if the birth has lost
   */
  CompletionStage<CachedStream> recoverNew(
      CachedStream stream,
      Supplier<CompletionStage<CachedStream>> recovery,
      Function<StreamOwnership, CompletionStage<CachedStream>> claim) {
    if (stream.epoch > 0 || stream.inDoubt) {
      return recovery.get();
    }
    long epoch = epochs.next(0);
    if (isPaused() || !use(epoch)) {
      return recovery
          .get()
          .whenComplete((found, failure) -> count(failure == null && found.epoch == 0));
    }
    stream.inDoubt = true;
    return addBirth(stream, epoch)
        // Failures pause early births as well: each leaves a stream in doubt, and so in memory.
        .whenComplete((outcome, failure) -> count(failure == null && outcome.hasWon()))
        .thenCompose(
            outcome ->
                outcome.hasWon()
                    ? completedFuture(stream.become(epoch, 0, 0, null))
                    : claim.apply(outcome.row().orElseThrow()));
  }

  /**
   * Records the epoch of a birth, and returns whether it is above those of all earlier births. If
   * it is not, a stream that this writer has created and forgotten may have the same birth, and
   * would seem to be new.
   */
  private synchronized boolean use(long epoch) {
    boolean isUnused = epoch > latestEpoch;
    latestEpoch = Math.max(latestEpoch, epoch);
    return isUnused;
  }

  private synchronized boolean isPaused() {
    return pause > 0;
  }

  private synchronized void count(boolean wasNew) {
    pause = wasNew ? Math.max(0, pause - 1) : PAUSE;
  }

  private CompletionStage<Outcome> addBirth(CachedStream stream, long epoch) {
    return bid(stream, Bid.birth(new Owner(writer, epoch)), null);
  }

  /**
   * Bids for a stream, which the caller has put in doubt.
   *
   * @param before the row of the sealed stream; {@code null} for a birth
   */
  CompletionStage<Outcome> bid(CachedStream stream, Bid bid, @Nullable StreamOwnership before) {
    log.expectBatch();
    String id = stream.persistenceId;
    StreamOwnership alone = StreamOwnership.afterBids(before, List.of(bid));
    return storage
        .announce(id, bid)
        .thenCompose(
            mustBeClaimed ->
                storage
                    .readOwnership(id)
                    .thenCompose(
                        row ->
                            row.equals(Optional.of(alone))
                                ? win(stream, alone, mustBeClaimed)
                                    .thenApply(won -> new Outcome(won, row))
                                : completedFuture(new Outcome(false, row))));
  }

  private CompletionStage<Boolean> win(
      CachedStream stream, StreamOwnership row, boolean mustBeClaimed) {
    stream.wonRow = mustBeClaimed ? null : row;
    return mustBeClaimed
        ? storage.takeOwnership(
            stream.persistenceId, row.takenBy(writer, row.epoch(), row.head()), row)
        : completedFuture(true);
  }

  @Override
  public synchronized String toString() {
    return "latest birth " + latestEpoch + ", pause " + pause;
  }
}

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
import org.jspecify.annotations.Nullable;

/**
 * Takes streams that nobody owns without a conditional write: new ones, and those that their owner
 * has {@linkplain Sealing sealed}. The writer adds its {@link Bid} to the stream's row and, once
 * the bid is stored, reads the row. The bid has won if nothing else has changed. If two writers bid
 * at the same time, the one that reads last finds the other. A full {@link Claim} marks the row
 * before it reads the bids, so either it finds a bid, or the bidder finds the mark. A writer that
 * loses must claim the stream in full. Thread-safe.
 *
 * <p>The bid for a new stream is a <em>birth</em>. It is never removed, because a read whose
 * replicas answer before a claim and after the removal would see neither. So a writer adds one only
 * after it has found that the stream has no row.
 */
final class Bidding {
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
    return bid(stream, Bid.birth(new Owner(writer, epoch)), null)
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
}

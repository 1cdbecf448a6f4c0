// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static io.holdfast.internal.errors.Invariant.ONE_OWNER;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StreamTakenException;
import io.holdfast.internal.writerlog.WriterLog;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Takes ownership of a stream without a costly conditional write. This works for streams that have
 * no owner: new ones, and those whose owner has shut down gracefully and {@linkplain Sealing
 * recorded that}. Thread-safe.
 *
 * <p>The writer adds its {@link Bid} to the stream's row with a plain write, and then reads the row
 * back. It has won if nothing else has changed. If two writers bid at the same time, the one that
 * reads last sees the other, so at most one wins. A loser must make a full {@link Claim}, with a
 * conditional write. A claim flags the row before it reads the bids, so either it sees a bid, or
 * the bidder sees the flag.
 *
 * <p>The bid for a new stream is a <em>birth</em>. It is never removed, so a writer adds one only
 * after it has found that the stream has no row. If a claim removed births, a quorum read could
 * find the row empty: one replica might answer before the claim, and another after the removal.
 */
final class Bidding {
  /** The stream's row after a bid, and the writer's new ownership if the bid has won. */
  record Outcome(Optional<Tenure> won, Optional<StreamOwnership> row) {}

  private final FenceStorage<?> storage;
  private final UUID writer;
  private final Epochs epochs;
  private final WriterLog log;

  Bidding(FenceStorage<?> storage, UUID writer, Clocks clocks, WriterLog log) {
    this.storage = storage;
    this.writer = writer;
    this.log = log;
    this.epochs = new Epochs(clocks.wall());
  }

  /**
   * This writer's tenure of a stream: its ownership in one epoch. A new stream is created first;
   * that fails if another writer creates it too.
   */
  CompletionStage<Tenure> createIfNew(CachedStream stream) {
    if (stream.epoch() > 0) { // A new stream has no epoch yet.
      return completedFuture(stream.tenure());
    }
    return bid(stream, Bid.birth(new Owner(writer, epochs.next(0))), /* before= */ null)
        .thenApply(outcome -> outcome.won().orElseThrow(() -> lostBirth(stream)));
  }

  private static StreamTakenException lostBirth(CachedStream stream) {
    return new StreamTakenException(
        "stream '%s' was new, and another writer creates it too; recover it first"
            .formatted(stream.persistenceId),
        StorageException.Effect.NONE);
  }

  /**
   * Bids for a stream, which the caller has put in doubt.
   *
   * @param before the row of the sealed stream; {@code null} for a birth
   */
  CompletionStage<Outcome> bid(CachedStream stream, Bid bid, @Nullable StreamOwnership before) {
    ONE_OWNER.require(stream.isInDoubt(), "a bid puts its stream in doubt", stream);
    log.expectBatch(); // A batch will probably follow. This affects only the log's timing.
    String id = stream.persistenceId;
    StreamOwnership expected = StreamOwnership.afterBids(before, List.of(bid));
    return storage
        .announce(id, bid)
        .thenCompose(stored -> storage.readOwnership(id))
        // The bid has won if the row is as expected, which means that nothing else has changed it.
        .thenApply(row -> new Outcome(row.filter(expected::equals).map(Tenure::of), row));
  }
}

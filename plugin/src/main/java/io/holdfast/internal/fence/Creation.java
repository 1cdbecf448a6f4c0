// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.StreamTakenException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Creates streams without a conditional write. The writer adds its birth to the stream's row and,
 * once the birth is stored, reads whether there are others. If two writers do so at the same time,
 * the one that reads last finds the other. A writer that finds another birth, or an owner, must
 * claim the stream. Thread-safe.
 *
 * <p>Usually a recovery has found that the stream has no row. An <em>early birth</em> saves that
 * read: it is added to a stream that the caller expects to be new. If the stream exists after all,
 * the birth stays in its row. It is never removed, because a read whose replicas answer before the
 * claim and after the removal would see neither. So early births pause after a wrong expectation.
 */
final class Creation {
  /** The number of expectations in a row that must be right before early births resume. */
  private static final int PAUSE = 100;

  /**
   * The writer's findings after it added a birth.
   *
   * @param isCreated whether the writer owns the stream in the epoch of that birth
   */
  private record Outcome(boolean isCreated, Optional<StreamOwnership> row) {}

  private final FenceStorage<?> storage;
  private final UUID writer;
  private final Epochs epochs;
  private final Claim claim;

  /** The highest epoch of this writer's births. Guarded by this object. */
  private long latestEpoch;

  /** The remainder of the {@link #PAUSE}. Guarded by this object. */
  private int pause;

  Creation(FenceStorage<?> storage, UUID writer, Clocks clocks, Claim claim) {
    this.storage = storage;
    this.writer = writer;
    this.epochs = new Epochs(clocks.wall());
    this.claim = claim;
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
              if (!outcome.isCreated()) {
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
   */
  CompletionStage<CachedStream> recoverNew(
      CachedStream stream, Supplier<CompletionStage<CachedStream>> recovery) {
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
        .whenComplete((outcome, failure) -> count(failure == null && outcome.isCreated()))
        .thenCompose(
            outcome ->
                outcome.isCreated()
                    ? completedFuture(stream.become(epoch, 0, 0, null))
                    : claim.run(stream, outcome.row().orElseThrow()));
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
    Owner birth = new Owner(writer, epoch);
    return storage
        .announce(stream.persistenceId, birth)
        .thenCompose(
            mustBeClaimed -> {
              stream.claimed = mustBeClaimed;
              return storage.readOwnership(stream.persistenceId);
            })
        .thenCompose(
            row -> isCreated(stream, birth, row).thenApply(created -> new Outcome(created, row)));
  }

  private CompletionStage<Boolean> isCreated(
      CachedStream stream, Owner birth, Optional<StreamOwnership> row) {
    StreamOwnership alone = StreamOwnership.unclaimed(List.of(birth));
    boolean isAlone = row.equals(Optional.of(alone));
    return isAlone && stream.claimed
        ? storage.takeOwnership(
            stream.persistenceId, alone.takenBy(writer, birth.epoch(), 0), alone)
        : completedFuture(isAlone);
  }

  @Override
  public synchronized String toString() {
    return "latest birth " + latestEpoch + ", pause " + pause;
  }
}

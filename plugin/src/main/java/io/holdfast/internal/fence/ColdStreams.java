// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.fence.LastBatch.Verdict;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.writerlog.Seal;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the version of a <em>cold stream</em>, one that another writer wrote last, without taking
 * it over. After a restart all streams are cold, and a takeover for each query would be costly.
 * Writes nothing. Thread-safe.
 *
 * <p>The difficulty is the stream's last batch, the <em>tail</em>, which a concurrent takeover may
 * still delete. {@link LastBatch} has the rule that proves it <em>settled</em>, which means final.
 * If the proof fails, the result is empty, and the caller must claim the stream.
 *
 * <ul>
 *   <li>A query calls {@link #read}. The result is cached, so that {@link #readAgain} need only
 *       check that nothing has changed.
 *   <li>A claim calls {@link #findSealedEnd}, to learn whether a seal allows a cheap takeover.
 * </ul>
 *
 * <p>A {@link Seal} is a writer's record that it has shut down gracefully. It contains the position
 * at which the writer's log ends, the positions in other writers' logs that the feed must reach
 * first (unless a log row has them already), and the streams that the writer left <em>in doubt</em>
 * after a failed write. The seal covers all its other streams: their batches are acknowledged and
 * logged, and no more will arrive. It is read before the tail, so that this holds for the tail.
 */
final class ColdStreams {
  /** Where a cold stream ends, and the stream's row at that time. Cached as its cold end. */
  sealed interface End {
    StreamOwnership row();

    /**
     * The stream's last settled sequence number, which would be the head of the next epoch. In
     * contrast, {@code row().head()} is where the current epoch began.
     */
    long head();

    default RecoveredStream state(SizeBound sizes) {
      return new RecoveredStream(
          head(), row().deletedTo(), row().properties(), row().truncation(), row().epoch(), sizes);
    }
  }

  /** The owner may still be running, and may append more. */
  record OpenEnd(StreamOwnership row, long head) implements End {}

  /**
   * The owner has shut down, so nothing is appended until the row changes.
   *
   * @param after a position for each writer log. A feed reader that has reached them has the whole
   *     stream
   */
  record SealedEnd(StreamOwnership row, long head, Map<UUID, Long> after) implements End {}

  private final FenceStorage<?> storage;
  private final Seals seals;

  ColdStreams(FenceStorage<?> storage, WriterSettings settings) {
    this.storage = storage;
    this.seals = new Seals(storage, settings);
  }

  /** A state that the stream had after the read of its row began; empty if it needs a claim. */
  CompletionStage<Optional<RecoveredStream>> read(
      CachedStream stream, StreamOwnership row, Preview preview) {
    BiFunction<Tail, End, CompletionStage<Boolean>> check =
        (tail, end) ->
            end instanceof SealedEnd sealed
                ? checkSideBySide(stream, tail, sealed, preview)
                : checkInOrder(stream, tail, end, preview);
    return seals
        .covering(stream.persistenceId, row)
        .thenCompose(seal -> findEnd(stream, row, seal.orElse(null), check))
        .thenApply(end -> end.map(found -> found.state(stream.sizes())));
  }

  /** The state that the last read has found, if the stream still has it. */
  CompletionStage<Optional<RecoveredStream>> readAgain(CachedStream stream, Preview preview) {
    End end = stream.coldEnd();
    if (end == null) {
      return none();
    }
    String id = stream.persistenceId;
    // The row is read last: if later batches were written and deleted, only the row shows it.
    CompletionStage<Tail> later =
        end instanceof SealedEnd
            ? completedFuture(Tail.NONE)
            : storage.readTail(id, end.head(), end.row().deletedTo());
    return later
        .thenCompose(tail ->
            tail.equals(Tail.NONE) ? checkRow(stream, end, preview) : completedFuture(false))
        .thenApply(same -> same ? Optional.of(end.state(stream.sizes())) : Optional.empty());
  }

  /** Empty unless the owner's seal covers the stream, and the stored rows agree with that seal. */
  CompletionStage<Optional<SealedEnd>> findSealedEnd(CachedStream stream, StreamOwnership row) {
    if (stream.coldEnd() instanceof SealedEnd known && known.row().equals(row)) {
      return completedFuture(Optional.of(known));
    }
    BiFunction<Tail, End, CompletionStage<Boolean>> check =
        (tail, end) -> checkInOrder(stream, tail, end, Preview.unused());
    return seals
        .covering(stream.persistenceId, row)
        .thenCompose(seal -> seal.isPresent() ? findEnd(stream, row, seal.get(), check) : none())
        .thenApply(end -> end.filter(SealedEnd.class::isInstance).map(SealedEnd.class::cast));
  }

  /** Reads the tail, and checks the end that it shows. Remembers the result. */
  private CompletionStage<Optional<End>> findEnd(
      CachedStream stream,
      StreamOwnership row,
      @Nullable Seal seal,
      BiFunction<Tail, End, CompletionStage<Boolean>> check) {
    return stream
        .readTail(storage, row)
        .thenCompose(tail -> {
          End end = endOf(row, tail, seal);
          return check
              .apply(tail, end)
              .thenApply(holds -> holds ? Optional.of(end) : Optional.<End>empty());
        })
        .thenApply(end -> {
          stream.foundColdEnd(end.orElse(null));
          return end;
        });
  }

  /** Checks the last batch, the last deletion, and then the row again. */
  private CompletionStage<Boolean> checkInOrder(
      CachedStream stream, Tail tail, End end, Preview preview) {
    return needsNoClaim(stream.persistenceId, tail, end)
        .thenCompose(passed -> passed ? checkRow(stream, end, preview) : completedFuture(false));
  }

  /**
   * Runs the checks in parallel. That is safe for a sealed owner, whose batches were all
   * acknowledged before the tail was read.
   */
  private CompletionStage<Boolean> checkSideBySide(
      CachedStream stream, Tail tail, SealedEnd end, Preview preview) {
    String id = stream.persistenceId;
    return preview.showDuring(
        needsNoClaim(id, tail, end).thenCombine(isUnchanged(id, end.row()), Boolean::logicalAnd),
        end.state(stream.sizes()));
  }

  private CompletionStage<Boolean> checkRow(CachedStream stream, End end, Preview preview) {
    return preview.showDuring(
        isUnchanged(stream.persistenceId, end.row()), end.state(stream.sizes()));
  }

  /** Whether the tail is settled and no deletion is incomplete. The caller checks the row again. */
  private CompletionStage<Boolean> needsNoClaim(String id, Tail tail, End end) {
    return isSettledIfUnchanged(id, end.row(), tail, end instanceof SealedEnd)
        .thenCompose(
            settled -> settled ? isDeletionComplete(id, end.row()) : completedFuture(false));
  }

  private CompletionStage<Boolean> isUnchanged(String id, StreamOwnership row) {
    return storage.readOwnership(id).thenApply(now -> now.filter(row::isUnchangedIn).isPresent());
  }

  /**
   * The end that the row and the tail show. It is sealed if a seal covers the stream, with one
   * exception, a late creation:
   *
   * <ol>
   *   <li>Writer A sends a <em>birth</em>, the bid that creates a stream. The request times out.
   *   <li>A recovers the stream, and finds no row. So the stream is no longer in doubt.
   *   <li>A shuts down. Its seal does not list the stream, and so seems to cover it.
   *   <li>The birth arrives. The row now names A, although A has never owned the stream.
   * </ol>
   *
   * <p>A writer stores a batch only after its birth has won. So if nobody has taken the stream over
   * since its creation ({@code hasOnlyBirths}), the seal counts only if the stream has a batch.
   *
   * @param seal the owner's seal, if it covers the stream
   */
  private static End endOf(StreamOwnership row, Tail tail, @Nullable Seal seal) {
    // settledTo is where the owner's epoch began, or the last deleted event if that is higher.
    long lastSequenceNr = Math.max(row.settledTo(), tail.sequenceNr());
    boolean ownerHasBatch = lastSequenceNr > row.settledTo();
    boolean mayBeLateCreation = !ownerHasBatch && row.hasOnlyBirths();
    if (seal == null || mayBeLateCreation) {
      return new OpenEnd(row, lastSequenceNr);
    }
    // The feed must deliver the previous owners' batches first. After a takeover, the owner's next
    // log row lists positions in their logs, and readers take that row only after reaching them.
    // If the owner has logged a batch of this stream, waiting for its log is therefore enough.
    // Otherwise it may have written no further row, and only the seal has these positions.
    Map<UUID, Long> after = new HashMap<>(ownerHasBatch ? Map.of() : seal.after());
    if (seal.hasRows()) { // in the owner's log
      after.put(row.owner(), seal.logEnd());
    }
    return new SealedEnd(row, lastSequenceNr, Map.copyOf(after));
  }

  /** Whether no claim can remove the tail, provided that a later read finds the row unchanged. */
  private CompletionStage<Boolean> isSettledIfUnchanged(
      String id, StreamOwnership row, Tail tail, boolean isSealed) {
    if (tail.hasHeaderlessRows()) {
      // Incomplete event rows follow the tail. They lack the column `header`, which names a row's
      // batch and writer, so there is no batch to judge.
      return completedFuture(false);
    } else if (tail.sequenceNr() <= row.settledTo()) {
      return completedFuture(true); // No batch follows those that the row proves final.
    }
    CompletionStage<Optional<StoredBatch>> whole =
        tail.single() == null
            ? storage.readWholeTail(id, tail, row.deletedTo())
            : completedFuture(Optional.of(tail.single())); // Its only row is read already.
    return whole.thenCompose(batch ->
        batch.isPresent()
            ? judgeLastBatch(LastBatch.of(batch.get()), row, isSealed)
            : completedFuture(false));
  }

  /** An interrupted deletion needs a claim now: the stream might never be written again. */
  private CompletionStage<Boolean> isDeletionComplete(String id, StreamOwnership row) {
    return row.deletedTo() == 0
        ? completedFuture(true)
        : storage.firstUndeleted(id, row.deletedTo()).thenApply(first -> first == 0); // 0: none
  }

  /**
   * Whether a complete last batch is settled, provided that the row stays unchanged. A
   * transaction's batch needs a stored commit. Any other batch needs a sealed owner, or an epoch
   * that is not revoked. {@code readDirectEvidence} reads that decision or those revocations.
   */
  private CompletionStage<Boolean> judgeLastBatch(
      LastBatch batch, StreamOwnership row, boolean isSealed) {
    return batch
        .readDirectEvidence(storage, isSealed)
        .thenApply(found -> batch.verdictIfUnchanged(row, found) == Verdict.SETTLED);
  }

  private static <T> CompletionStage<Optional<T>> none() {
    return completedFuture(Optional.empty());
  }
}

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
 *   <li>A claim calls {@link #findSealedEnd}. A {@linkplain Sealing seal} records that the owner
 *       has shut down gracefully, which allows a cheap takeover. It is read before the tail.
 * </ul>
 */
final class ColdStreams {
  /** The last settled sequence number of a stream, and the stream's row at that time. */
  sealed interface End {
    StreamOwnership row();

    long head();

    default RecoveredStream state(SizeBound sizes) {
      return new RecoveredStream(
          head(), row().deletedTo(), row().properties(), row().epoch(), sizes);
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
        .thenCompose(
            tail ->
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
        .thenCompose(
            tail -> {
              End end = end(row, tail, seal);
              return check
                  .apply(tail, end)
                  .thenApply(holds -> holds ? Optional.of(end) : Optional.<End>empty());
            })
        .thenApply(
            end -> {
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

  private CompletionStage<Boolean> needsNoClaim(String id, Tail tail, End end) {
    return isSettledIfUnchanged(id, end.row(), tail, end instanceof SealedEnd)
        .thenCompose(
            settled -> settled ? isDeletionComplete(id, end.row()) : completedFuture(false));
  }

  private CompletionStage<Boolean> isUnchanged(String id, StreamOwnership row) {
    return storage.readOwnership(id).thenApply(now -> now.filter(row::isUnchangedIn).isPresent());
  }

  private static End end(StreamOwnership row, Tail tail, @Nullable Seal seal) {
    long head = Math.max(row.settledTo(), tail.sequenceNr()); // settledTo: its head or deletion
    boolean ownerHasBatch = head > row.settledTo();
    // A write that creates the stream may time out and arrive late, after its writer has found no
    // row and forgotten it. The seal then seems to cover a stream that the writer never owned. Only
    // a batch of that writer rules this out.
    if (seal == null || (!ownerHasBatch && row.hasOnlyBirths())) {
      return new OpenEnd(row, head);
    }
    // Feed readers must read the former owners' logs first. The log row of the owner's batch makes
    // them do so. Without a batch, these positions may be only in the seal.
    Map<UUID, Long> after = new HashMap<>(ownerHasBatch ? Map.of() : seal.after());
    if (seal.hasRows()) { // in the owner's log
      after.put(row.owner(), seal.logEnd());
    }
    return new SealedEnd(row, head, Map.copyOf(after));
  }

  /** Whether no claim can remove the tail, provided that a later read finds the row unchanged. */
  private CompletionStage<Boolean> isSettledIfUnchanged(
      String id, StreamOwnership row, Tail tail, boolean isSealed) {
    if (tail.hasHeaderlessRows()) {
      return completedFuture(false); // Such rows are incomplete, and name no batch to judge.
    } else if (tail.sequenceNr() <= row.settledTo()) {
      return completedFuture(true);
    }
    CompletionStage<Optional<StoredBatch>> whole =
        tail.single() == null
            ? storage.readWholeTail(id, tail, row.deletedTo())
            : completedFuture(Optional.of(tail.single())); // Its only row is read already.
    return whole.thenCompose(
        batch ->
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

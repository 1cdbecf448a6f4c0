// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.SizeBound;
import io.holdfast.internal.writerlog.Seal;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Finds the state of a stream that another writer owns, or has {@linkplain Sealing sealed}. Writes
 * nothing. Thread-safe.
 *
 * <p>The reads have this order: the stream's row; the owner's seal; the whole last batch; without a
 * seal, the revocations of that batch; the row again. If the row is unchanged and the batch is not
 * revoked, every later owner keeps the batch, as for {@link SettledReads}. The end is remembered,
 * so that a further read need only find the stream unchanged.
 *
 * <p>Only this plain case is decided. A full {@link Claim} decides all others.
 */
final class ColdStreams {
  /** The settled end that a stream had while it had this row. */
  sealed interface End {
    StreamOwnership row();

    long head();

    default RecoveredStream state(SizeBound sizes) {
      return new RecoveredStream(
          head(), row().deletedTo(), row().properties(), row().epoch(), sizes);
    }
  }

  /** The owner may append after it. */
  record OpenEnd(StreamOwnership row, long head) implements End {}

  /**
   * Nothing follows it until the row changes.
   *
   * @param after a reader that has reached these positions has got the stream up to the head
   */
  record SealedEnd(StreamOwnership row, long head, Map<UUID, Long> after) implements End {}

  private final FenceStorage<?> storage;
  private final Seals seals;

  ColdStreams(FenceStorage<?> storage, WriterSettings settings) {
    this.storage = storage;
    this.seals = new Seals(storage, settings);
  }

  /** A state that the stream had after the read of its row began; empty if it needs a claim. */
  CompletionStage<Optional<RecoveredStream>> read(CachedStream stream, StreamOwnership row) {
    return seals
        .covering(stream.persistenceId, row)
        .thenCompose(seal -> findEnd(stream, row, seal.orElse(null)))
        .thenApply(end -> end.map(found -> found.state(stream.sizes)));
  }

  /** The state that the last read has found, if the stream still has it. */
  CompletionStage<Optional<RecoveredStream>> readAgain(CachedStream stream) {
    End end = stream.coldEnd;
    if (end == null) {
      return none();
    }
    String id = stream.persistenceId;
    // The row is read last, because a deletion may have removed later batches.
    CompletionStage<Tail> later =
        end instanceof SealedEnd
            ? completedFuture(Tail.NONE)
            : storage.readTail(id, end.head(), end.row().deletedTo());
    return later
        .thenCompose(tail -> tail.equals(Tail.NONE) ? storage.readOwnership(id) : none())
        .thenApply(
            now -> now.filter(end.row()::isUnchangedIn).map(same -> end.state(stream.sizes)));
  }

  /** Empty unless the stream is sealed, and as its seal promises. */
  CompletionStage<Optional<SealedEnd>> findSealedEnd(CachedStream stream, StreamOwnership row) {
    if (stream.coldEnd instanceof SealedEnd known && known.row().equals(row)) {
      return completedFuture(Optional.of(known));
    }
    return seals
        .covering(stream.persistenceId, row)
        .thenCompose(seal -> seal.isPresent() ? findEnd(stream, row, seal.get()) : none())
        .thenApply(end -> end.filter(SealedEnd.class::isInstance).map(SealedEnd.class::cast));
  }

  private CompletionStage<Optional<End>> findEnd(
      CachedStream stream, StreamOwnership row, @Nullable Seal seal) {
    String id = stream.persistenceId;
    return stream
        .readTail(storage, row)
        .thenCompose(
            tail ->
                isSettled(id, row, tail, seal != null)
                    .thenCompose(settled -> settled ? isErased(id, row) : completedFuture(false))
                    .thenCompose(plain -> plain ? storage.readOwnership(id) : none())
                    .thenApply(
                        now -> {
                          stream.coldEnd =
                              now.filter(row::isUnchangedIn).isPresent()
                                  ? end(row, tail, seal)
                                  : null;
                          return Optional.ofNullable(stream.coldEnd);
                        }));
  }

  private static End end(StreamOwnership row, Tail tail, @Nullable Seal seal) {
    long known = Math.max(row.head(), row.deletedTo());
    long head = Math.max(known, tail.sequenceNr());
    // A writer forgets a failed birth if it then finds no row. Only a batch shows that a birth won.
    if (seal == null || (head == known && row.hasOnlyBirths())) {
      return new OpenEnd(row, head);
    }
    Map<UUID, Long> after = new HashMap<>(head > known ? Map.of() : seal.after());
    if (seal.hasRows()) {
      after.put(row.owner(), seal.logEnd());
    }
    return new SealedEnd(row, head, Map.copyOf(after));
  }

  private CompletionStage<Boolean> isSettled(
      String id, StreamOwnership row, Tail tail, boolean isSealed) {
    if (tail.hasHeaderlessRows() || tail.sequenceNr() <= Math.max(row.head(), row.deletedTo())) {
      return completedFuture(!tail.hasHeaderlessRows());
    }
    CompletionStage<Optional<StoredBatch>> whole =
        tail.single() == null
            ? storage.settleTail(id, tail, row.deletedTo())
            : completedFuture(Optional.of(tail.single()));
    return whole.thenCompose(
        batch -> batch.isPresent() ? stays(batch.get(), row, isSealed) : completedFuture(false));
  }

  /** A claim must complete an interrupted deletion, because no write may ever follow it. */
  private CompletionStage<Boolean> isErased(String id, StreamOwnership row) {
    return row.deletedTo() == 0
        ? completedFuture(true)
        : storage.firstUndeleted(id, row.deletedTo()).thenApply(first -> first == 0);
  }

  private CompletionStage<Boolean> stays(StoredBatch batch, StreamOwnership row, boolean isSealed) {
    String id = batch.entry().persistenceId();
    long epoch = batch.entry().epoch();
    if (!row.owners().contains(new Owner(batch.writer(), epoch))) {
      return completedFuture(false);
    }
    UUID transaction = batch.transaction();
    if (transaction != null) {
      // A part has passed the fence before its transaction is committed.
      return storage.readDecision(transaction).thenApply(Optional.of(Decision.COMMIT)::equals);
    }
    return isSealed
        ? completedFuture(true)
        : storage
            .readRevocations(batch.writer(), id)
            .thenApply(all -> all.stream().noneMatch(one -> one.covers(id, epoch)));
  }

  private static <T> CompletionStage<Optional<T>> none() {
    return completedFuture(Optional.empty());
  }
}

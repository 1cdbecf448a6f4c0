// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.writerlog.BatchCopy;
import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.StoredBatch;
import io.holdfast.internal.writerlog.WriterLog;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes one batch of events to a stream that this writer owns. The batch is acknowledged after
 * three requests have succeeded:
 *
 * <ol>
 *   <li>Store the events' rows.
 *   <li>Record the batch in the writer log, from which the feed is read. This follows step 1, or
 *       runs beside it for a single event if {@linkplain FenceStorage#logsEarly storage allows
 *       that}.
 *   <li>After step 1, make a <em>fence read</em>, which checks that no other writer has begun to
 *       take the stream over.
 * </ol>
 *
 * <p>The stream is marked as in doubt before the first request. If anything fails, it stays so, and
 * accepts no write until it has been recovered.
 *
 * <p>A rejected event of a persistent actor uses up its sequence number, but storage allows no
 * gaps. If a stream ends at 4 and the batch begins at 7, rows without events, <em>fillers</em>,
 * take 5 and 6. They join the batch if it has room. Otherwise they form separate batches, each
 * acknowledged before the next begins. An empty stream skips a gap of a whole batch or more
 * instead, as if those events were deleted.
 *
 * <p>The journal stores a filler before it reports the rejection, because the actor may then save a
 * snapshot at that number. Without fillers, a gap at the end of a partition would look like the end
 * of the stream. It could also put a previous owner's late batch into a partition that the next
 * owner does not clear.
 */
final class BatchWrite<R> {
  /** Steps 2 and 3 for a batch whose rows are in flight. A transaction orders them differently. */
  @FunctionalInterface
  private interface Acknowledgement {
    /** Calls {@code passFence}, which begins the fence read, only after {@code stored}. */
    CompletionStage<Void> begin(
        LogEntry entry,
        @Nullable BatchCopy copy,
        CompletionStage<?> stored,
        Supplier<CompletionStage<Void>> passFence);
  }

  /** The most sequence numbers that are filled before a batch. Each takes a row. */
  private static final int MAX_GAP = 10_000_000;

  private final FenceStorage<R> storage;
  private final UUID writer;
  private final Bidding bidding;
  private final RowChange change;
  private final Fence fence;
  private final WriterLog log;
  private final int maxBatchSize;
  private final PreparedParts prepared = new PreparedParts();

  BatchWrite(
      FenceStorage<R> storage,
      UUID writer,
      Bidding bidding,
      RowChange change,
      Fence fence,
      WriterLog log,
      WriterSettings settings) {
    this.storage = storage;
    this.writer = writer;
    this.bidding = bidding;
    this.change = change;
    this.fence = fence;
    this.log = log;
    this.maxBatchSize = settings.maxBatchSize();
  }

  CompletionStage<Void> run(CachedStream stream, Batch<R> batch) {
    Acknowledgement logAndFence =
        (entry, copy, stored, passFence) ->
            storage.logsEarly(entry.lastSequenceNr() - entry.firstSequenceNr() + 1)
                ? log.appendEarly(entry, copy, stored, passFence)
                : stored.thenCompose(rows -> log.append(entry, copy, passFence.get()));
    return placeAndWrite(stream, batch, logAndFence);
  }

  /**
   * Writes a transaction's batch, and logs it only after the commit. After an abort, the stream
   * stays in doubt, and the next claim deletes the batch's rows. Until then, their sequence numbers
   * cannot be reused.
   */
  CompletionStage<Void> prepare(
      CachedStream stream, Batch<R> part, Supplier<CompletionStage<Decision>> decision) {
    UUID transaction = requireNonNull(part.transaction());
    Acknowledgement logAfterCommit =
        (entry, copy, stored, passFence) ->
            stored
                .thenCompose(rows -> passFence.get())
                .thenCompose(passed ->
                    prepared.onDecision(
                        transaction,
                        decision,
                        decided ->
                            decided == Decision.COMMIT
                                ? log.append(entry, copy, /* fenced= */ completedFuture(null))
                                : failedFuture(aborted(part))));
    return placeAndWrite(stream, part, logAfterCommit);
  }

  private static StorageException aborted(Batch<?> part) {
    return new StorageException(
        "transaction %s was aborted, so its events of stream '%s' are not stored"
            .formatted(part.transaction(), part.persistenceId()),
        Effect.NONE);
  }

  /** Refuses a batch that overlaps the stream or is too far ahead. An empty stream skips ahead. */
  private CompletionStage<Void> placeAndWrite(
      CachedStream stream, Batch<R> batch, Acknowledgement acknowledgement) {
    long next = stream.highestSequenceNr() + 1;
    if (batch.firstSequenceNr() < next) {
      return misplaced(stream, batch, "another actor wrote to this stream; recover it first");
    }
    long gap = batch.firstSequenceNr() - next;
    boolean isStreamEmpty = stream.highestSequenceNr() == stream.deletedTo();
    if (gap >= maxBatchSize && isStreamEmpty) {
      CompletionStage<Void> deletedRowsRemoved = change.purge(stream);
      return StorageException.withoutEffect(
              deletedRowsRemoved.thenCompose(done -> change.skipTo(stream, next + gap - 1)))
          .thenCompose(advanced -> placeAndWrite(advanced, batch, acknowledgement));
    }
    if (gap > MAX_GAP) {
      String why =
          String.format(
              Locale.ROOT,
              "at most %,d sequence numbers may be missing between two events. If a snapshot has the state, delete the earlier events first (Cleanup.deleteAllEvents)",
              MAX_GAP);
      return misplaced(stream, batch, why);
    }
    return write(stream, batch, next, acknowledgement);
  }

  /**
   * Creates the stream if it is new, writes the batch, and updates the cache. It sets two marks on
   * the cached stream:
   *
   * <ul>
   *   <li>{@code beginWrite} puts the stream in doubt, before any request. Only a success removes
   *       this mark, with {@code endWrite}.
   *   <li>{@code beginBatch} records the batch's epoch, which a new stream has only after its
   *       creation. The writer removes no revocation of that epoch from its inbox meanwhile. {@code
   *       endBatch} removes this mark after a failure, too.
   * </ul>
   */
  private CompletionStage<Void> write(
      CachedStream stream, Batch<R> batch, long next, Acknowledgement acknowledgement) {
    stream.beginWrite();
    SizeBound sizes = stream.sizes().then(storage.sizesOf(batch)); // lets readers reserve less
    return StorageException.withoutEffect(bidding.createIfNew(stream))
        .thenCompose(tenure -> { // This writer's ownership of the stream, with its epoch.
          stream.beginBatch(tenure.epoch());
          return insert(stream, batch.with(sizes), next, tenure.epoch(), acknowledgement)
              .whenComplete((done, failure) -> {
                stream.endBatch();
                if (failure == null) {
                  stream.setSizes(sizes);
                  stream.setLastAuthor(batch.author());
                  stream.endWrite(tenure, stream.content().withHighest(batch.lastSequenceNr()));
                  // Lets the node notice if Cassandra later loses this batch.
                  stream.reportTo(storage, batch.transaction());
                }
              });
        });
  }

  /**
   * A copy of the batch for readers of the feed. Null if the feed is off, or if the stream has had
   * a deletion, because only a stream's first deletion removes copies.
   */
  private @Nullable BatchCopy copy(
      CachedStream stream, Batch<R> batch, LogEntry entry, long position) {
    boolean mayCopy = stream.deletedTo() == 0 && position != StoredBatch.UNLOGGED;
    ByteBuffer bytes = mayCopy ? storage.copyOf(batch, entry) : null;
    return bytes == null
        ? null
        : new BatchCopy(entry.copiedAt(new CopyPlace(writer, position)), bytes);
  }

  private static <T> CompletionStage<T> misplaced(CachedStream stream, Batch<?> batch, String why) {
    return failedFuture(
        new StorageException(
            "stream '%s' stands at %s, but a write begins at %s: %s"
                .formatted(
                    stream.persistenceId, stream.highestSequenceNr(), batch.firstSequenceNr(), why),
            Effect.NONE));
  }

  /** Writes from {@code next}, the first number without a row: any fillers, and then the batch. */
  private CompletionStage<Void> insert(
      CachedStream stream, Batch<R> batch, long next, long epoch, Acknowledgement acknowledgement) {
    Moment issued = fence.now(); // The fence fails a request that is too old.
    boolean hasEvents = !batch.rows().isEmpty(); // A batch may consist of fillers.
    boolean hasRoomForFillers = batch.lastSequenceNr() - next < maxBatchSize;
    if (hasEvents && hasRoomForFillers) {
      LogEntry entry = batch.entry(next, epoch);
      // The log supplies its next position, which the rows store, and learns the outcome.
      return log.issue(
          entry,
          storage.timesOf(batch),
          position ->
              acknowledgement.begin(
                  entry,
                  copy(stream, batch, entry, position),
                  /* stored= */ storage.insert(batch, next, epoch, writer, position),
                  /* passFence= */ () -> fence.pass(stream, epoch, issued)));
    }
    long lastFiller = hasEvents ? batch.firstSequenceNr() - 1 : batch.lastSequenceNr();
    long fillTo = Math.min(lastFiller, next + maxBatchSize - 1);
    CompletionStage<Void> filled = insertFillers(stream, next, fillTo, epoch, issued);
    return StorageException.withoutEffect(filled) // No event has been sent yet.
        .thenCompose(done ->
            fillTo == batch.lastSequenceNr()
                ? completedFuture(null)
                : insert(stream, batch, fillTo + 1, epoch, acknowledgement));
  }

  private CompletionStage<Void> insertFillers(
      CachedStream stream, long from, long to, long epoch, Moment issued) {
    LogEntry fillers = new LogEntry(stream.persistenceId, from, to, epoch, Set.of(), Set.of());
    return log.issue(
        fillers,
        position ->
            storage
                .fill(stream.persistenceId, from, to, epoch, writer, position)
                .thenCompose(stored -> log.append(fillers, fence.pass(stream, epoch, issued))));
  }
}

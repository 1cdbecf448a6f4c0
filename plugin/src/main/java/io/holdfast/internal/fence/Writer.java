// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.StorageException.Effect;
import io.holdfast.internal.StreamTakenException;
import io.holdfast.internal.writerlog.CommitLog;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogProof;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The part of one journal instance in the protocol. It owns streams, each in an epoch, and writes
 * to no others.
 *
 * <p>Operations on one stream run one at a time, in the order of the calls. This includes
 * operations of an earlier incarnation of the stream's actor: a recovery that is requested while a
 * write is in flight begins when the write has ended. Operations on different streams run in
 * parallel, and share fence reads and revocations. Thread-safe; no method blocks; stages that fail
 * do so with a {@link StorageException}.
 *
 * <p>Any failure after a request was sent leaves its stream in doubt. A stream in doubt accepts no
 * write until a recovery has claimed it with a new epoch, even if this writer still owns it: the
 * lost write may take effect later, and must not meet a row of its own epoch. A stream that another
 * writer is known to have revoked is treated the same.
 *
 * @param <R> an event's row, opaque to the protocol
 */
public final class Writer<R> {
  private final UUID id;
  private final FenceStorage<R> storage;
  private final WriterListener listener;
  private final StreamCache cache;
  private final CommitLog log;
  private final Claim claim;
  private final Creation creation;
  private final Fence fence;
  private final BatchWrite<R> batchWrite;
  private final StreamChange streamChange;

  /** The former writer. Its streams are taken over with the next request, without a recovery. */
  private volatile @Nullable Writer<R> predecessor;

  /** The state of a stream, and the epoch in which its owner knows that state. */
  private record Standing(long epoch, RecoveredStream state) {}

  /** The arguments of {@link #change(String, long, Optional)}. */
  public record Change(long deleteTo, Optional<String> properties) {}

  /**
   * @param id a fresh time UUID
   */
  public Writer(
      UUID id,
      FenceStorage<R> storage,
      Clocks clocks,
      WriterSettings settings,
      WriterListener listener) {
    this(id, storage, clocks, settings, listener, null);
  }

  /**
   * Creates a writer that replaces another one for the same actors. The other one gets no more
   * operations.
   *
   * @param id a fresh time UUID
   * @param predecessor the replaced writer; its operations that are in flight continue
   */
  public Writer(
      UUID id,
      FenceStorage<R> storage,
      Clocks clocks,
      WriterSettings settings,
      WriterListener listener,
      @Nullable Writer<R> predecessor) {
    this.id = id;
    this.predecessor = predecessor;
    if (predecessor != null) {
      predecessor.predecessor = null;
    }
    this.storage = storage;
    this.listener = listener;
    this.cache = new StreamCache(settings.maxRememberedStreams());
    this.fence = new Fence(storage, id, cache, clocks, settings, listener);
    this.log =
        new CommitLog(
            storage, id, clocks, settings.maxOpenLogRows(), listener::logged, fence::confirmLog);
    this.claim = new Claim(storage, id, clocks, log, settings, listener);
    this.creation = new Creation(storage, id, clocks, claim);

    this.streamChange = new StreamChange(storage, id, creation, fence, listener);
    this.batchWrite = new BatchWrite<>(storage, id, creation, streamChange, fence, log, settings);
  }

  public UUID id() {
    return id;
  }

  /** Whether a stream's row names this writer, or its predecessor. */
  public boolean isNamedIn(StreamOwnership row) {
    Writer<R> former = predecessor;
    return row.isOwnedBy(id) || (former != null && row.isOwnedBy(former.id));
  }

  /**
   * Makes this writer the owner of the stream, and returns the stream's state. All events up to
   * {@code highestSequenceNr} are settled: no late write of another writer will change or hide
   * them.
   */
  public CompletionStage<RecoveredStream> recover(String persistenceId) {
    Moment asked = fence.now();
    return inOrder(persistenceId, stream -> own(stream, asked).thenApply(CachedStream::recovered));
  }

  /**
   * Like {@link #recover}, for a caller that expects the stream to be new and will write to it
   * next. If the stream is new, it may be {@linkplain Creation created} now, which saves a read.
   */
  public CompletionStage<RecoveredStream> recoverNew(String persistenceId) {
    Moment asked = fence.now();
    return inOrder(
        persistenceId,
        stream ->
            creation
                .recoverNew(stream, () -> own(stream, asked))
                .thenApply(CachedStream::recovered));
  }

  /**
   * Uses the remembered state if a fence read finds that this writer still owns the stream.
   * Otherwise loads the stream.
   */
  private CompletionStage<CachedStream> own(CachedStream stream, Moment asked) {
    CompletionStage<Boolean> owned =
        stream.known && stream.epoch > 0 && !mustBeClaimed(stream)
            ? fence.isOwned(stream, stream.epoch, asked)
            : completedFuture(false);
    return owned.thenCompose(mine -> mine ? completedFuture(stream) : load(stream, true));
  }

  /**
   * The state of a stream that this writer has recovered. Its events stay settled if the stream is
   * lost since, so a replay need not fail for that.
   */
  public CompletionStage<RecoveredStream> current(String persistenceId) {
    return inOrder(
        persistenceId,
        stream ->
            stream.known && !stream.inDoubt
                ? completedFuture(stream.recovered())
                : loaded(stream).thenApply(CachedStream::recovered));
  }

  /**
   * Completes if this writer owned the stream at some moment after the call. Then the state that
   * the stream's actor knew at the time of the call was the truth. Fails if the stream was lost or
   * must be recovered.
   */
  public CompletionStage<Void> confirm(String persistenceId) {
    Moment asked = fence.now();
    CachedStream stream = cache.acquire(persistenceId);
    return stream
        .enqueue(() -> reloaded(stream).thenApply(s -> s.epoch))
        .thenCompose(epoch -> epoch == 0 ? completedFuture(null) : fence.pass(stream, epoch, asked))
        .whenComplete((result, failure) -> cache.release(stream));
  }

  /**
   * Writes batches of one stream, one after the other. If the stage completes, all batches are
   * stored and this writer still owned the stream. If it fails, the exception's effect says whether
   * anything may be stored; this may be only the first of the batches.
   *
   * <p>The batches have their place in the stream's order from this call on, even if they are
   * supplied later. No other operation on the stream runs before the last of them.
   *
   * @param batches completes with the batches; the stream waits until then
   */
  public CompletionStage<Void> write(
      String persistenceId, CompletionStage<List<Batch<R>>> batches) {
    return inOrder(persistenceId, stream -> batches.thenCompose(all -> write(stream, all, 0)));
  }

  private CompletionStage<Void> write(CachedStream stream, List<Batch<R>> batches, int next) {
    if (next == batches.size()) {
      return completedFuture(null);
    }
    CompletionStage<Void> written =
        loadedForWrite(stream).thenCompose(known -> batchWrite.run(known, batches.get(next)));
    if (next > 0) {
      // The batches before this one are stored, so the request as a whole has had an effect.
      written = StorageException.ofUnknownEffect(written);
    }
    return written.thenCompose(done -> write(stream, batches, next + 1));
  }

  /**
   * Writes a batch as the stream's part of a transaction: an append to several streams, all or
   * none. The stream then waits for the decision; no other operation on it runs before that. The
   * stage completes when the transaction is committed and the part is logged. It fails with effect
   * {@code NONE} if the transaction is aborted.
   *
   * <p>A stream takes part in a transaction at most once. If it may have begun to, it needs another
   * transaction to try again.
   *
   * @param part names the transaction
   * @param prepared is called when the part is prepared: it will be history if the transaction is
   *     committed, whatever happens to this writer. Only then may the transaction be committed. The
   *     stage completes with the decision, or fails if nobody tells it in time. Then this writer
   *     aborts the transaction, unless it is decided
   */
  public CompletionStage<Void> prepare(
      Batch<R> part, Supplier<CompletionStage<Decision>> prepared) {
    UUID transaction = requireNonNull(part.transaction(), "transaction");
    return inOrder(
        part.persistenceId(),
        stream ->
            loadedForWrite(stream)
                .thenCompose(
                    known ->
                        batchWrite.prepare(known, part, () -> decision(transaction, prepared))));
  }

  /**
   * Keeps the stream as it is until a transaction is decided that depends on its version, but does
   * not append to it. Completes with the decision, whichever it is.
   *
   * @param sequenceNr the stream's highest sequence number, as the stream's actor knows it
   * @param prepared as for {@link #prepare}
   */
  public CompletionStage<Void> check(
      String persistenceId,
      long sequenceNr,
      UUID transaction,
      Supplier<CompletionStage<Decision>> prepared) {
    return inOrder(
        persistenceId,
        stream ->
            loaded(stream)
                .thenCompose(
                    known ->
                        known.highestSequenceNr == sequenceNr
                            ? streamChange
                                .claimed(known)
                                .thenCompose(own -> hold(own, transaction, prepared))
                            : failedFuture(
                                new StorageException(
                                    "stream '%s' stands at %s, but a transaction depends on %s: another actor wrote to this stream; recover it first"
                                        .formatted(
                                            persistenceId, known.highestSequenceNr, sequenceNr),
                                    Effect.NONE))));
  }

  /**
   * Records the check in the stream's row, so that a writer that takes the stream decides the
   * transaction before it changes anything.
   */
  private CompletionStage<Void> hold(
      CachedStream stream, UUID transaction, Supplier<CompletionStage<Decision>> prepared) {
    stream.inDoubt = true;
    return storage
        .recordCheck(stream.persistenceId, transaction, stream.epoch)
        .thenCompose(
            recorded -> recorded ? decision(transaction, prepared) : lost(stream, listener))
        .thenAccept(decided -> stream.inDoubt = false);
  }

  private CompletionStage<Decision> decision(
      UUID transaction, Supplier<CompletionStage<Decision>> prepared) {
    return StorageException.ofUnknownEffect(
        prepared.get().exceptionallyCompose(untold -> storage.decide(transaction, Decision.ABORT)));
  }

  /**
   * Makes a write of a durable state, which is no stream and has no owner. The log has the write
   * before it is made. So readers of the log learn of each write, whatever happens to this writer.
   *
   * @param entry an entry {@linkplain LogEntry#ofState of a state}
   * @param write is called when the entry is stored
   * @return the result of {@code write}; fails with effect {@code NONE} if the write was not made
   */
  public <T> CompletionStage<T> writeState(LogEntry entry, Supplier<CompletionStage<T>> write) {
    return log.issue(
        entry,
        position ->
            StorageException.withoutEffect(
                    log.append(entry, completedFuture(null)).thenCompose(stored -> log.confirm()))
                .thenCompose(logged -> write.get()));
  }

  /**
   * Deletes events up to {@code toSequenceNr}, but at most up to the highest sequence number. The
   * highest sequence number itself is remembered. Repeating a deletion is harmless, and completes
   * one that failed half-way.
   */
  public CompletionStage<Void> deleteTo(String persistenceId, long toSequenceNr) {
    Moment asked = fence.now();
    return inOrder(
        persistenceId,
        stream ->
            reloaded(stream)
                .thenCompose(known -> streamChange.delete(known, toSequenceNr, asked))
                .thenApply(deleted -> null));
  }

  /**
   * Deletes events as {@link #deleteTo} does and replaces the stream's properties, both in one
   * step. If another writer takes the stream, it knows every change that was made before. A change
   * that was not made before will never be made. If the stage completes, this writer owned the
   * stream at some moment after the call, also if there was nothing to change.
   *
   * @param deleteTo 0 for no deletion
   * @param properties empty to leave them unchanged
   */
  public CompletionStage<RecoveredStream> change(
      String persistenceId, long deleteTo, Optional<String> properties) {
    return change(persistenceId, stream -> completedFuture(new Change(deleteTo, properties)));
  }

  /** Makes a change that depends on the stream. No other operation on it runs in between. */
  public CompletionStage<RecoveredStream> change(
      String persistenceId, Function<RecoveredStream, CompletionStage<Change>> decide) {
    Moment asked = fence.now();
    return inOrder(
        persistenceId,
        stream ->
            reloaded(stream)
                .thenCompose(
                    known ->
                        decide
                            .apply(known.recovered())
                            .thenCompose(
                                change ->
                                    streamChange.run(
                                        known, change.deleteTo(), change.properties(), asked)))
                .thenApply(changed -> stream.recovered()));
  }

  /**
   * Lets a stream that has no events go on after a later sequence number, as if there had been
   * events that are deleted. This is for copies of streams. Fails with effect {@code NONE} if the
   * stream has events.
   *
   * @param sequenceNr the next event gets the number after this one
   */
  public CompletionStage<RecoveredStream> skipTo(String persistenceId, long sequenceNr) {
    return inOrder(
        persistenceId,
        stream ->
            loadedForWrite(stream)
                .thenCompose(known -> streamChange.skipTo(known, sequenceNr))
                .thenApply(CachedStream::recovered));
  }

  /**
   * Must be called every few seconds. Reads the inbox if no other operation does, and cleans it up.
   * Tells the readers of the log that this writer is alive, and the listener if the log is stuck.
   * Completes deletions that failed half-way.
   */
  public CompletionStage<Void> maintain() {
    log.problem().ifPresent(listener::logStuck);
    return fence
        .maintain()
        .thenCompose(done -> log.maintain())
        .thenCompose(done -> eraseHalfDeleted());
  }

  /**
   * Should be called before {@link #close}, if there is time, when nothing is in flight any more.
   * It tells readers that the log is complete. Later writes fail.
   */
  public CompletionStage<Void> end() {
    return log.end();
  }

  /**
   * Like {@link #end()}, but the writer is retired only after its doubts are settled.
   *
   * @param settle gets the streams in doubt, when this writer can store no more batches
   */
  public CompletionStage<Void> end(Function<List<String>, CompletionStage<Void>> settle) {
    return log.end(
        () -> {
          Queue<String> inDoubt = new ConcurrentLinkedQueue<>();
          return CompletableFuture.allOf(
                  cache.pinned().stream()
                      .map(
                          stream ->
                              stream.enqueue(
                                  () ->
                                      completedFuture(
                                          stream.inDoubt && inDoubt.add(stream.persistenceId))))
                      .toArray(CompletableFuture<?>[]::new))
              .thenCompose(idle -> settle.apply(List.copyOf(inDoubt)));
        });
  }

  /** The streams in doubt that nobody is recovering. The feed may lack their last batches. */
  public Set<Doubt> doubts() {
    return cache.pinned().stream()
        .flatMap(stream -> stream.doubt().stream())
        .collect(Collectors.toSet());
  }

  /** Must be called when the writer is no longer used. From now on it retries no failed request. */
  public void close() {
    log.close();
  }

  /**
   * Whether this writer was cut off from its inbox for so long that it can never confirm anything
   * again. A new writer must take its place, and will claim each stream at its next recovery.
   */
  public boolean isExpired() {
    return fence.isExpired() || log.isExpired();
  }

  /**
   * Whether this writer has lost so many streams that the tombstones of their revocations make
   * fence reads slow. A new writer should take its place, with this one as its predecessor.
   * Operations that are in flight continue.
   */
  public boolean isInboxFull() {
    return fence.isInboxFull();
  }

  /**
   * Whether this writer has noticed a {@link LogClosing}, and so acknowledges nothing more. A new
   * writer must take its place, with this one as its predecessor.
   */
  public boolean isLogClosed() {
    return fence.isLogClosed();
  }

  /** Logs the unproved batches of a stream again, without a claim. They must be history. */
  CompletionStage<Void> logAgain(LogProof.Result proof) {
    log.addDependencies(proof.after());
    return log.adopt(proof.unproved());
  }

  /** For tests. */
  StreamCache cache() {
    return cache;
  }

  /** For tests. */
  Creation creation() {
    return creation;
  }

  /** For tests. */
  CommitLog log() {
    return log;
  }

  /** For tests. */
  Fence fence() {
    return fence;
  }

  /** The revocations that were read but not removed yet. For tests. */
  List<UUID> openRevocations() {
    return fence.openRevocations();
  }

  /**
   * Returns the stream, and reads it again if it was forgotten. Only a recovery takes over a
   * stream.
   */
  private CompletionStage<CachedStream> loaded(CachedStream stream) {
    if (mustBeClaimed(stream)) {
      return refuse(stream);
    }
    return stream.known ? completedFuture(stream) : load(stream, false);
  }

  /**
   * Like {@link #loaded}, but reads a stream again that was new. No revocation says that another
   * writer has created it. A doubt stays: the row of a stream that this writer has begun to create
   * may be stored later.
   */
  private CompletionStage<CachedStream> reloaded(CachedStream stream) {
    return StorageException.withoutEffect(
        stream.epoch == 0 && !stream.inDoubt ? load(stream, false) : loaded(stream));
  }

  private CompletionStage<CachedStream> loadedForWrite(CachedStream stream) {
    return StorageException.withoutEffect(loaded(stream));
  }

  private static boolean mustBeClaimed(CachedStream stream) {
    return stream.inDoubt || (stream.known && stream.isLost(stream.epoch));
  }

  private CompletionStage<CachedStream> load(CachedStream stream, boolean mayClaim) {
    return storage
        .readOwnership(stream.persistenceId)
        .thenCompose(
            row -> {
              if (row.isEmpty()) {
                return completedFuture(stream.becomeNew());
              }
              StreamOwnership current = row.get();
              if (current.isOwnedBy(id) && !stream.inDoubt && !stream.isLost(current.epoch())) {
                return goOn(stream, current, mayClaim);
              }
              return mayClaim ? claim.run(stream, current) : follow(stream, current);
            });
  }

  /**
   * Claims a stream that the predecessor owns and knows. The stream's actor needs no recovery if
   * nothing has happened to the stream meanwhile. Fails for all other streams.
   */
  private CompletionStage<CachedStream> follow(CachedStream stream, StreamOwnership current) {
    Writer<R> former = predecessor;
    return former == null || stream.inDoubt || !current.isOwnedBy(former.id)
        ? refuse(stream)
        : former
            .standing(stream.persistenceId)
            .thenCompose(
                known ->
                    known.epoch() == current.epoch()
                        ? claim
                            .run(stream, current)
                            .thenCompose(claimed -> unchanged(claimed, known))
                        : refuse(stream));
  }

  /**
   * The state of a stream after all operations that are in flight on it. Fails if the stream must
   * be recovered.
   */
  private CompletionStage<Standing> standing(String persistenceId) {
    return inOrder(
        persistenceId,
        stream -> loaded(stream).thenApply(known -> new Standing(known.epoch, known.recovered())));
  }

  /** An owner in between may have given answers without changing the stream. */
  private CompletionStage<CachedStream> unchanged(CachedStream stream, Standing known) {
    if (stream.replacedEpoch == known.epoch() && stream.recovered().equals(known.state())) {
      return completedFuture(stream);
    }
    stream.inDoubt = true;
    return lost(stream, listener);
  }

  private <T> CompletionStage<T> refuse(CachedStream stream) {
    return stream.inDoubt
        ? failedFuture(
            new StorageException(
                "an earlier request to stream '%s' has an unknown outcome; recover the stream first"
                    .formatted(stream.persistenceId),
                Effect.NONE))
        : lost(stream, listener);
  }

  /** Fails, because another writer has taken the stream. */
  static <T> CompletionStage<T> lost(CachedStream stream, WriterListener listener) {
    listener.lost(stream.persistenceId);
    return failedFuture(
        new StreamTakenException(
            "stream '%s' was taken by another writer; recover it first"
                .formatted(stream.persistenceId),
            Effect.NONE));
  }

  /**
   * Reads the state of a forgotten stream. The ownership is read again after the tail: if another
   * writer has claimed the stream in between, its events may not be settled, and are left to a
   * claim.
   */
  private CompletionStage<CachedStream> goOn(
      CachedStream stream, StreamOwnership current, boolean mayClaim) {
    String persistenceId = stream.persistenceId;
    if (stream.known && stream.epoch == current.epoch()) {
      return completedFuture(stream);
    }
    return storage
        .readTail(persistenceId, current.head(), current.deletedTo())
        .thenCompose(
            tail ->
                storage
                    .readOwnership(persistenceId)
                    .thenCompose(
                        still -> {
                          if (!still.equals(Optional.of(current))) {
                            return load(stream, mayClaim);
                          }
                          if (tail.hasHeaderlessRows()) {
                            // The next batch would merge with them in this epoch.
                            return mayClaim ? claim.run(stream, current) : refuse(stream);
                          }
                          return completedFuture(remember(stream, current, tail));
                        }));
  }

  private static CachedStream remember(CachedStream stream, StreamOwnership current, Tail tail) {
    long settled = Math.max(current.head(), current.deletedTo());
    long highest = Math.max(tail.sequenceNr(), settled);
    stream.claimed = current.isClaimed();
    // A stream with an incomplete deletion is never forgotten.
    return stream.isErased()
        ? stream.become(current.epoch(), highest, current.deletedTo(), current.properties())
        : stream.change(current.epoch(), highest, current.deletedTo(), current.properties());
  }

  private CompletionStage<Void> eraseHalfDeleted() {
    CompletionStage<Void> all = completedFuture(null);
    for (String persistenceId : cache.halfDeleted()) {
      all =
          all.thenCompose(done -> inOrder(persistenceId, streamChange::erase))
              .exceptionally(later -> null);
    }
    return all;
  }

  private <T> CompletionStage<T> inOrder(
      String persistenceId, Function<CachedStream, CompletionStage<T>> operation) {
    CachedStream stream = cache.acquire(persistenceId);
    return stream
        .enqueue(() -> operation.apply(stream))
        .whenComplete((result, failure) -> cache.release(stream));
  }
}

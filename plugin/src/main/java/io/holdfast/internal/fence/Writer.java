// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogProof;
import io.holdfast.internal.writerlog.WriterLog;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes to streams for one journal instance, and makes sure that no two nodes acknowledge
 * conflicting writes. This is the entry point of the fencing protocol. Thread-safe; no method
 * blocks; stages fail with a {@link StorageException}.
 *
 * <p>A writer writes only to streams that it owns. Each period of ownership has a number, the
 * <em>epoch</em>. To take a stream over, a writer <em>claims</em> it, which revokes the previous
 * owner. After each write, a <em>fence read</em> checks that no revocation has arrived. Each batch
 * is also recorded in the writer's log, from which the feed of all events is read.
 *
 * <p>Operations on one stream run one at a time, in the order of the calls, even across restarts of
 * the stream's actor. Operations on different streams run in parallel, and share fence reads.
 *
 * <p>Any failure after a request was sent leaves its stream <em>in doubt</em>. Such a stream
 * accepts no write until a recovery has claimed it with a new epoch, even if this writer still owns
 * it: the lost write may take effect later, and must not collide with a row of the same epoch. A
 * revoked stream is treated the same way.
 *
 * <p>Before it changes a stream, an operation gets its state from the {@link StreamLoader}. {@code
 * loaded} reads it unless it is cached, and fails if it needs a recovery. {@code loadedForWrite}
 * reports each failure as "nothing stored". {@code reloaded} also rereads a stream that was absent.
 *
 * @param <R> an event's row, opaque to the protocol
 */
public final class Writer<R> {
  private final UUID id;
  private final FenceStorage<R> storage;
  private final WriterListener listener;
  private final StreamCache cache;
  private final WriterLog log;
  private final StreamLoader loader;
  private final Fence fence;
  private final BatchWrite<R> batchWrite;
  private final RowChange rowChange;
  private final Sealing sealing;

  /**
   * The arguments of {@link #change(String, long, Optional)}.
   *
   * @param truncation empty to leave it unchanged
   */
  public record Change(
      long deleteTo, Optional<String> properties, Optional<Truncation> truncation) {
    public Change(long deleteTo, Optional<String> properties) {
      this(deleteTo, properties, Optional.empty());
    }
  }

  public Writer(
      UUID id,
      FenceStorage<R> storage,
      Clocks clocks,
      WriterSettings settings,
      WriterListener listener) {
    this(id, storage, clocks, settings, listener, /* predecessor= */ null);
  }

  /**
   * Creates a writer whose {@code id} is a fresh time UUID. It replaces the predecessor for the
   * same actors. The predecessor gets no more operations, but those in flight continue.
   */
  public Writer(
      UUID id,
      FenceStorage<R> storage,
      Clocks clocks,
      WriterSettings settings,
      WriterListener listener,
      @Nullable Writer<R> predecessor) {
    this.id = id;
    this.storage = storage;
    this.listener = listener;
    this.cache = new StreamCache(settings.cacheSize());
    this.fence = new Fence(storage, id, cache, clocks, settings, listener);
    this.log =
        new WriterLog(
            storage,
            id,
            clocks,
            settings.maxOpenLogRows(),
            settings.minVoidDelay(),
            listener::logged,
            fence::confirmLog);
    Bidding bidding = new Bidding(storage, id, clocks, log);
    ColdStreams cold = new ColdStreams(storage, settings);
    Claim claim = new Claim(storage, id, clocks, log, cold, bidding, settings, listener);
    this.loader =
        new StreamLoader(
            storage,
            id,
            cache,
            fence,
            cold,
            claim,
            listener,
            predecessor == null ? null : predecessor.loader);
    this.rowChange = new RowChange(storage, id, bidding, claim, fence, listener);
    this.batchWrite = new BatchWrite<>(storage, id, bidding, rowChange, fence, log, settings);
    this.sealing = new Sealing(storage, id, cache, log);
  }

  public UUID id() {
    return id;
  }

  /** Whether a stream's row names this writer or its predecessor as the only possible owner. */
  public boolean isNamedIn(StreamOwnership row) {
    return loader.isOwner(row);
  }

  /**
   * Makes this writer the owner of the stream, and returns the stream's state. All events up to
   * {@code highestSequenceNr} are settled: no late write of another writer will change or hide
   * them.
   */
  public CompletionStage<RecoveredStream> recover(String persistenceId) {
    Moment asked = fence.now();
    return inOrder(
        persistenceId, stream -> loader.own(stream, asked).thenApply(CachedStream::recovered));
  }

  /**
   * Returns a state that the stream had at some moment during the call, with only settled events.
   * If another writer owns the stream and its last batch is settled, this writes nothing. Otherwise
   * it {@linkplain #recover recovers} the stream.
   */
  public CompletionStage<FoundStream> read(String persistenceId, Preview preview) {
    Moment asked = fence.now();
    return cache.inOrder(
        persistenceId,
        stream -> admit(stream, /* isWrite= */ false, known -> loader.read(known, asked, preview)));
  }

  /**
   * The state of a stream that this writer has recovered. Its events stay settled if the stream is
   * lost since, so a replay need not fail for that.
   */
  public CompletionStage<RecoveredStream> current(String persistenceId) {
    return cache.inOrder(
        persistenceId,
        stream ->
            stream.isKnown()
                ? completedFuture(stream.recovered())
                : sealing.admit(stream, loader::loaded).thenApply(CachedStream::recovered));
  }

  /**
   * Completes if this writer owned the stream at some moment after the call, which proves that the
   * actor's state at the time of the call was current. Fails if the stream was lost or must be
   * recovered.
   */
  public CompletionStage<Void> confirm(String persistenceId) {
    Moment asked = fence.now();
    // Not inOrder: later operations need not wait for the fence read.
    CachedStream stream = cache.acquire(persistenceId);
    return stream
        .enqueue(() ->
            admit(stream, /* isWrite= */ false, loader::reloaded).thenApply(CachedStream::epoch))
        // Epoch 0 means that the stream does not exist, so there is no ownership to confirm.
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
   */
  public CompletionStage<Void> write(
      String persistenceId, CompletionStage<List<Batch<R>>> batches) {
    return inOrder(persistenceId, stream -> batches.thenCompose(all -> writeFrom(stream, all, 0)));
  }

  /**
   * Like {@link #write(String, CompletionStage)}, but first shows the stream to a check. No other
   * operation on it runs in between. If the check fails, so does the stage, and nothing is written.
   */
  public CompletionStage<Void> write(
      String persistenceId,
      CompletionStage<List<Batch<R>>> batches,
      Function<RecoveredStream, CompletionStage<?>> check) {
    return inOrder(
        persistenceId, stream -> batches.thenCompose(all -> checkAndWrite(stream, all, check)));
  }

  private CompletionStage<Void> checkAndWrite(
      CachedStream stream,
      List<Batch<R>> batches,
      Function<RecoveredStream, CompletionStage<?>> check) {
    return batches.isEmpty()
        ? completedFuture(null)
        : loadedForBatch(stream)
            .thenCompose(known -> check.apply(known.recovered()))
            .thenCompose(passed -> writeFrom(stream, batches, 0));
  }

  private CompletionStage<Void> writeFrom(CachedStream stream, List<Batch<R>> batches, int next) {
    if (next == batches.size()) {
      return completedFuture(null);
    }
    CompletionStage<Void> written =
        loadedForBatch(stream).thenCompose(known -> batchWrite.run(known, batches.get(next)));
    if (next > 0) {
      // The batches before this one are stored, so the request as a whole has had an effect.
      written = StorageException.ofUnknownEffect(written);
    }
    return written.thenCompose(done -> writeFrom(stream, batches, next + 1));
  }

  /**
   * Registers this writer first, so that an operator's command that locks the store can stop it.
   */
  private CompletionStage<CachedStream> loadedForBatch(CachedStream stream) {
    return storage.admit(id).thenCompose(registered -> loader.loadedForWrite(stream));
  }

  /**
   * Writes a batch as a participant of a two-phase commit. The stream then waits for the decision,
   * and no other operation on it runs. The stage completes when the transaction is committed and
   * the batch is logged. It fails with effect {@code NONE} if the transaction is aborted.
   *
   * <p>A stream participates in a transaction at most once, so a retry needs a new transaction.
   *
   * @param part the stream's batch, which names the transaction
   * @param prepared is called once the batch is certain to survive a commit, whatever happens to
   *     this writer. Only then may the transaction be committed. Its stage completes with the
   *     decision, or fails if none arrives in time. This writer then aborts the transaction, unless
   *     that is already decided
   */
  public CompletionStage<Void> prepare(
      Batch<R> part, Supplier<CompletionStage<Decision>> prepared) {
    UUID transaction = requireNonNull(part.transaction(), "transaction");
    Supplier<CompletionStage<Decision>> decision = () -> awaitOrAbort(transaction, prepared);
    return inOrder(
        part.persistenceId(),
        stream ->
            loadedForBatch(stream).thenCompose(known -> batchWrite.prepare(known, part, decision)));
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
    Supplier<CompletionStage<Decision>> decision = () -> awaitOrAbort(transaction, prepared);
    return inOrder(
        persistenceId,
        stream ->
            loader
                .loaded(stream)
                .thenAccept(known -> requireAt(known, sequenceNr))
                .thenCompose(unchanged -> rowChange.check(stream, transaction, decision)));
  }

  private static void requireAt(CachedStream stream, long sequenceNr) {
    if (stream.highestSequenceNr() != sequenceNr) {
      throw new StorageException(
          "stream '%s' stands at %s, but a transaction depends on %s: another actor wrote to this stream; recover it first"
              .formatted(stream.persistenceId, stream.highestSequenceNr(), sequenceNr),
          Effect.NONE);
    }
  }

  private CompletionStage<Decision> awaitOrAbort(
      UUID transaction, Supplier<CompletionStage<Decision>> prepared) {
    return StorageException.ofUnknownEffect(
        prepared.get().exceptionallyCompose(untold -> storage.decide(transaction, Decision.ABORT)));
  }

  /**
   * Writes a durable state, which is not a stream and has no owner. The write is logged before it
   * is made, so readers of the log learn of it even if this writer dies.
   *
   * @param entry an entry {@linkplain LogEntry#ofState of a state}
   * @param write is called when the entry is stored
   * @return the result of {@code write}; fails with effect {@code NONE} if the write was not made
   */
  public <T> CompletionStage<T> writeState(LogEntry entry, Supplier<CompletionStage<T>> write) {
    // The log tracks the write until it ends. Unlike an event, a state stores no log position.
    return log.issue(entry, position -> logState(entry).thenCompose(logged -> write.get()));
  }

  /** A state has no owner to check, but its row must not lie after the end of a closed log. */
  private CompletionStage<Void> logState(LogEntry entry) {
    CompletionStage<Void> appended = log.append(entry, /* fenced= */ completedFuture(null));
    return StorageException.withoutEffect(appended.thenCompose(stored -> log.confirm()));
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
            loader
                .reloaded(stream)
                .thenCompose(known -> rowChange.delete(known, toSequenceNr, asked))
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
            loader
                .reloaded(stream)
                .thenCompose(known -> decide.apply(known.recovered()))
                .thenCompose(change -> rowChange.run(stream, change, asked))
                .thenApply(CachedStream::recovered));
  }

  /**
   * Advances an empty stream to a sequence number, as if the events up to it had been deleted. This
   * is for copying streams. Fails with effect {@code NONE} if the stream has events.
   */
  public CompletionStage<RecoveredStream> skipTo(String persistenceId, long sequenceNr) {
    return inOrder(
        persistenceId,
        stream ->
            loader
                .loadedForWrite(stream)
                .thenCompose(known -> rowChange.skipTo(known, sequenceNr))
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
        .thenCompose(done -> purgeHalfDeleted());
  }

  /**
   * Should be called before {@link #close}, if there is time, when nothing is in flight any more.
   * It tells readers that the log is complete. Later writes fail.
   */
  public CompletionStage<Void> end() {
    return log.end(() -> completedFuture(null), this::readIsLogClosed);
  }

  /**
   * Like {@link #end()}, but the writer is retired only after its streams in doubt are claimed.
   *
   * @param claim gets the streams in doubt, when this writer can store no more batches
   */
  public CompletionStage<Void> end(Function<List<String>, CompletionStage<Void>> claim) {
    return log.end(() -> cache.awaitDoubts().thenCompose(claim), this::readIsLogClosed);
  }

  private CompletionStage<Boolean> readIsLogClosed() {
    return log.confirm().handle((done, failure) -> isLogClosed());
  }

  /**
   * Records a graceful shutdown, which lets other writers take this one's streams {@linkplain
   * Sealing cheaply}. The log must have {@linkplain #end ended}; the writer need not be retired.
   * Later operations fail with effect {@code NONE}. The stage never fails: claims are safe without
   * a seal.
   */
  public CompletionStage<Void> seal() {
    return sealing.run();
  }

  /** The streams in doubt that nobody is recovering. The feed may lack their last batches. */
  public Set<StreamInDoubt> doubts() {
    List<CachedStream> pinned = cache.pinned(); // The cache never drops a stream in doubt.
    return pinned.stream().flatMap(stream -> stream.doubt().stream()).collect(Collectors.toSet());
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
   * Whether other nodes took this writer for dead and closed its log, so that it can acknowledge
   * nothing more. A new writer must take its place, with this one as its predecessor.
   */
  public boolean isLogClosed() {
    return fence.isLogClosed();
  }

  /**
   * Completes a claim that has revoked that epoch. Unlike a recovery, this never takes the stream
   * from a later owner, whose own claim has settled the epoch's batches.
   */
  CompletionStage<Void> endEpoch(String persistenceId, long epoch) {
    return inOrder(
        persistenceId, stream -> loader.endEpoch(stream, epoch).thenApply(ended -> null));
  }

  /** Logs settled batches of other writers that no log shows as acknowledged, without a claim. */
  CompletionStage<Void> logAgain(LogProof.Result proof) {
    log.addDependencies(proof.after());
    return log.adopt(proof.unproved());
  }

  /** For tests. */
  StreamCache cache() {
    return cache;
  }

  /** For tests. */
  WriterLog log() {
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

  /** Ignores failures, because the next {@link #maintain} tries again. */
  private CompletionStage<Void> purgeHalfDeleted() {
    return Stages.oneByOne(
        cache.halfDeleted(), one -> inOrder(one, rowChange::purge).exceptionally(failure -> null));
  }

  /** Runs an operation that may change the stream in its queue. */
  private <T> CompletionStage<T> inOrder(
      String persistenceId, Function<CachedStream, CompletionStage<T>> operation) {
    return cache.inOrder(persistenceId, stream -> admit(stream, /* isWrite= */ true, operation));
  }

  /** Refuses the operation if storage refuses the stream, or once sealing has begun. */
  private <T> CompletionStage<T> admit(
      CachedStream stream, boolean isWrite, Function<CachedStream, CompletionStage<T>> operation) {
    return sealing.admit(
        stream, same -> loader.admit(stream, isWrite).thenCompose(done -> operation.apply(stream)));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.DeferredActions;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes one writer's log: a gapless sequence of numbered rows, with an entry for each batch of
 * events that the writer stores. The feed of all events is read from these logs, so a batch is
 * acknowledged only after it is logged. The rows are in the table {@code commit_log}. Thread-safe.
 *
 * <p>Suppose the log's next position is 7:
 *
 * <ol>
 *   <li>The writer calls {@link #issue} for a batch, and stores its events.
 *   <li>{@link #append} puts the batch's entry into row 7, together with those of other waiting
 *       batches. Meanwhile a <em>fence read</em> checks that the writer still owns the stream.
 *   <li>The batch is acknowledged when that check has passed and rows 1–7 are stored. If either
 *       fails, its entry is <em>void</em>, and readers skip it. Row 7 is <em>decided</em> when each
 *       of its batches has one of these two outcomes, and open until then.
 *   <li>Row 8 publishes the outcomes. If no batch follows soon, it is an empty row, a
 *       <em>marker</em>.
 * </ol>
 *
 * <p>Readers wait for step 4, so only a few rows may be open at a time. A row may overtake a
 * marker, and so leave a hole if the writer dies. For a single event, steps 1 and 2 {@linkplain
 * #appendEarly run in parallel}.
 *
 * <p><b>Failures.</b> A row that gets no reply is resent unchanged until it gets one, and the
 * batches that wait for it fail meanwhile. Rows are kept far below Cassandra's size limits. If
 * storage refuses one anyway, and no attempt can have stored it, its batches fail and an empty row
 * takes its place.
 *
 * <p><b>Takeovers.</b> When this writer takes a stream over, its next row tells readers how far
 * they must first read the previous owner's log. Batches that may be missing from that log are
 * <em>adopted</em>: logged again here, in a row of their own.
 *
 * <p><b>Retention.</b> Each row says which earlier rows {@linkplain LogDeletion may be deleted}:
 * those before the first batch in flight. A failed batch may have been stored anyway, so it counts
 * as in flight until it is recorded as unlogged.
 *
 * <p><b>Copies.</b> Small batches are {@linkplain BatchCopy copied} for the feed's readers. The
 * copies of a decided row are sent together with the next row, and share its disk sync.
 */
public final class WriterLog {
  static final Duration MARKER_DELAY = Duration.ofMillis(10);

  /** The default for {@code minVoidDelay}. */
  public static final Duration MIN_VOID_DELAY = Duration.ofMillis(10);

  private static final Duration MAX_WRITE_TIME = Duration.ofMillis(100);

  /** Delay before a row that got no answer is sent again. */
  public static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /** How long storing a row may take before this is a {@link #problem}. */
  static final Duration MAX_DELAY = Duration.ofSeconds(15);

  private final boolean enabled;
  private final WriterStorage storage;
  private final UUID writer;
  private final Clocks clocks;
  private final Instant createdAt;
  private final int maxOpenRows;
  private final Duration minVoidDelay;
  private final WriterRegistration registration;
  private final IssuedBatches issued;
  private final Consumer<LogRow> onRowStored;
  private final Supplier<CompletionStage<Void>> confirmation;

  @GuardedBy("this")
  private final WaitingEntries backlog = new WaitingEntries();

  @GuardedBy("this")
  private final Deque<OpenRow> open = new ArrayDeque<>();

  @GuardedBy("this")
  private final NextRow next = new NextRow();

  /** The copies of decided rows that are not sent yet. */
  @GuardedBy("this")
  private final List<BatchCopy> copies = new ArrayList<>();

  /** The void entries that the next row publishes. */
  @GuardedBy("this")
  private final List<BatchPointer> voids = new ArrayList<>();

  /** The expected duration of a write: twice that of the last row, within limits. */
  private volatile Duration writeTime = MARKER_DELAY;

  /** The position of the scheduled marker; 0 if none is scheduled. */
  @GuardedBy("this")
  private long markerPosition;

  /**
   * Whether the writer has begun to take a stream since the last row, so that a batch may follow.
   */
  private volatile boolean expectsBatch;

  /** Set when the log accepts no more batches; completes when the accepted ones are logged. */
  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> ending;

  @GuardedBy("this")
  private boolean retriesStopped;

  /** Whether a row was left unanswered after {@link #close}. No later row can be decided then. */
  @GuardedBy("this")
  private boolean abandoned;

  private final Runnable send = this::sendNextRow; // One object, to deduplicate deferrals.

  /**
   * @param maxOpenRows the most rows that are in flight, or wait for the outcome of their batches,
   *     at a time; 0 for no log. One row may always follow a marker
   * @param minVoidDelay the shortest time for which an early entry in a stored row waits for the
   *     events of its batch
   * @param onRowStored gets each stored row. Must be quick and must not throw
   * @param confirmation completes if a read that begins after the call finds that nobody closes
   *     this log
   */
  public WriterLog(
      WriterStorage storage,
      UUID writer,
      Clocks clocks,
      int maxOpenRows,
      Duration minVoidDelay,
      Consumer<LogRow> onRowStored,
      Supplier<CompletionStage<Void>> confirmation) {
    this.enabled = maxOpenRows > 0;
    this.storage = storage;
    this.writer = writer;
    this.clocks = clocks;
    this.createdAt = clocks.wall().instant();
    this.maxOpenRows = maxOpenRows;
    this.minVoidDelay = minVoidDelay;
    this.registration = new WriterRegistration(storage, writer, clocks);
    this.issued = new IssuedBatches(storage);
    this.onRowStored = onRowStored;
    this.confirmation = confirmation;
  }

  /** Like the other {@code issue}, for a batch without events or the write of a durable state. */
  public <T> CompletionStage<T> issue(LogEntry batch, LongFunction<CompletionStage<T>> write) {
    return issue(batch, new LongSummaryStatistics(), write);
  }

  /**
   * Starts the write of a batch, and tracks it until it ends. The requests that {@code write} makes
   * are sent together when it returns.
   *
   * @param eventMillis the timestamps of the batch's events
   * @param write gets the log's next position, stores the batch's rows with it, and {@linkplain
   *     #append logs} the batch
   * @return the result of {@code write}. If it fails with effect {@code NONE}, the batch is not in
   *     its stream and never will be
   */
  public <T> CompletionStage<T> issue(
      LogEntry batch, LongSummaryStatistics eventMillis, LongFunction<CompletionStage<T>> write) {
    if (!enabled) {
      return write.apply(StoredBatch.UNLOGGED);
    }
    long position;
    Instant issuedAt;
    synchronized (this) {
      position = next.position();
      issuedAt = next.advanceTime(clocks.wall().instant());
      issued.add(position);
    }
    return register(TimeSkew.of(eventMillis, issuedAt, createdAt))
        .thenCompose(registered -> DeferredActions.getAndRun(() -> write.apply(position)))
        .whenComplete((acknowledged, failure) -> issued.ended(batch, position, failure));
  }

  /**
   * Completes when the writer is on the list of writers. A writer must be listed before it leaves a
   * batch unlogged: nobody would notice its death otherwise. Fails with effect {@code NONE}, also
   * if the log has ended.
   */
  public CompletionStage<?> register() {
    return register(TimeSkew.INITIAL);
  }

  private CompletionStage<?> register(TimeSkew needed) {
    synchronized (this) {
      if (refusesBatches()) {
        return failedFuture(StorageException.withoutEffect(endedFailure()));
      }
    }
    return StorageException.withoutEffect(registration.including(needed));
  }

  /**
   * Logs a batch whose events are stored.
   *
   * @param fenced completes when the batch has passed the fence
   * @return completes when the batch is acknowledged; fails with effect {@code UNKNOWN}
   */
  public CompletionStage<Void> append(LogEntry entry, CompletionStage<Void> fenced) {
    return append(entry, null, fenced);
  }

  /** The same, with a copy that is stored if the batch is acknowledged. */
  public CompletionStage<Void> append(
      LogEntry entry, @Nullable BatchCopy copy, CompletionStage<Void> fenced) {
    if (!enabled) {
      return fenced;
    }
    return answerAfter(enqueue(entry, copy, /* isEarly= */ false), fenced);
  }

  /**
   * Logs a batch in parallel with the write of its events, so that both can share a disk sync. If
   * the events are slow, this <em>early entry</em> is voided, and the batch is logged again after
   * them.
   *
   * @param stored completes when the events are stored
   * @param fence begins the fence read
   * @return completes when the batch is acknowledged, and never before {@code stored}; fails like
   *     {@code stored}, or with effect {@code UNKNOWN}
   */
  public CompletionStage<Void> appendEarly(
      LogEntry entry,
      @Nullable BatchCopy copy,
      CompletionStage<?> stored,
      Supplier<CompletionStage<Void>> fence) {
    if (!enabled) {
      return stored.thenCompose(rows -> append(entry, copy, fence.get()));
    }
    PendingBatch batch = enqueue(entry, copy, /* isEarly= */ true);
    return stored
        .whenComplete((rows, failure) -> {
          if (failure != null) {
            fail(List.of(batch), failure);
          }
        })
        .thenCompose(rows ->
            keepEarlyEntry(batch)
                ? answerAfter(batch, fence.get())
                : append(entry, copy, fence.get()));
  }

  private PendingBatch enqueue(LogEntry entry, @Nullable BatchCopy copy, boolean isEarly) {
    // The copy's entry is the same, but also tells readers where the copy is.
    PendingBatch batch = new PendingBatch(List.of(copy == null ? entry : copy.entry()));
    batch.copy = copy;
    batch.awaitsRows = isEarly;
    synchronized (this) {
      if (refusesBatches()) {
        batch.fail();
        batch.answer.completeExceptionally(endedFailure());
        return batch;
      }
      backlog.add(batch);
    }
    DeferredActions.defer(send);
    return batch;
  }

  private CompletionStage<Void> answerAfter(PendingBatch batch, CompletionStage<Void> fenced) {
    fenced.whenComplete((passed, failure) -> onFenceRead(batch, failure));
    return batch.answer;
  }

  /** Records that the events of an early entry are stored. Returns false if it is void already. */
  private synchronized boolean keepEarlyEntry(PendingBatch batch) {
    batch.awaitsRows = false;
    return !batch.decided;
  }

  /** Voids the early entries whose events are overdue, so that a slow stream blocks no others. */
  private void voidOverdueEntries(OpenRow row) {
    synchronized (this) {
      List<PendingBatch> overdue = row.awaitingRows();
      if (overdue.isEmpty()) {
        return;
      }
      overdue.forEach(PendingBatch::fail);
    }
    passDecidedRows();
  }

  /**
   * Logs a previous owner's batches of one stream again, and completes when they are stored. If
   * they need several rows, these are written one after the other, so that readers get the batches
   * in order.
   */
  public CompletionStage<Void> adopt(List<StoredBatch> batches) {
    if (!enabled || batches.isEmpty()) {
      return completedFuture(null);
    }
    int fitting = WaitingEntries.fitting(batches.stream().map(StoredBatch::entry).toList());
    List<StoredBatch> rest = batches.subList(fitting, batches.size());
    return adoptTogether(batches.subList(0, fitting))
        .thenCompose(done -> rest.isEmpty() ? confirm() : adopt(rest));
  }

  /**
   * Checks that no other node has taken this writer for dead and begun to close its log. Readers
   * will then get all rows stored so far. Ordinary batches need no such check, because the closing
   * node finds them in their streams.
   */
  public CompletionStage<Void> confirm() {
    return enabled ? confirmation.get() : completedFuture(null);
  }

  private CompletionStage<Void> adoptTogether(List<StoredBatch> batches) {
    PendingBatch adoption = new PendingBatch(batches.stream().map(StoredBatch::entry).toList());
    adoption.adopted = batches;
    adoption.fencePassed = true; // It awaits no fence read: adopt() calls confirm() afterwards.
    synchronized (this) {
      if (refusesBatches()) {
        return failedFuture(endedFailure());
      }
      backlog.addAdoption(adoption);
    }
    sendNextRow();
    return adoption.answer;
  }

  @GuardedBy("this")
  private boolean refusesBatches() {
    return ending != null || abandoned;
  }

  private StorageException endedFailure() {
    return new StorageException(
        "writer %s has ended its log and writes no more".formatted(writer), Effect.UNKNOWN);
  }

  /**
   * Makes readers take the next row, whichever stream it is for, only after they have reached these
   * positions in other logs.
   */
  public synchronized void addDependencies(Map<UUID, Long> rows) {
    for (Map.Entry<UUID, Long> row : rows.entrySet()) {
      if (!row.getKey().equals(writer)) {
        next.dependOn(row.getKey(), row.getValue());
      }
    }
  }

  private void onFenceRead(PendingBatch batch, @Nullable Throwable failure) {
    if (failure != null) {
      fail(List.of(batch), failure);
      return;
    }
    boolean acknowledged;
    boolean lastOfRow;
    synchronized (this) {
      batch.fencePassed = true;
      acknowledged = batch.acknowledge();
      lastOfRow = acknowledged && batch.isRowDecided();
    }
    if (lastOfRow) {
      passDecidedRows();
    }
    if (acknowledged) {
      batch.answer.complete(null);
    }
  }

  /** Sends the next row, if there is something to send and not too many rows are undecided. */
  private void sendNextRow() {
    OpenRow row;
    synchronized (this) {
      if (backlog.isEmpty() || !hasRoomForRow()) {
        return;
      }
      boolean adopts = backlog.hasAdoptions();
      // Dependencies that do not fit into one row go ahead, in rows without batches.
      row = makeRow(next.namesAllDependencies() ? backlog.take() : List.of(), adopts);
    }
    insert(row);
  }

  /**
   * Whether another row may be sent. A single open marker does not count, because it has no outcome
   * to wait for. Readers need no special rule for this: a limit of two open rows could produce the
   * same log.
   */
  @GuardedBy("this")
  private boolean hasRoomForRow() {
    return open.size() < maxOpenRows || (open.size() == 1 && open.element().waiting.isEmpty());
  }

  @GuardedBy("this")
  private OpenRow makeRow(List<PendingBatch> taken, boolean adopts) {
    List<LogEntry> logged = taken.stream().flatMap(one -> one.entries.stream()).toList();
    Moment now = clocks.now();
    OpenRow row = new OpenRow(next.make(logged, adopts, deletableTo(), now.wall()), now, taken);
    taken.forEach(one -> one.row = row);
    row.publishedVoids = List.copyOf(voids);
    voids.clear();
    expectsBatch = false;
    open.add(row);
    return row;
  }

  /** The first position that a reader, or the next owner of a stream, may still need. */
  @GuardedBy("this")
  private long deletableTo() {
    return issued.firstNeeded(open.isEmpty() ? next.position() : open.element().row.position());
  }

  private void sendCopies() {
    List<BatchCopy> due;
    synchronized (this) {
      due = List.copyOf(copies);
      copies.clear();
    }
    if (!due.isEmpty()) {
      storage.insertCopies(due);
    }
  }

  private void insert(OpenRow row) {
    sendCopies();
    registration
        .number() // The first call puts the writer on the list, where readers find its log.
        .thenCompose(registered -> insertUnlessExpired(row))
        .whenComplete((stored, failure) -> {
          if (failure == null) {
            onRowStored.accept(row.row);
            registration.stored(row.row.position());
            onStored(row);
          } else if (emptyIfRefused(row, failure)) {
            fail(row.waiting, StorageException.ofUnknownEffect(failure));
            insert(row); // Now without batches, so that its position is no gap.
          } else {
            failWaitingAndRetry(row, StorageException.ofUnknownEffect(failure));
          }
        });
  }

  private CompletionStage<Void> insertUnlessExpired(OpenRow row) {
    if (registration.isExpired()) {
      String message =
          "writer %s was cut off for so long that its log has been ended".formatted(writer);
      return failedFuture(new StorageException(message, Effect.UNKNOWN));
    }
    // The pointers go first, so that a reader that has passed the row finds them.
    List<BatchPointer> pointers = row.pointers(writer);
    return pointers.isEmpty()
        ? storage.insertLogRow(writer, row.row)
        : storage
            .insertPointers(pointers)
            .thenCompose(inserted -> storage.insertLogRow(writer, row.row));
  }

  private synchronized boolean emptyIfRefused(OpenRow row, Throwable failure) {
    return row.replaceIfRefused(failure);
  }

  private void failWaitingAndRetry(OpenRow row, StorageException failure) {
    row.failure = failure;
    fail(waitingFor(row), failure);
    clocks.pause(RETRY_DELAY).thenAccept(paused -> insertAgain(row));
  }

  private void insertAgain(OpenRow row) {
    if (abandonIfRetriesStopped()) {
      fail(waitingFor(row), endedFailure());
      endIfQuiet();
    } else {
      insert(row);
    }
  }

  /** All batches that are not acknowledged before this row is stored. */
  private synchronized List<PendingBatch> waitingFor(OpenRow row) {
    List<PendingBatch> waiting = new ArrayList<>();
    open.stream()
        .filter(other -> other.row.position() >= row.row.position())
        .forEach(other -> waiting.addAll(other.waiting));
    waiting.addAll(backlog.all());
    return waiting;
  }

  private synchronized boolean abandonIfRetriesStopped() {
    abandoned |= retriesStopped;
    return abandoned;
  }

  /** Why no batch is acknowledged; empty unless storing a row has failed for {@link #MAX_DELAY}. */
  public synchronized Optional<String> problem() {
    for (OpenRow row : open) {
      StorageException failure = row.failure;
      Duration delay = Duration.ofNanos(clocks.nanosSince(row.made));
      if (!row.stored && failure != null && delay.compareTo(MAX_DELAY) >= 0) {
        return Optional.of(
            "row %s of the log of writer %s could not be stored for %s s: %s"
                .formatted(row.row.position(), writer, delay.toSeconds(), failure.getMessage()));
      }
    }
    return Optional.empty();
  }

  /** Must be called every few seconds. */
  public CompletionStage<Void> maintain() {
    return registration.maintain().thenCompose(done -> issued.recordFailed());
  }

  /** Whether this writer has sent no heartbeat for so long that it can never log anything again. */
  public boolean isExpired() {
    return registration.isExpired();
  }

  /**
   * Ends the log. It accepts no more batches. When all accepted batches are decided and a row has
   * published this, the writer is retired. Fails if a row is left without an answer after {@link
   * #close}, because then nobody knows where the log ends.
   */
  public CompletionStage<Void> end() {
    return end(() -> completedFuture(null), () -> completedFuture(false));
  }

  /**
   * The same, but runs a step when the log is complete. If it fails, the writer is not retired.
   *
   * @param isClosed finds out whether others have begun to close the log
   */
  public CompletionStage<Void> end(
      Supplier<CompletionStage<Void>> beforeRetirement,
      Supplier<CompletionStage<Boolean>> isClosed) {
    CompletableFuture<Void> logEnd;
    synchronized (this) {
      if (ending == null) {
        ending = new CompletableFuture<>();
      }
      logEnd = ending;
    }
    endIfQuiet();
    return logEnd
        .thenCompose(quiet -> beforeRetirement.get())
        .thenCompose(done -> registration.retire(nextPosition(), isClosed));
  }

  /** The record of a graceful shutdown; empty unless the log has ended with all rows stored. */
  public synchronized Optional<Seal> seal(Set<Integer> doubts) {
    if (ending == null || !ending.isDone() || abandoned || isExpired()) {
      return Optional.empty();
    }
    long logEnd = enabled ? next.position() : StoredBatch.UNLOGGED;
    return Optional.of(new Seal(logEnd, enabled ? next.dependencies() : Map.of(), doubts));
  }

  private synchronized long nextPosition() {
    return next.position();
  }

  private void endIfQuiet() {
    CompletableFuture<Void> logEnd;
    boolean isAbandoned;
    synchronized (this) {
      boolean quiet = backlog.isEmpty() && open.isEmpty() && !next.hasOutcomes();
      isAbandoned = abandoned;
      logEnd = quiet || isAbandoned ? ending : null;
    }
    if (logEnd != null && isAbandoned) {
      logEnd.completeExceptionally(endedFailure());
    } else if (logEnd != null) {
      logEnd.complete(null);
    }
  }

  /**
   * Stops retrying rows: a row that fails from now on is not sent again. If that happens, the
   * batches that wait for the row fail, and the log accepts no more batches. Everything else that
   * is in flight continues.
   */
  public synchronized void close() {
    retriesStopped = true;
  }

  private void fail(List<PendingBatch> batches, Throwable failure) {
    List<PendingBatch> failed = new ArrayList<>();
    synchronized (this) {
      for (PendingBatch batch : batches) {
        if (batch.fail()) {
          failed.add(batch);
          backlog.remove(batch);
        }
      }
    }
    passDecidedRows();
    failed.forEach(batch -> batch.answer.completeExceptionally(Stages.unwrap(failure)));
  }

  private void onStored(OpenRow row) {
    long expectedNanos = Math.min(MAX_WRITE_TIME.toNanos(), 2 * clocks.nanosSince(row.made));
    writeTime = Duration.ofNanos(Math.max(MARKER_DELAY.toNanos(), expectedNanos));
    List<PendingBatch> acknowledged;
    boolean earlyEntriesWait;
    synchronized (this) {
      row.stored = true;
      earlyEntriesWait = !row.awaitingRows().isEmpty();
      acknowledged = acknowledgeInStoredRows();
    }
    if (earlyEntriesWait) {
      Duration delay = Duration.ofNanos(Math.max(minVoidDelay.toNanos(), expectedNanos));
      clocks.pause(delay).thenAccept(paused -> voidOverdueEntries(row));
    }
    passDecidedRows();
    acknowledged.forEach(batch -> batch.answer.complete(null));
  }

  @GuardedBy("this")
  private List<PendingBatch> acknowledgeInStoredRows() {
    List<PendingBatch> acknowledged = new ArrayList<>();
    for (OpenRow row : open) {
      if (!row.stored) {
        break;
      }
      if (!row.isReachable) {
        row.isReachable = true; // It and all earlier rows are stored, so readers can reach it.
        for (PendingBatch batch : row.waiting) {
          if (batch.acknowledge()) { // False if it has failed, or awaits its fence read.
            acknowledged.add(batch);
          }
        }
      }
    }
    return acknowledged;
  }

  /** Passes the outcomes of the decided rows to the next row, and sends that if it is due. */
  private void passDecidedRows() {
    synchronized (this) {
      while (!open.isEmpty() && open.element().isDecided()) {
        OpenRow row = open.remove();
        for (PendingBatch batch : row.waiting) {
          if (batch.copy != null) { // A failed batch has dropped its copy.
            copies.add(batch.copy);
          }
        }
        if (!row.row.entries().isEmpty()) {
          for (int index : row.voided) {
            voids.add(BatchPointer.ofVoid(writer, row.row, index));
          }
        }
        next.decide(row);
      }
    }
    sendNextRow();
    scheduleMarker();
    endIfQuiet();
  }

  private void scheduleMarker() {
    synchronized (this) {
      if (!next.hasOutcomes() || markerPosition > 0 || open.size() >= maxOpenRows) {
        return;
      }
      markerPosition = next.position();
    }
    clocks
        .pause(MARKER_DELAY)
        .thenCompose(paused -> yieldToBatches())
        .thenAccept(paused -> sendMarker());
  }

  /** Records that a batch will probably follow a write. This affects only the timing of markers. */
  public void expectBatch() {
    expectsBatch = true;
  }

  /**
   * Delays the marker if a batch is coming: its row publishes the outcomes, and saves a disk sync.
   */
  private CompletionStage<?> yieldToBatches() {
    // A batch in flight has had MARKER_DELAY already. An expected one still needs a whole write.
    Duration untilBatch = expectsBatch ? writeTime : writeTime.minus(MARKER_DELAY);
    boolean yields;
    synchronized (this) {
      boolean writesOutlastDelay = !writeTime.equals(MARKER_DELAY);
      boolean hasNoNewRow = next.position() == markerPosition;
      yields = writesOutlastDelay && hasNoNewRow && (issued.isAnyInFlight() || expectsBatch);
    }
    return yields ? clocks.pause(untilBatch) : completedFuture(null);
  }

  private void sendMarker() {
    OpenRow marker = null;
    synchronized (this) {
      if (next.position() == markerPosition && next.hasOutcomes()) {
        marker = makeRow(List.of(), /* adopts= */ true); // Without batches, the flag is ignored.
      }
      markerPosition = 0;
    }
    if (marker != null) {
      insert(marker);
    } else {
      scheduleMarker();
    }
  }

  /**
   * The model-checking tests compare states by this string, so it must include all relevant state.
   * The text after {@code #} matters only if rows are deleted.
   */
  @Override
  public synchronized String toString() {
    StringBuilder state = new StringBuilder();
    state.append(next).append(markerPosition).append(open).append(backlog);
    copies.forEach(copy -> state.append(copy.entry()));
    state.append('#').append(issued);
    open.forEach(row -> state.append(row.row.deletableTo()));
    return state.toString();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.OneByOne;
import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The writer's entry in the list of all writers. Readers find its log there, so the entry is made
 * before the log's first row, and before the writer's first batch.
 *
 * <p>The entry is ended together with the log: by the writer itself when it is closed, or by any
 * other writer when this one has been silent for {@link #MAX_SILENCE}. This decision by a clock is
 * safe: a writer that was silent for a day never logs anything again, so clocks may differ by
 * almost two days. A writer that finds its entry deleted makes another one. Thread-safe.
 *
 * <p>{@link #number} makes the entry, {@link #maintain} sends heartbeats, and {@link #retire} ends
 * it. If the log has not grown between two calls of {@code maintain}, a heartbeat reports it as
 * idle, so that readers poll it less often. The next stored row withdraws that report.
 */
final class WriterRegistration {
  /** The time without a heartbeat after which other writers end this writer's log. */
  static final Duration MAX_SILENCE = Duration.ofDays(3);

  /** The time without a heartbeat after which this writer itself logs nothing more. */
  private static final Duration MAX_OWN_SILENCE = Duration.ofDays(1);

  /** Chosen so that every second call of {@link #maintain} sends a heartbeat. */
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(9);

  private static final Duration DEAD_CHECK_INTERVAL = Duration.ofHours(1);

  private final WriterStorage storage;
  private final UUID writer;
  private final Clocks clocks;
  private final StoredSkew skew;

  @GuardedBy("this")
  private @Nullable CompletableFuture<Long> registration; // Gives the entry's number in the list.

  /** When the latest successful heartbeat began. Others cannot have seen it earlier. */
  @GuardedBy("this")
  private Moment lastSuccess;

  @GuardedBy("this")
  private Moment lastTried; // When maintain last began a heartbeat.

  @GuardedBy("this")
  private Moment lastDeadCheck;

  /** The latest time that this writer has put into its entry. */
  @GuardedBy("this")
  private Instant timeInEntry = Instant.MIN;

  /** Keeps their order: a late "idle" must not replace its withdrawal. */
  private final OneByOne heartbeats = new OneByOne();

  /** This writer has no entry below this number; 0 before its first attempt to register. */
  private volatile long searchStart;

  /** The position after the last stored row. */
  @GuardedBy("this")
  private long storedTo = LogRow.FIRST_POSITION;

  @GuardedBy("this")
  private long storedToAtLastMaintain;

  /** The log's end while heartbeats report it as idle; otherwise 0. */
  private volatile long idleAt;

  WriterRegistration(WriterStorage storage, UUID writer, Clocks clocks) {
    this.storage = storage;
    this.writer = writer;
    this.clocks = clocks;
    this.skew = new StoredSkew(storage, writer);
    this.lastSuccess = clocks.now();
    this.lastTried = lastSuccess;
    this.lastDeadCheck = lastSuccess;
  }

  /**
   * Completes with the writer's number when readers can find its log. The first call registers the
   * writer.
   */
  CompletionStage<Long> number() {
    CompletableFuture<Long> registered;
    synchronized (this) {
      if (registration == null) {
        lastSuccess = clocks.now(); // The silence counts from the first attempt to register.
      } else if (!registration.isCompletedExceptionally()) {
        return registration;
      }
      registered = new CompletableFuture<>();
      registration = registered;
    }
    // The candidacy finds the entry of an earlier attempt, or adds one at the end of the list.
    findSearchStart()
        .thenCompose(new Candidacy(storage, clocks, writer, nextHeartbeatTime())::run)
        .thenCompose(own -> skew.storeAt(own).thenApply(stored -> own))
        .whenComplete((own, failure) -> Stages.complete(registered, own, failure));
    return registered;
  }

  /** Like {@link #number}, but also waits until the entry's skew includes this one. */
  CompletionStage<?> including(TimeSkew needed) {
    return skew.include(needed, this::number);
  }

  /** A stored summary names earlier writers. Beginning at its last skips most of a long list. */
  private CompletionStage<Long> findSearchStart() {
    return searchStart > 0
        ? completedFuture(searchStart)
        : storage.readSummary().thenApply(this::recordSearchStart);
  }

  private long recordSearchStart(List<RegisteredWriter> earlier) {
    int last = earlier.size() - 1;
    searchStart = earlier.isEmpty() ? RegisteredWriter.FIRST_NUMBER : earlier.get(last).number();
    return searchStart;
  }

  /** Records a stored row. If readers take the log for idle, they are told at once. */
  void stored(long position) {
    CompletableFuture<Long> numberIfIdle;
    synchronized (this) {
      storedTo = Math.max(storedTo, position + 1);
      numberIfIdle = idleAt > 0 ? registration : null;
      idleAt = 0;
    }
    if (numberIfIdle != null) {
      heartbeat(numberIfIdle); // After a failure, the next heartbeat tells them.
    }
  }

  /**
   * Whether this writer has been silent for so long that others may soon consider it dead. It must
   * not log anything any more.
   */
  synchronized boolean isExpired() {
    return registration != null && clocks.hasPassed(MAX_OWN_SILENCE, lastSuccess);
  }

  /** Grows even if the clock stands still, because {@link SuspectedWriters} looks for a change. */
  private synchronized Instant nextHeartbeatTime() {
    Instant now = clocks.wall().instant();
    Instant least = timeInEntry.plusMillis(1);
    timeInEntry = now.isAfter(least) ? now : least;
    return timeInEntry;
  }

  private synchronized void recordSuccess(Moment began) {
    if (began.nanoTime() - lastSuccess.nanoTime() > 0 && !isExpired()) { // Expiry is final.
      lastSuccess = began;
    }
  }

  /** Must be called every few seconds. Sends heartbeats, and retires dead writers. */
  CompletionStage<Void> maintain() {
    CompletableFuture<Long> registered;
    boolean sendsHeartbeat;
    boolean retiresDead;
    synchronized (this) {
      registered = registration;
      if (registered == null || !registered.isDone()) {
        return completedFuture(null);
      }
      boolean isHeartbeatDue =
          recordIfNewlyIdle() || clocks.hasPassed(HEARTBEAT_INTERVAL, lastTried);
      sendsHeartbeat = isHeartbeatDue && !isExpired();
      retiresDead = clocks.hasPassed(DEAD_CHECK_INTERVAL, lastDeadCheck);
      lastTried = sendsHeartbeat ? clocks.now() : lastTried;
      lastDeadCheck = retiresDead ? clocks.now() : lastDeadCheck;
    }
    if (registered.isCompletedExceptionally()) {
      return number().thenAccept(own -> {}); // Retries the registration.
    }
    CompletionStage<Void> recorded = sendsHeartbeat ? heartbeat(registered) : completedFuture(null);
    return retiresDead ? recorded.thenCompose(done -> retireDeadWriters()) : recorded;
  }

  private synchronized boolean recordIfNewlyIdle() {
    boolean isNewlyIdle = idleAt == 0 && storedTo == storedToAtLastMaintain;
    storedToAtLastMaintain = storedTo;
    if (isNewlyIdle) {
      idleAt = storedTo;
    }
    return isNewlyIdle;
  }

  private CompletionStage<Void> heartbeat(CompletableFuture<Long> registered) {
    Moment began = clocks.now();
    return registered
        .thenCompose(own ->
            heartbeats.run(() -> storage.heartbeat(writer, own, nextHeartbeatTime(), idleAt)))
        .thenCompose(hasEntry -> {
          if (hasEntry) {
            recordSuccess(began);
            return completedFuture(null);
          }
          return registerAgain(registered).thenApply(own -> null);
        });
  }

  /** Replaces a deleted entry, because readers find the log only through an entry. */
  @SuppressWarnings("ReferenceEquality")
  private CompletionStage<Long> registerAgain(CompletableFuture<Long> former) {
    synchronized (this) {
      if (registration == former) {
        registration = null;
        searchStart = RegisteredWriter.FIRST_NUMBER;
      }
    }
    return number();
  }

  private CompletionStage<Void> retireDeadWriters() {
    WriterListReader list = new WriterListReader(storage);
    return list.read()
        .thenApply(read -> list.known().living().stream().filter(this::isDead).toList())
        .thenCompose(dead ->
            Stages.oneByOne(
                dead, other -> new WriterList(storage).end(other, clocks.wall().instant())));
  }

  private boolean isDead(RegisteredWriter other) {
    Duration silence = Duration.between(other.lastHeartbeat(), clocks.wall().instant());
    return !other.id().equals(writer) && silence.compareTo(MAX_SILENCE) > 0;
  }

  /**
   * Ends the entry. Does nothing if there is none. If others have begun to close the log, it is
   * marked as closed: readers must then mind its limit.
   */
  CompletionStage<Void> retire(long end, Supplier<CompletionStage<Boolean>> isClosed) {
    CompletableFuture<Long> registered;
    synchronized (this) {
      registered = registration;
    }
    if (registered == null) {
      return completedFuture(null);
    }
    return registered
        .thenCompose(own ->
            isClosed
                .get()
                .thenCompose(closed ->
                    closed
                        ? storage.closeLog(writer, own, end, clocks.wall().instant())
                        : storage.retire(writer, own, end, clocks.wall().instant())))
        .thenCompose(hasEntry ->
            hasEntry
                ? completedFuture(null)
                : registerAgain(registered).thenCompose(again -> retire(end, isClosed)));
  }
}

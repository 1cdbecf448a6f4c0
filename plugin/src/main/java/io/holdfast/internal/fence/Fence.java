// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.GroupCommit;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.errors.StreamTakenException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Checks that this writer still owns a stream, before it acknowledges a write or answers a query.
 * The check is one plain read, the <em>fence read</em>, so that a write needs no conditional
 * statement. Thread-safe.
 *
 * <p>A writer that takes a stream over first puts a revocation into the owner's inbox, a partition
 * in Cassandra, and only then reads the stream's last batch. The owner does the opposite: it first
 * stores its batch, and then reads its inbox. If it finds no revocation, any new owner will see the
 * batch and keep it. All waiting operations share one read, which begins after the last of them
 * arrived.
 *
 * <p>Revocations expire after {@link Revocation#RETENTION}. Two rules keep a writer from missing
 * one. An operation that is older than an hour is not confirmed. A writer that has not read its
 * inbox for a day never confirms anything again.
 */
final class Fence {
  static final Duration MAX_DELAY = Duration.ofHours(1);
  static final Duration MAX_UNREAD = Duration.ofDays(1);

  /** The interval at which an idle writer reads its inbox. */
  private static final Duration IDLE_INTERVAL = Duration.ofMinutes(1);

  private static final String LOG_CLOSED =
      "other nodes have closed the log of this writer, because it was silent for minutes, or a command has locked the store";

  private final Clocks clocks;
  private final WriterListener listener;
  private final RevocationInbox inbox;
  private final GroupCommit<CachedStream> fenceReads;
  private final GroupCommit<Fence> noticeReads;

  /** When the latest of the completed reads began. */
  @GuardedBy("this")
  private Moment lastRead;

  @GuardedBy("this")
  private boolean expired;

  @GuardedBy("this")
  private boolean maintaining;

  Fence(
      FenceStorage<?> storage,
      UUID writer,
      StreamCache cache,
      Clocks clocks,
      WriterSettings settings,
      WriterListener listener) {
    this.clocks = clocks;
    this.listener = listener;
    this.inbox = new RevocationInbox(storage, writer, cache);
    this.fenceReads =
        new GroupCommit<>(
            settings.maxOverlappingFenceReads(),
            /* maxEntries= */ Integer.MAX_VALUE,
            waiting -> read(waiting.size()));
    this.noticeReads =
        new GroupCommit<>(
            settings.maxOverlappingFenceReads(), Integer.MAX_VALUE, waiting -> inbox.readNotice());
    this.lastRead = clocks.now();
  }

  Moment now() {
    return clocks.now();
  }

  /**
   * Waits for the next fence read, and completes if this writer owned the stream in that epoch when
   * the read began. Fails with effect {@code UNKNOWN} if it did not, or if nobody can tell.
   *
   * @param since when the batch was issued or the query was made
   */
  CompletionStage<Void> pass(CachedStream stream, long epoch, Moment since) {
    return StorageException.ofUnknownEffect(fenceReads.join(stream))
        .thenAccept(read -> check(stream, epoch, since));
  }

  /** Like {@link #pass}, but returns false instead of failing. */
  CompletionStage<Boolean> isOwned(CachedStream stream, long epoch, Moment since) {
    return fenceReads
        .join(stream)
        .handle((read, failure) -> failure == null && refusal(stream, epoch, since).isEmpty());
  }

  /**
   * Checks that other nodes have not taken this writer for dead and begun to {@linkplain LogClosing
   * close its log}, as of the time of the call. Otherwise fails with effect {@code UNKNOWN}.
   */
  CompletionStage<Void> confirmLog() {
    return StorageException.ofUnknownEffect(noticeReads.join(this))
        .thenAccept(read -> {
          if (isLogClosed() || isExpired()) {
            throw new StorageException(LOG_CLOSED + "; try again", Effect.UNKNOWN);
          }
        });
  }

  boolean isLogClosed() {
    return inbox.isLogClosed();
  }

  private void check(CachedStream stream, long epoch, Moment since) {
    Optional<String> refusal = refusal(stream, epoch, since);
    if (refusal.isEmpty()) {
      return;
    }
    if (stream.isLost(epoch)) {
      listener.lost(stream.persistenceId);
      throw new StreamTakenException(refusal.get(), Effect.UNKNOWN);
    }
    throw new StorageException(refusal.get(), Effect.UNKNOWN);
  }

  /** Why a fence read does not confirm that this writer owned the stream; empty if it does. */
  private Optional<String> refusal(CachedStream stream, long epoch, Moment since) {
    String id = stream.persistenceId;
    if (stream.isLost(epoch)) {
      return Optional.of(
          "stream '%s' was taken by another writer meanwhile; recover it first".formatted(id));
    }
    if (isLogClosed()) {
      return Optional.of("%s; recover stream '%s' first".formatted(LOG_CLOSED, id));
    }
    if (clocks.hasPassed(MAX_DELAY, since)) {
      return Optional.of(
          "the request to stream '%s' was in flight for more than %s minutes, as when a process was stopped; recover the stream first"
              .formatted(id, MAX_DELAY.toMinutes()));
    }
    if (isExpired()) {
      return Optional.of(
          "this writer did not reach Cassandra for more than %s hours and has lost its streams; recover stream '%s' first"
              .formatted(MAX_UNREAD.toHours(), id));
    }
    return Optional.empty();
  }

  /** Reading the inbox marks the revoked streams as lost, which {@link #refusal} then finds. */
  private CompletionStage<Void> read(int requests) {
    Moment began = clocks.now();
    return inbox
        .read()
        .thenAccept(received -> advanceLastRead(began))
        .whenComplete(
            (done, failure) -> listener.fenceRead(requests, clocks.nanosSince(began), failure));
  }

  private synchronized void advanceLastRead(Moment began) {
    if (!isExpired() && began.nanoTime() - lastRead.nanoTime() > 0) {
      lastRead = began;
    }
  }

  /** Whether the inbox was unread for so long that this writer can never confirm anything again. */
  synchronized boolean isExpired() {
    expired = expired || clocks.hasPassed(MAX_UNREAD, lastRead);
    return expired;
  }

  boolean isInboxFull() {
    return inbox.isFull();
  }

  /** Reads the inbox if nobody has for a while, and removes obsolete revocations. */
  CompletionStage<Void> maintain() {
    boolean isIdle;
    synchronized (this) {
      if (maintaining || isExpired()) {
        return completedFuture(null);
      }
      maintaining = true;
      isIdle = clocks.hasPassed(IDLE_INTERVAL, lastRead);
    }
    CompletionStage<Void> read = isIdle ? read(/* requests= */ 0) : completedFuture(null);
    return read.thenCompose(done -> inbox.cleanUp()).whenComplete((done, failure) -> maintained());
  }

  private synchronized void maintained() {
    maintaining = false;
  }

  List<UUID> openRevocations() {
    return inbox.openRevocations();
  }
}

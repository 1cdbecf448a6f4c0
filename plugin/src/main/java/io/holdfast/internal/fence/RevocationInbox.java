// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Reads and cleans up a writer's inbox: the partition into which other writers put a revocation
 * when they take one of its streams over. The inbox also tells when the writer must be replaced,
 * because its log was closed or it has had too many revocations. Thread-safe.
 *
 * <ol>
 *   <li>Writer B begins to take a stream that this writer owns in epoch 10, and stores a
 *       revocation.
 *   <li>{@link #read} finds it, and marks the stream as lost, so that its writes fail.
 *   <li>The revocation stays while B's takeover is in progress, or if B dies half-way. It warns
 *       readers that B may still delete the stream's last batch.
 *   <li>{@link #cleanUp} removes it when each stream in it has a later epoch, here one above 10.
 * </ol>
 */
final class RevocationInbox {
  private final FenceStorage<?> storage;
  private final UUID writer;
  private final StreamCache cache;

  /** By revocation, the streams whose claims may be incomplete, with their revoked epochs. */
  @GuardedBy("this")
  private final Map<UUID, Map<CachedStream, Long>> unclaimed = new HashMap<>();

  @GuardedBy("this")
  private int received;

  private volatile boolean logClosed;

  RevocationInbox(FenceStorage<?> storage, UUID writer, StreamCache cache) {
    this.storage = storage;
    this.writer = writer;
    this.cache = cache;
  }

  CompletionStage<Void> read() {
    return storage.readRevocations(writer).thenAccept(all -> all.forEach(this::receive));
  }

  /**
   * Looks only for the notice that this writer's log is being closed. It follows a successful
   * claim, when a full {@link #read} could mark the claimed stream as lost and fail its actor's
   * replay.
   */
  CompletionStage<Void> readNotice() {
    return storage
        .readRevocations(writer)
        .thenAccept(all -> all.stream().filter(Revocation::closesLog).forEach(this::receive));
  }

  private synchronized void receive(Revocation revocation) {
    if (revocation.closesLog()) {
      logClosed = true;
      return;
    }
    if (unclaimed.containsKey(revocation.id())) {
      return;
    }
    Map<CachedStream, Long> streams = new HashMap<>();
    for (Map.Entry<String, Long> revoked : revocation.streams().entrySet()) {
      CachedStream stream = cache.acquire(revoked.getKey()); // Stays cached until release.
      stream.lose(/* epoch= */ revoked.getValue());
      streams.put(stream, revoked.getValue());
    }
    unclaimed.put(revocation.id(), streams);
    received++;
  }

  /** Whether a read has found the notice of a {@link LogClosing}. It is never removed. */
  boolean isLogClosed() {
    return logClosed;
  }

  /** Whether so many revocations have arrived that the writer should get another inbox. */
  synchronized boolean isFull() {
    return received >= Revocation.MAX_REMOVED;
  }

  /**
   * Checks which claims are complete, and removes the revocations that are no longer needed. After
   * a failure, the next call tries again. A full inbox stays as it is, so that its tombstones are
   * bounded however many revocations arrive at once.
   */
  CompletionStage<Void> cleanUp() {
    List<UUID> revocations;
    synchronized (this) {
      revocations = isFull() ? List.of() : List.copyOf(unclaimed.keySet());
    }
    return Stages.oneByOne(
        revocations, one -> removeIfObsolete(one).exceptionally(failure -> null));
  }

  private CompletionStage<Void> removeIfObsolete(UUID revocation) {
    return Stages.oneByOne(
            unclaimedOf(revocation).entrySet(),
            lost -> releaseIfClaimed(revocation, lost.getKey(), lost.getValue()))
        .thenCompose(done ->
            unclaimedOf(revocation).isEmpty()
                ? storage
                    .deleteRevocation(writer, revocation)
                    .thenAccept(deleted -> forget(revocation))
                : completedFuture(null));
  }

  /** A claim is complete when its conditional write has stored an epoch above the revoked one. */
  private CompletionStage<Void> releaseIfClaimed(UUID revocation, CachedStream stream, long epoch) {
    if (stream.hasBatchUpTo(epoch)) {
      // A batch of a revoked epoch is in flight, and may still be acknowledged. If others close
      // this writer's log meanwhile, the revocation leads them to that batch's stream.
      return completedFuture(null);
    }
    return storage
        .readOwnership(stream.persistenceId)
        .thenApply(found -> found.filter(row -> row.claimedEpoch() > epoch))
        .thenAccept(claimed -> claimed.ifPresent(row -> release(revocation, stream, row)));
  }

  private synchronized Map<CachedStream, Long> unclaimedOf(UUID revocation) {
    return new HashMap<>(unclaimed.getOrDefault(revocation, Map.of()));
  }

  /** Removes a stream from a revocation after its takeover, and lets the cache evict it. */
  private void release(UUID revocation, CachedStream stream, StreamOwnership claimed) {
    boolean mayBeOwnAgain = claimed.names(writer);
    if (!mayBeOwnAgain) {
      stream.takenByOther(claimed.claimedEpoch()); // Its new owner settles any write in doubt.
    }
    synchronized (this) {
      Map<CachedStream, Long> streams = unclaimed.get(revocation);
      if (streams == null || streams.remove(stream) == null) {
        return;
      }
    }
    cache.release(stream);
  }

  private synchronized void forget(UUID revocation) {
    unclaimed.remove(revocation);
  }

  /** The revocations that were read but not removed yet. */
  synchronized List<UUID> openRevocations() {
    return new ArrayList<>(unclaimed.keySet());
  }
}

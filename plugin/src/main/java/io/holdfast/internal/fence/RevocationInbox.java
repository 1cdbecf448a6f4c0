// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.Stages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The revocations that other writers wrote for this one, as its {@link Fence} reads them. It also
 * tells when the writer must be replaced: its log is closed, or its inbox is full. Thread-safe.
 *
 * <ol>
 *   <li>B begins to claim a stream that this writer owns in epoch 10, and stores a revocation.
 *   <li>{@link #read} finds it, and marks the stream as lost, so that its writes fail.
 *   <li>The revocation stays while B's claim is in progress, or if B dies half-way. Without it, a
 *       reader would treat as settled what that claim is about to clear.
 *   <li>{@link #cleanUp} removes it when each stream in it has a later epoch, here one above 10.
 * </ol>
 */
final class RevocationInbox {
  private final FenceStorage<?> storage;
  private final UUID writer;
  private final StreamCache cache;

  /** By revocation, the streams whose claims may be incomplete, with their revoked epochs. */
  @GuardedBy("this")
  private final Map<UUID, Map<CachedStream, Long>> open = new HashMap<>();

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
   * Looks only for the notice of a {@link LogClosing}, after a claim has succeeded. A full {@link
   * #read} could mark the claimed stream as lost, and so fail its actor's replay.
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
    if (open.containsKey(revocation.id())) {
      return;
    }
    Map<CachedStream, Long> streams = new HashMap<>();
    revocation
        .streams()
        .forEach(
            (persistenceId, epoch) -> {
              CachedStream stream = cache.acquire(persistenceId); // Stays cached until release.
              stream.lose(epoch);
              streams.put(stream, epoch);
            });
    open.put(revocation.id(), streams);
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
      revocations = isFull() ? List.of() : List.copyOf(open.keySet());
    }
    return Stages.oneByOne(
        revocations, one -> removeIfObsolete(one).exceptionally(failure -> null));
  }

  private CompletionStage<Void> removeIfObsolete(UUID revocation) {
    return Stages.oneByOne(
            streams(revocation).entrySet(),
            lost -> releaseIfClaimed(revocation, lost.getKey(), lost.getValue()))
        .thenCompose(
            done ->
                streams(revocation).isEmpty()
                    ? storage
                        .deleteRevocation(writer, revocation)
                        .thenAccept(deleted -> forget(revocation))
                    : completedFuture(null));
  }

  /** A claim is complete when its conditional write has stored an epoch above the revoked one. */
  private CompletionStage<Void> releaseIfClaimed(UUID revocation, CachedStream stream, long epoch) {
    if (stream.hasBatchUpTo(epoch)) { // A batch of a revoked epoch is in flight.
      // It may still be acknowledged. A LogClosing finds it through the revocation.
      return completedFuture(null);
    }
    return storage
        .readOwnership(stream.persistenceId)
        .thenAccept(
            row -> {
              if (row.isPresent() && row.get().claimedEpoch() > epoch) {
                if (!row.get().names(writer)) { // Its new owner settles any write in doubt.
                  stream.takenByOther(row.get().claimedEpoch());
                }
                release(revocation, stream);
              }
            });
  }

  private synchronized Map<CachedStream, Long> streams(UUID revocation) {
    return new HashMap<>(open.getOrDefault(revocation, Map.of()));
  }

  private void release(UUID revocation, CachedStream stream) {
    synchronized (this) {
      Map<CachedStream, Long> streams = open.get(revocation);
      if (streams == null || streams.remove(stream) == null) {
        return;
      }
    }
    cache.release(stream);
  }

  private synchronized void forget(UUID revocation) {
    open.remove(revocation);
  }

  /** The revocations that were read but not removed yet. */
  synchronized List<UUID> openRevocations() {
    return new ArrayList<>(open.keySet());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.entity.AdvisoryLock;
import io.holdfast.internal.eventstore.Destination;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/**
 * One caller's side of a stream's {@link AdvisoryLock}, with which command services take turns. It
 * only prevents conflicts; no decision's correctness depends on it. The stream's actor may take it
 * away after a lease of one second. Call one method after the other.
 */
final class StreamLock {
  /** After this time the caller goes on as if it had the lock. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private final Destination stream;
  private final long owner = ThreadLocalRandom.current().nextLong();
  private boolean isHeld;
  private long version;
  private long grantedNanos;

  StreamLock(Destination stream) {
    this.stream = stream;
  }

  boolean isHeld() {
    return isHeld;
  }

  /** A version that the stream had reached when the lock was granted; 0 if none is known. */
  long version() {
    return version;
  }

  /** Waits for the lock, behind all who wait already. Never fails. */
  CompletionStage<Void> acquire() {
    return acquire(MAX_WAIT);
  }

  private CompletionStage<Void> acquire(Duration maxWait) {
    return Stages.limited(
            maxWait, send(/* wanted= */ true).toCompletableFuture(), SharedThreads.workers())
        .exceptionally(late -> 0L)
        .thenAccept(reached -> {
          version = reached;
          grantedNanos = System.nanoTime();
        });
  }

  /**
   * Waits for locks in the order of their streams' ids. One time limit covers them all. Never
   * fails.
   */
  static CompletionStage<Void> acquireAll(
      Collection<StreamLock> sorted, Optional<Duration> callersTimeout) {
    // Hold no later lock while waiting for an earlier one. acquire() releases the first itself.
    sorted.stream().skip(1).forEach(StreamLock::release);
    Duration limit = callersTimeout.filter(own -> own.compareTo(MAX_WAIT) < 0).orElse(MAX_WAIT);
    long beganNanos = System.nanoTime();
    return Stages.oneByOne(
        sorted,
        lock -> {
          Duration left = limit.minusNanos(System.nanoTime() - beganNanos);
          return left.isNegative() ? completedFuture(null) : lock.acquire(left);
        });
  }

  /** Whether the lock is certainly still held. The actor does not report the end of a lease. */
  boolean isLeased() {
    return isHeld && System.nanoTime() - grantedNanos < AdvisoryLock.LEASE.toNanos();
  }

  /** Whether a further append might outlast the lease, and then compete with the next holder. */
  boolean endsSoon() {
    return System.nanoTime() - grantedNanos > AdvisoryLock.LEASE.toNanos() / 2;
  }

  void release() {
    if (isHeld) {
      var _ = send(/* wanted= */ false);
    }
  }

  private CompletionStage<Long> send(boolean wanted) {
    isHeld = wanted;
    return stream.lock(owner, wanted, MAX_WAIT);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import io.holdfast.internal.entity.AdvisoryLock;
import io.holdfast.internal.eventstore.Destination;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/**
 * One caller's side of a stream's {@link AdvisoryLock}, with which command services take turns. It
 * only prevents conflicts; no decision's correctness depends on it. The stream's actor may take it
 * away after a <em>lease</em> of one second. Call one method after the other.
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
    return send(/* wanted= */ true)
        .thenAccept(
            reached -> {
              version = reached;
              grantedNanos = System.nanoTime();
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
      var unused = send(/* wanted= */ false);
    }
  }

  private CompletionStage<Long> send(boolean wanted) {
    isHeld = wanted;
    return stream.lock(owner, wanted, MAX_WAIT);
  }
}

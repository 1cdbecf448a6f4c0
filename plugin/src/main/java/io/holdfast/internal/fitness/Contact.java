// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import java.time.Duration;

/**
 * Whether a quorum of Cassandra answers this node. A node without contact gives its shards to nodes
 * that have it, but its own calls go on. Any answer counts, so a slow node keeps its shards. Only a
 * node whose requests have no answer sends probes. Only availability depends on this. Thread-safe.
 */
public final class Contact {
  /** The wait for an answer before the first probe, and then the time for an answer. */
  private static final long WAIT_NANOS = Duration.ofMillis(1_500).toNanos();

  private volatile long answeredNanos = System.nanoTime();

  /** When the first probe since the last answer was sent. */
  private volatile long probedNanos = answeredNanos;

  /** When the first request since the last answer was sent. */
  private volatile long askedNanos = answeredNanos;

  public void asked() {
    if (!isAsking()) {
      askedNanos = System.nanoTime();
    }
  }

  private boolean isAsking() {
    return askedNanos - answeredNanos > 0;
  }

  public void answered() {
    answeredNanos = System.nanoTime();
  }

  /** Runs the probe, which must send a request, if Cassandra owes an answer. */
  public void probeIfIdle(Runnable probe) {
    long now = System.nanoTime();
    if (isAsking() && now - askedNanos > WAIT_NANOS) {
      if (!isProbing()) {
        probedNanos = now;
      }
      probe.run();
    }
  }

  private boolean isProbing() {
    return probedNanos - answeredNanos > 0;
  }

  public boolean isLost() {
    return isProbing() && System.nanoTime() - probedNanos > WAIT_NANOS;
  }
}

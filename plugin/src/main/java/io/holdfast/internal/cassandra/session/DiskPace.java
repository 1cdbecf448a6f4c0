// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Tells from the latency of writes whether syncs are slow. Cassandra writes the partitions of a
 * request one after the other, and waits for a sync after each. So a group saves CPU time, but on a
 * slow disk it costs much latency.
 *
 * <p>Load only lengthens requests, so the quickest recent one counts. With more writes in flight
 * than Cassandra has threads, the disk is not the limit, and latency says nothing about it.
 * Thread-safe.
 */
final class DiskPace {
  private static final long QUICK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The threads with which Cassandra serves requests by default. */
  static final int THREADS = 128;

  private final AtomicInteger inFlight = new AtomicInteger();
  private final BooleanSupplier waitsForDisk;

  /** When the disk was last seen not to be the limit. */
  private volatile long lastRefutedNanos;

  DiskPace(BooleanSupplier waitsForDisk, long nowNanos) {
    this.waitsForDisk = waitsForDisk;
    this.lastRefutedNanos = nowNanos - RECENT_NANOS;
  }

  /** Counts a write until it is answered. */
  void began(CompletionStage<?> write, long nowNanos) {
    if (inFlight.incrementAndGet() > THREADS) {
      lastRefutedNanos = nowNanos;
    }
    write.whenComplete((done, failure) -> inFlight.decrementAndGet());
  }

  /** Notes a request that has succeeded. */
  void stored(int partitions, long sentNanos, long nowNanos) {
    if (nowNanos - sentNanos < partitions * QUICK_NANOS) {
      lastRefutedNanos = nowNanos;
    }
  }

  boolean isSlow(long nowNanos) {
    return nowNanos - lastRefutedNanos >= RECENT_NANOS && waitsForDisk.getAsBoolean();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.requests;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Tells {@link GroupedWrites} how many writes should share a request (a group). Cassandra writes
 * the partitions of a request one after the other, and waits for a sync after each. So a group
 * saves CPU time, but on a slow disk it costs much latency: with 10 ms for a sync, a group of 8
 * takes 80 ms.
 *
 * <p>On a slow disk, groups are only large enough to keep the requests in flight at {@link
 * #TARGET_REQUESTS}: 200 writes go in groups of 4. Load can make a quick disk look slow, but not
 * the reverse. So the disk counts as slow only if no recent request was quick. Thread-safe.
 */
final class DiskPace {
  private static final long QUICK_PARTITION_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Half the threads with which Cassandra serves requests by default. */
  private static final int TARGET_REQUESTS = 64;

  private final AtomicInteger writesInFlight = new AtomicInteger();
  private final BooleanSupplier waitsForDisk;

  /** When the disk was last seen to be quick. */
  private volatile long lastQuickNanos;

  DiskPace(BooleanSupplier waitsForDisk, long nowNanos) {
    this.waitsForDisk = waitsForDisk;
    this.lastQuickNanos = nowNanos - RECENT_NANOS;
  }

  /** Counts a write until it is answered. */
  void began(CompletionStage<?> write) {
    writesInFlight.incrementAndGet();
    write.whenComplete((done, failure) -> writesInFlight.decrementAndGet());
  }

  /** Records a request that has succeeded. */
  void stored(int partitions, long sentNanos, long nowNanos) {
    if (nowNanos - sentNanos < partitions * QUICK_PARTITION_NANOS) {
      lastQuickNanos = nowNanos;
    }
  }

  /** The most writes that should share a request. */
  int groupSize(long nowNanos) {
    boolean isSlow = nowNanos - lastQuickNanos >= RECENT_NANOS && waitsForDisk.getAsBoolean();
    return isSlow ? 1 + (writesInFlight.get() - 1) / TARGET_REQUESTS : Integer.MAX_VALUE;
  }
}

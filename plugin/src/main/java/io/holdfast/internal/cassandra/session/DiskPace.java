// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Tells from the latency of writes whether syncs are slow. Cassandra writes the partitions of a
 * request one after the other, and waits for a sync after each. So a group saves CPU time, but on a
 * slow disk it costs much latency.
 *
 * <p>Load only lengthens requests, so the quickest recent one counts. Thread-safe.
 */
final class DiskPace {
  private static final long QUICK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final BooleanSupplier waitsForDisk;
  private volatile long lastQuickNanos;

  DiskPace(BooleanSupplier waitsForDisk, long nowNanos) {
    this.waitsForDisk = waitsForDisk;
    this.lastQuickNanos = nowNanos - RECENT_NANOS;
  }

  /** Notes a request that has succeeded. */
  void stored(int partitions, long sentNanos, long nowNanos) {
    if (nowNanos - sentNanos < partitions * QUICK_NANOS) {
      lastQuickNanos = nowNanos;
    }
  }

  boolean isSlow(long nowNanos) {
    return nowNanos - lastQuickNanos >= RECENT_NANOS && waitsForDisk.getAsBoolean();
  }
}

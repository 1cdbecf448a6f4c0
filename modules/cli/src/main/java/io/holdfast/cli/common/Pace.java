// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits the rate of reads. Thread-safe. Waiting fails with a {@link CancellationException} after
 * {@link #stop}.
 *
 * <p>A command reports its reads to {@link #count}, which blocks it if it is too fast. At 1,000
 * rows per second, 500 rows move {@link #dueNanos} on by half a second, and the caller waits until
 * that time. An idle command saves up at most one second.
 */
public class Pace {
  /** The time for which the limit is an average. */
  private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int maxRowsPerSecond;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final LongAdder rows = new LongAdder();

  /** When all rows that were read so far would have been read, at the limit. */
  @GuardedBy("this")
  private long dueNanos = System.nanoTime();

  public Pace(int maxRowsPerSecond) {
    this.maxRowsPerSecond = maxRowsPerSecond;
  }

  /** Ends all waiting. */
  public void stop() {
    stopped.countDown();
  }

  /** How many rows were read so far. */
  public long rows() {
    return rows.sum();
  }

  /** Counts rows that are read. Waits if there were too many in the last second. */
  public void count(long newRows) {
    rows.add(newRows);
    long waitNanos;
    synchronized (this) {
      long now = System.nanoTime();
      dueNanos =
          Math.max(dueNanos, now - BURST_NANOS)
              + newRows * TimeUnit.SECONDS.toNanos(1) / maxRowsPerSecond;
      waitNanos = dueNanos - now;
    }
    pause(Duration.ofNanos(Math.max(0, waitNanos)));
  }

  public void pause(Duration time) {
    try {
      if (stopped.await(time.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new CancellationException("stopped");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted");
    }
  }
}

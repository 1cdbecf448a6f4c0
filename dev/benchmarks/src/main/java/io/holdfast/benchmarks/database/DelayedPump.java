// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import io.holdfast.test.TcpRelay;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Passes all bytes on after a delay, which may change, in their order. As on a network, bytes that
 * are sent meanwhile do not wait for the earlier ones to arrive before their own time begins.
 */
record DelayedPump(Supplier<Duration> delay) implements TcpRelay.Pump {
  private static final int BUFFER_BYTES = 64 * 1024;

  /** A connection whose two directions share the time of a round trip. */
  static TcpRelay.Connection bothWays(Supplier<Duration> roundTrip) {
    DelayedPump oneWay = new DelayedPump(() -> roundTrip.get().dividedBy(2));
    return new TcpRelay.Connection(oneWay, oneWay);
  }

  @Override
  public void run(InputStream from, OutputStream to) throws IOException {
    ExecutorService wire = Executors.newSingleThreadExecutor();
    try {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
        byte[] bytes = Arrays.copyOf(buffer, count);
        long dueNanos = System.nanoTime() + delay.get().toNanos();
        wire.execute(() -> write(bytes, to, dueNanos));
      }
      wire.shutdown();
      wire.awaitTermination(1, TimeUnit.MINUTES);
    } catch (InterruptedException e) {
      throw new InterruptedIOException();
    } finally {
      wire.shutdownNow();
    }
  }

  private static void write(byte[] bytes, OutputStream to, long dueNanos) {
    while (dueNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(dueNanos - System.nanoTime());
    }
    try {
      to.write(bytes);
    } catch (IOException closed) {
      // The pump of the other direction notices it, and the relay closes both sides.
    }
  }
}

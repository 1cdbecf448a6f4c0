// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import io.holdfast.test.TcpRelay;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Passes all bytes on after a constant time, in their order. As on a network, bytes that are sent
 * meanwhile do not wait for the earlier ones to arrive before their own time begins.
 */
record DelayedPump(Duration delay) implements TcpRelay.Pump {
  private static final int BUFFER_BYTES = 64 * 1024;

  @Override
  public void run(InputStream from, OutputStream to) throws IOException {
    ScheduledExecutorService wire = Executors.newSingleThreadScheduledExecutor();
    try {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
        byte[] bytes = Arrays.copyOf(buffer, count);
        var unused = wire.schedule(() -> write(bytes, to), delay.toNanos(), TimeUnit.NANOSECONDS);
      }
      wire.shutdown();
      wire.awaitTermination(1, TimeUnit.MINUTES);
    } catch (InterruptedException e) {
      throw new InterruptedIOException();
    } finally {
      wire.shutdownNow();
    }
  }

  private static void write(byte[] bytes, OutputStream to) {
    try {
      to.write(bytes);
    } catch (IOException closed) {
      // The pump of the other direction notices it, and the relay closes both sides.
    }
  }
}

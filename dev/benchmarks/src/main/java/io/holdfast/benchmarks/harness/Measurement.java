// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import io.holdfast.benchmarks.report.Results;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The latencies of the requests that ended in one window of time, and their CPU time. */
public final class Measurement {
  private final long windowNanos;
  private final Histogram latencies;
  private final CpuTimes cpu;

  private Measurement(long windowNanos, Histogram latencies, CpuTimes cpu) {
    this.windowNanos = windowNanos;
    this.latencies = latencies;
    this.cpu = cpu;
  }

  public double perSecond() {
    return count() * 1e9 / windowNanos;
  }

  public long count() {
    return latencies.getTotalCount();
  }

  /** The CPU time of all requests together. */
  public CpuTimes cpu() {
    return cpu;
  }

  /**
   * A percentile of the latencies in microseconds, exact to three digits.
   *
   * @param percent above 0, up to 100
   */
  public double percentile(double percent) {
    return count() == 0 ? Double.NaN : latencies.getValueAtPercentile(percent) / 1e3;
  }

  /** The mean latency in microseconds. */
  public double mean() {
    return count() == 0 ? Double.NaN : latencies.getMean() / 1e3;
  }

  /** Adds the median and the 99th percentile. */
  public void addLatencies(Results results, String scenario, String variant) {
    results.add(scenario, Figures.P50, variant, percentile(50));
    results.add(scenario, Figures.P99, variant, percentile(99));
  }

  /** Records latencies while its window is open. Thread-safe. */
  public static final class Recorder {
    private static final int DIGITS = 3;

    private final Histogram latencies = new ConcurrentHistogram(DIGITS);
    private final AtomicReference<@Nullable Measurement> closed = new AtomicReference<>();
    private final long windowNanos;
    private final List<Long> servers;
    private final CpuTimes startCpu;
    private final long startNanos = System.nanoTime();

    /** Creates a window that stays open until it is closed. */
    public Recorder() {
      this(Duration.ofNanos(Long.MAX_VALUE), List.of());
    }

    /**
     * Creates a window that closes with the first request that ends after its time. The rate is
     * therefore exact for slow requests, too.
     *
     * @param servers the ids of Cassandra's processes
     */
    public Recorder(Duration window, List<Long> servers) {
      this.windowNanos = window.toNanos();
      this.servers = servers;
      startCpu = CpuTimes.now(servers);
    }

    /** Records the latency of a request that has ended. Returns whether to send another one. */
    public boolean record(long latencyNanos) {
      if (closed.get() != null) {
        return false;
      }
      latencies.recordValue(latencyNanos);
      if (System.nanoTime() - startNanos < windowNanos) {
        return true;
      }
      close();
      return false;
    }

    public boolean isOpen() {
      return closed.get() == null;
    }

    public Measurement close() {
      Measurement now =
          new Measurement(
              System.nanoTime() - startNanos,
              latencies.copy(),
              CpuTimes.now(servers).minus(startCpu));
      Measurement first = closed.compareAndExchange(null, now);
      return first == null ? now : first;
    }
  }
}

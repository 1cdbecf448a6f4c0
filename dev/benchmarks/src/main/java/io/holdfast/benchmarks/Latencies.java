// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.report.Tables;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of one {@link LatencyCase}.
 *
 * @param appends all appends or reads that were made, also outside the measured window
 */
record Latencies(long appends, Map<String, Double> figures) {
  static final String MEAN = "mean ms";
  static final String P50 = "p50 ms";
  static final String P99 = "p99 ms";
  static final String CLIENT_CPU = "client CPU µs";
  static final String RATE = "appends/s";
  static final String REQUEST_RATE = "requests/s";

  static Latencies of(long appends, Measurement measured) {
    return of(appends, measured, RATE);
  }

  static Latencies of(long requests, Measurement measured, String rate) {
    return new Latencies(requests, Map.of())
        .with(MEAN, measured.mean() / 1e3)
        .withPercentiles("", measured)
        .with(rate, measured.perSecond())
        .with(CLIENT_CPU, measured.cpu().clientNanos() / 1e3 / measured.count());
  }

  Latencies withPercentiles(String prefix, Measurement measured) {
    return with(prefix + P50, measured.percentile(50) / 1e3)
        .with(prefix + P99, measured.percentile(99) / 1e3);
  }

  Latencies with(String figure, double value) {
    Map<String, Double> more = new LinkedHashMap<>(figures);
    more.put(figure, value);
    return new Latencies(appends, more);
  }

  @Override
  public String toString() {
    return String.join(
        ", ",
        figures.entrySet().stream()
            .map(figure -> Tables.number(figure.getValue()) + " " + figure.getKey())
            .toList());
  }

  /** Runs the clients of a case. Their first appends, which may load streams, are not measured. */
  static Latencies ofClients(LatencyCase load, Duration window, ClosedLoop.Requests append)
      throws Exception {
    Bulk.send(load.clients, append::send);
    Measurement measured =
        ClosedLoop.measure(load.clients, new Measurement.Recorder(window, List.of()), append);
    return of(measured.count() + 2L * load.clients - 1, measured);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The results of one measurement, by the names under which they are reported.
 *
 * @param requests all appends or reads that were made, also outside the measured window; 0 if they
 *     were not counted
 * @param values in the order of the report
 */
public record Figures(long requests, Map<String, Double> values) {
  public static final String RATE = "events/s";
  public static final String P50 = "p50 µs";
  public static final String P99 = "p99 µs";
  static final String P999 = "p99.9 µs";
  static final String CLIENT = "client µs/event";
  public static final String SERVER = "server µs/event";
  public static final String SERVER_UNTIL_IDLE = "server µs/event until idle";
  public static final String REQUESTS = "requests/event";
  public static final String MESSAGES = "replica messages/event";
  public static final String HEAP = "MB of heap";

  public static final String TOMBSTONES = "tombstones";
  public static final String DISK = "MB on disk";

  static final String ACTIVE = "bytes, active";
  static final String IDLE = "bytes, idle";

  public static final String MEAN_MILLIS = "mean ms";
  public static final String P50_MILLIS = "p50 ms";
  public static final String P99_MILLIS = "p99 ms";
  public static final String CLIENT_CPU = "client CPU µs";
  public static final String APPEND_RATE = "appends/s";
  public static final String REQUEST_RATE = "requests/s";

  public Figures(Map<String, Double> values) {
    this(0, values);
  }

  /**
   * The figures of requests that wait for the disk, with latencies in milliseconds.
   *
   * @param rate the name of the figure for the rate
   */
  public static Figures inMillis(long requests, Measurement measured, String rate) {
    return new Figures(requests, Map.of(MEAN_MILLIS, measured.mean() / 1e3))
        .withPercentiles("", measured)
        .with(rate, measured.perSecond())
        .with(CLIENT_CPU, measured.cpu().clientNanos() / 1e3 / measured.count());
  }

  /**
   * The figures of requests.
   *
   * @param events the number of events in each request
   */
  public static Figures of(Measurement measurement, int events) {
    return of(measurement, events, new LinkedHashMap<>());
  }

  /**
   * The figures of requests whose rate has its own unit.
   *
   * @param unit of the rate
   * @param events the number of events in each request
   */
  public static Figures of(String unit, Measurement measurement, int events) {
    Map<String, Double> values = new LinkedHashMap<>();
    if (events > 1) {
      values.put(unit, measurement.perSecond());
    }
    return of(measurement, events, values);
  }

  /** The figures of requests with pauses between them. Their rate has no meaning. */
  public static Figures ofLatencies(Measurement measurement) {
    return new Figures(Map.of(P50, measurement.percentile(50)))
        .with(P99, measurement.percentile(99))
        .with(P999, measurement.percentile(99.9));
  }

  /** The memory of streams, in bytes per stream. */
  public static Figures ofMemory(int streams, long activeBytes, long idleBytes) {
    return new Figures(Map.of(ACTIVE, (double) activeBytes / streams))
        .with(IDLE, (double) idleBytes / streams);
  }

  private static Figures of(Measurement measurement, int events, Map<String, Double> values) {
    double count = (double) measurement.count() * events;
    values.put(RATE, measurement.perSecond() * events);
    values.putAll(ofLatencies(measurement).values());
    values.put(CLIENT, measurement.cpu().clientNanos() / 1e3 / count);
    if (measurement.cpu().serverNanos() > 0) {
      values.put(SERVER, measurement.cpu().serverNanos() / 1e3 / count);
    }
    return new Figures(values);
  }

  /** Adds the median and the 99th percentile in milliseconds. */
  public Figures withPercentiles(String prefix, Measurement measured) {
    return with(prefix + P50_MILLIS, measured.percentile(50) / 1e3)
        .with(prefix + P99_MILLIS, measured.percentile(99) / 1e3);
  }

  public Figures with(String figure, double value) {
    Map<String, Double> more = new LinkedHashMap<>(values);
    more.put(figure, value);
    return new Figures(requests, more);
  }

  /** Adds these figures to the results as one round, and prints them to show the run's progress. */
  public void report(Results results, String scenario, String subject) {
    values.forEach((figure, value) -> results.add(scenario, figure, subject, value));
    System.err.printf("  %s, %s: %s%n", scenario, subject, this);
  }

  @Override
  public String toString() {
    return String.join(
        ", ",
        values.entrySet().stream()
            .map(figure -> Tables.number(figure.getValue()) + " " + figure.getKey())
            .toList());
  }
}

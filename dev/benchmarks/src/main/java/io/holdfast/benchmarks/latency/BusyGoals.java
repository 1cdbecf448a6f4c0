// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import static io.holdfast.benchmarks.latency.LatencyCase.BUSY_1;
import static io.holdfast.benchmarks.latency.LatencyCase.BUSY_64;
import static io.holdfast.benchmarks.latency.LatencyCase.BUSY_APPENDS;
import static io.holdfast.benchmarks.latency.LatencyCase.BUSY_NODES;
import static io.holdfast.benchmarks.subject.JobSubject.HOLDFAST;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.latency.BusyNodes.Cause;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Statistics;
import io.holdfast.benchmarks.subject.JobSubject;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the busy stream with its goals. Failures and the least share come from all rounds,
 * because a median would hide a bad one.
 */
final class BusyGoals {
  /** The goals beside the peers are those of a disk that is at least this much slower. */
  private static final int SLOW_DISK_MILLIS = 4;

  private final Results results;
  private final int delayMillis;

  private BusyGoals(Results results, int delayMillis) {
    this.results = results;
    this.delayMillis = delayMillis;
  }

  /** A table with the goals whose cases were measured; empty if there are none. */
  static String markdown(Results results) {
    String rows =
        results.scenarios().keySet().stream()
            .filter(LatencyPage::isBusy)
            .map(LatencyPage::delayMillis)
            .distinct()
            .map(millis -> new BusyGoals(results, millis).rows())
            .collect(Collectors.joining());
    return rows.isEmpty() ? "" : "| | measured | goal | |\n|---|---:|---:|---|\n" + rows + "\n";
  }

  private String rows() {
    String rows =
        ratio("one node : plain appends", BUSY_64, rates(BUSY_APPENDS, HOLDFAST), 0.8)
            + ratio("three nodes : plain appends", BUSY_NODES, rates(BUSY_APPENDS, HOLDFAST), 0.4)
            + leastShare()
            + failures()
            + ratio("one client : baseline", BUSY_1, rates(BUSY_1, JobSubject.BASELINE), 1);
    return delayMillis < SLOW_DISK_MILLIS
        ? rows
        : rows + peer(JobSubject.PEER_CASSANDRA, 10) + peer(JobSubject.PEER_JDBC, 5);
  }

  private String peer(JobSubject peer, double goal) {
    return ratio("one node : " + peer, BUSY_64, rates(BUSY_64, peer), goal);
  }

  private String ratio(String name, LatencyCase load, List<Double> base, double goal) {
    List<Double> own = rates(load, HOLDFAST);
    return own.isEmpty() || own.size() != base.size()
        ? ""
        : atLeast(name, Statistics.ratio(own, base), goal);
  }

  private String leastShare() {
    List<Double> shares = rounds(BUSY_NODES, HOLDFAST, BusyStream.LEAST_SHARE);
    return shares.isEmpty()
        ? ""
        : atLeast("least share of a node in any round", Collections.min(shares) / 100, 0.1);
  }

  private String failures() {
    if (rates(BUSY_64, HOLDFAST).isEmpty() && rates(BUSY_NODES, HOLDFAST).isEmpty()) {
      return "";
    }
    String causes =
        Cause.all()
            .filter(cause -> failures(cause) > 0)
            .map(cause -> failures(cause) + " " + cause.figure())
            .collect(Collectors.joining(", "));
    return row(
        "failed commands in all rounds", causes.isEmpty() ? "0" : causes, "0", causes.isEmpty());
  }

  private long failures(Cause cause) {
    return Stream.of(BUSY_1, BUSY_64, BUSY_NODES)
        .flatMap(load -> rounds(load, HOLDFAST, cause.figure()).stream())
        .mapToLong(Double::longValue)
        .sum();
  }

  private String atLeast(String name, double value, double goal) {
    return row(name, decimal(value), decimal(goal), value >= goal);
  }

  private String row(String name, String measured, String goal, boolean isMet) {
    return "| %s | %s | %s | %s |\n"
        .formatted(
            LatencyPage.scenario(delayMillis, name), measured, goal, isMet ? "met" : "missed");
  }

  private static String decimal(double value) {
    return String.format(Locale.ROOT, "%.2f", value);
  }

  private List<Double> rates(LatencyCase load, JobSubject subject) {
    return rounds(load, subject, Figures.REQUEST_RATE);
  }

  private List<Double> rounds(LatencyCase load, JobSubject subject, String figure) {
    return results
        .scenarios()
        .getOrDefault(LatencyPage.scenario(delayMillis, load.toString()), Map.of())
        .getOrDefault(subject.toString(), Map.of())
        .getOrDefault(figure, List.of());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.test.Prometheus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The values that the dashboard shows at one moment, and their comparison with the expected ones. A
 * line is named by its panel and its legend: {@code "Append latency/p50"}.
 */
final class Dashboard {
  /** Longer than the test, so that a rate covers everything since the first scrape. */
  static final int WINDOW_SECONDS = 3_600;

  /** Prometheus extrapolates by up to 1.6 scrapes, so the error shrinks with each scrape. */
  private static final double TOLERANCE = 0.1;

  /** The largest ratio of a bucket's bounds. The first bucket ends at one millisecond. */
  private static final double BUCKET_RATIO = 4 / 3.0;

  private record Line(String query, double value) {}

  private final Map<String, Line> lines = new TreeMap<>();
  private final Set<String> queries = new TreeSet<>();
  private final Set<String> compared = new TreeSet<>();
  private final List<String> differences = new ArrayList<>();

  Dashboard(Path file, Prometheus prometheus) throws IOException {
    for (JsonNode panel : new ObjectMapper().readTree(file.toFile()).findParents("targets")) {
      String title = panel.path("title").asText();
      for (JsonNode target : panel.path("targets")) {
        String legend = target.path("legendFormat").asText();
        String query = legend.isEmpty() ? title : title + "/" + legend;
        assertThat(queries.add(query)).as("%s is unique", query).isTrue();
        for (Prometheus.Sample sample : prometheus.query(filledIn(target.path("expr").asText()))) {
          lines.put(name(query, sample), new Line(query, sample.value()));
        }
      }
    }
  }

  private static String filledIn(String query) {
    return query
        .replace("$job", "holdfast")
        .replace("$instance", ".*")
        .replace("$__rate_interval", WINDOW_SECONDS + "s");
  }

  private static String name(String template, Prometheus.Sample sample) {
    String name = template;
    for (Map.Entry<String, String> label : sample.labels().entrySet()) {
      name = name.replace("{{" + label.getKey() + "}}", label.getValue());
    }
    return name;
  }

  void shows(String line, double value) {
    showsBetween(line, value, value);
  }

  void showsAbout(String line, double value) {
    showsBetween(line, value * (1 - TOLERANCE), value * (1 + TOLERANCE));
  }

  void showsRateOf(String line, long count) {
    showsRateOf(line, count, /* perhapsMore= */ 0);
  }

  void showsRateOf(String line, long count, long perhapsMore) {
    showsBetween(
        line,
        (1 - TOLERANCE) * count / WINDOW_SECONDS,
        (1 + TOLERANCE) * (count + perhapsMore) / WINDOW_SECONDS);
  }

  /** Allows for the width of a bucket, and for one rank in a hundred. */
  void showsPercentile(String line, int percent, List<Long> nanos) {
    double[] seconds = nanos.stream().mapToDouble(it -> it / 1e9).sorted().toArray();
    int last = seconds.length - 1;
    double low = seconds[last * (percent - 1) / 100];
    double high = seconds[Math.min(last, last * (percent + 1) / 100 + 1)];
    showsBetween(line, low <= 0.001 ? 0 : low / BUCKET_RATIO, Math.max(0.001, high * BUCKET_RATIO));
  }

  void showsBetween(String name, double low, double high) {
    Line line = lines.get(name);
    if (line == null) {
      differences.add(name + " is missing");
    } else if (line.value() >= low && line.value() <= high) {
      compared.add(line.query());
    } else {
      differences.add("%s is %s, not %s to %s".formatted(name, line.value(), low, high));
    }
  }

  List<String> differences() {
    return differences;
  }

  Set<String> queries() {
    return queries;
  }

  /** The queries of which a line had the expected value. */
  Set<String> compared() {
    return compared;
  }
}

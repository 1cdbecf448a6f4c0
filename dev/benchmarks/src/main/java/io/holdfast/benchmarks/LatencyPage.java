// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Statistics;
import io.holdfast.benchmarks.report.Tables;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Condenses the results of {@link LatencyCommand} to one table, and a plot of its first row. */
final class LatencyPage {
  private static final String PREFIX = "sync + ";

  private LatencyPage() {}

  static String scenario(int delayMillis, LatencyCase load) {
    return PREFIX + delayMillis + " ms: " + load;
  }

  static boolean shows(String scenario) {
    return scenario.startsWith(PREFIX);
  }

  /** Empty if the results are of other benchmarks. */
  static String markdown(Results results) {
    Map<String, Map<String, Map<String, List<Double>>>> cases =
        new LinkedHashMap<>(results.scenarios());
    cases.keySet().removeIf(name -> !shows(name));
    if (cases.isEmpty()) {
      return "";
    }
    List<String> subjects =
        cases.values().stream()
            .flatMap(one -> one.keySet().stream())
            .distinct()
            .filter(subject -> !subject.equals(JobSubject.BASELINE.toString()))
            .toList();
    StringBuilder text =
        new StringBuilder("| median ms (p99) | " + String.join(" | ", subjects) + " |\n");
    text.append("|---|").append("---:|".repeat(subjects.size())).append('\n');
    cases.forEach(
        (name, measured) -> {
          List<Map<String, List<Double>>> columns =
              subjects.stream().map(subject -> measured.getOrDefault(subject, Map.of())).toList();
          text.append(row(name, columns, figures -> percentiles(figures, "")));
          text.append(
              row(
                  name + ", until the handler",
                  columns,
                  figures -> percentiles(figures, "handler ")));
          if (name.endsWith(LatencyCase.REPLAY.toString())) {
            text.append(row(name + ", mean", columns, figures -> median(figures, Latencies.MEAN)));
          }
          if (name.endsWith("-64")) {
            text.append(
                row(
                    name + ", " + Latencies.REQUEST_RATE,
                    columns,
                    figures -> median(figures, Latencies.REQUEST_RATE)));
          }
          if (name.endsWith(LatencyCase.JOB.toString())
              || name.endsWith(LatencyCase.CLIENTS_200.toString())) {
            text.append(
                row(
                    name + ", " + Latencies.RATE,
                    columns,
                    figures -> median(figures, Latencies.RATE)));
          }
        });
    Map.Entry<String, Map<String, Map<String, List<Double>>>> first =
        cases.entrySet().iterator().next();
    return text + "\n" + plot(first.getKey(), subjects, first.getValue());
  }

  private static String row(
      String name,
      List<Map<String, List<Double>>> columns,
      Function<Map<String, List<Double>>, String> cell) {
    List<String> cells = columns.stream().map(cell).toList();
    return cells.stream().allMatch(String::isEmpty)
        ? ""
        : "| " + name + " | " + String.join(" | ", cells) + " |\n";
  }

  private static String percentiles(Map<String, List<Double>> figures, String prefix) {
    String median = median(figures, prefix + Latencies.P50);
    return median.isEmpty() ? "" : median + " (" + median(figures, prefix + Latencies.P99) + ")";
  }

  private static String median(Map<String, List<Double>> figures, String figure) {
    List<Double> rounds = figures.get(figure);
    return rounds == null ? "" : Tables.number(Statistics.median(rounds));
  }

  private static String plot(
      String name, List<String> subjects, Map<String, Map<String, List<Double>>> measured) {
    Map<String, Double> bars = new LinkedHashMap<>();
    for (String subject : subjects) {
      List<Double> rounds = measured.getOrDefault(subject, Map.of()).get(Latencies.P50);
      if (rounds != null) {
        bars.put('"' + subject + '"', Math.rint(Statistics.median(rounds) * 10) / 10);
      }
    }
    return bars.isEmpty()
        ? ""
        : """
        ```mermaid
        xychart-beta
          title "%s"
          x-axis %s
          y-axis "median ms" 0 --> %s
          bar %s
        ```

        """
            .formatted(
                name, bars.keySet(), Math.ceil(Collections.max(bars.values())), bars.values());
  }
}

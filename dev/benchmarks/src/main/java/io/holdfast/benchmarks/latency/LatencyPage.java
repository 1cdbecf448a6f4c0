// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Statistics;
import io.holdfast.benchmarks.report.Tables;
import io.holdfast.benchmarks.subject.JobSubject;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Condenses the results of {@link LatencyCommand} for the documentation. */
public final class LatencyPage {
  private static final String PREFIX = "sync + ";
  private static final String INFIX = " ms: ";

  private LatencyPage() {}

  static String scenario(int delayMillis, String name) {
    return PREFIX + delayMillis + INFIX + name;
  }

  static int delayMillis(String scenario) {
    return Integer.parseInt(scenario.substring(PREFIX.length(), scenario.indexOf(INFIX)));
  }

  static boolean isBusy(String scenario) {
    return shows(scenario) && scenario.contains(INFIX + "busy-");
  }

  public static boolean shows(String scenario) {
    return scenario.startsWith(PREFIX);
  }

  /**
   * Per sync delay, a table and a plot of its first row. Empty if the results have only other
   * cases.
   */
  public static String markdown(Results results) {
    return perDelay(
        results,
        name -> shows(name) && !isBusy(name) && !isOfTransactions(name),
        LatencyPage::latencies);
  }

  /** Gives {@code table} the shown cases of each sync delay, by their names. */
  private static String perDelay(
      Results results,
      Predicate<String> isShown,
      Function<Map<String, Map<String, Map<String, List<Double>>>>, String> table) {
    List<String> shown = results.scenarios().keySet().stream().filter(isShown).toList();
    StringBuilder text = new StringBuilder();
    for (int millis : shown.stream().map(LatencyPage::delayMillis).distinct().toList()) {
      String prefix = scenario(millis, "");
      Map<String, Map<String, Map<String, List<Double>>>> cases = new LinkedHashMap<>();
      results
          .scenarios()
          .forEach((name, measured) -> {
            if (shown.contains(name) && name.startsWith(prefix)) {
              cases.put(name.substring(prefix.length()), measured);
            }
          });
      text.append("With " + millis + " ms added to each disk sync:\n\n").append(table.apply(cases));
    }
    return text.toString();
  }

  private static String latencies(Map<String, Map<String, Map<String, List<Double>>>> cases) {
    List<String> subjects = subjects(cases);
    StringBuilder text = header("median ms [min–max] (p99)", subjects);
    cases.forEach((name, measured) -> {
      List<Map<String, List<Double>>> columns = columns(subjects, measured);
      text.append(row(label(name), columns, figures -> percentiles(figures, "")));
      text.append(
          row(
              CaseLabels.of(name) + ": until the handler has the event",
              columns,
              figures -> percentiles(figures, "handler ")));
      if (name.endsWith(LatencyCase.REPLAY.toString())) {
        text.append(
            row(
                CaseLabels.of(name) + ": mean",
                columns,
                figures -> medianAndRange(figures, Figures.MEAN_MILLIS)));
      }
      if (name.endsWith("-64")) {
        text.append(
            row(
                CaseLabels.of(name) + ": " + Figures.REQUEST_RATE,
                columns,
                figures -> medianAndRange(figures, Figures.REQUEST_RATE)));
      }
      if (name.endsWith(LatencyCase.JOB.toString())
          || name.endsWith(LatencyCase.CLIENTS_200.toString())) {
        text.append(
            row(
                CaseLabels.of(name) + ": " + Figures.APPEND_RATE,
                columns,
                figures -> medianAndRange(figures, Figures.APPEND_RATE)));
      }
    });
    Map.Entry<String, Map<String, Map<String, List<Double>>>> first =
        cases.entrySet().iterator().next();
    return text + "\n" + plot(CaseLabels.of(first.getKey()), subjects, first.getValue());
  }

  /** Empty if the results have only other cases. */
  public static String busyMarkdown(Results results) {
    return perDelay(results, LatencyPage::isBusy, LatencyPage::rates);
  }

  /** Empty if the results have only other cases. */
  public static String transactionsMarkdown(Results results) {
    return perDelay(results, LatencyPage::isOfTransactions, LatencyPage::rates);
  }

  private static boolean isOfTransactions(String scenario) {
    return Stream.of(LatencyCase.values())
        .anyMatch(load -> load.isOfTransactions() && scenario.endsWith(INFIX + load));
  }

  private static String label(String name) {
    return CaseLabels.of(name) + " (`" + name + "`)";
  }

  private static String rates(Map<String, Map<String, Map<String, List<Double>>>> cases) {
    List<String> subjects = subjects(cases);
    StringBuilder text = header("requests/s [min–max]; median ms [min–max] (p99)", subjects);
    cases.forEach((name, measured) ->
        text.append(
            row(label(name), columns(subjects, measured), LatencyPage::rateAndPercentiles)));
    return text + "\n";
  }

  private static String rateAndPercentiles(Map<String, List<Double>> figures) {
    String rate = medianAndRange(figures, Figures.REQUEST_RATE);
    String latency = percentiles(figures, "");
    return rate.isEmpty() || latency.isEmpty() ? rate : rate + "; " + latency;
  }

  static List<String> subjects(Map<String, Map<String, Map<String, List<Double>>>> cases) {
    return cases.values().stream()
        .flatMap(one -> one.keySet().stream())
        .distinct()
        .filter(subject -> !subject.equals(JobSubject.BASELINE.toString()))
        .toList();
  }

  static StringBuilder header(String unit, List<String> subjects) {
    StringBuilder text =
        new StringBuilder("| " + unit + " | " + String.join(" | ", subjects) + " |\n");
    return text.append("|---|").append("---:|".repeat(subjects.size())).append('\n');
  }

  static List<Map<String, List<Double>>> columns(
      List<String> subjects, Map<String, Map<String, List<Double>>> measured) {
    return subjects.stream().map(subject -> measured.getOrDefault(subject, Map.of())).toList();
  }

  static String row(
      String name,
      List<Map<String, List<Double>>> columns,
      Function<Map<String, List<Double>>, String> cell) {
    List<String> cells = columns.stream().map(cell).toList();
    return cells.stream().allMatch(String::isEmpty)
        ? ""
        : "| " + name + " | " + String.join(" | ", cells) + " |\n";
  }

  private static String percentiles(Map<String, List<Double>> figures, String prefix) {
    String median = medianAndRange(figures, prefix + Figures.P50_MILLIS);
    return median.isEmpty()
        ? ""
        : median + " (" + median(figures, prefix + Figures.P99_MILLIS) + ")";
  }

  /** The median of the rounds and, if there are several, their lowest and highest value. */
  static String medianAndRange(Map<String, List<Double>> figures, String figure) {
    List<Double> rounds = figures.getOrDefault(figure, List.of());
    return rounds.size() < 2
        ? median(figures, figure)
        : "%s [%s–%s]"
            .formatted(
                median(figures, figure),
                Tables.number(Collections.min(rounds)),
                Tables.number(Collections.max(rounds)));
  }

  private static String median(Map<String, List<Double>> figures, String figure) {
    List<Double> rounds = figures.get(figure);
    return rounds == null ? "" : Tables.number(Statistics.median(rounds));
  }

  private static String plot(
      String name, List<String> subjects, Map<String, Map<String, List<Double>>> measured) {
    Map<String, Double> bars = new LinkedHashMap<>();
    for (String subject : subjects) {
      List<Double> rounds = measured.getOrDefault(subject, Map.of()).get(Figures.P50_MILLIS);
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.report.BarChart;
import io.holdfast.benchmarks.report.GeneratedPart;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Statistics;
import io.holdfast.benchmarks.report.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Presents the results of a benchmark as drawings and tables of a page. */
final class ComparisonPage {
  /**
   * One drawing.
   *
   * @param file the end of its file's name, which begins with that of the page in the singular
   * @param parts the figures that make up its bars
   */
  private record Drawing(String file, String title, List<String> parts) {}

  private static final List<Drawing> DRAWINGS =
      List.of(
          new Drawing("rates.svg", "Events a second: more is better", List.of(Figures.RATE)),
          new Drawing(
              "latencies.svg",
              "Half of the requests are answered within so many µs: less is better",
              List.of(Figures.P50)),
          new Drawing(
              "cpu.svg",
              "Processor time for an event, in µs: less is better",
              List.of(Figures.CLIENT, Figures.SERVER)),
          new Drawing(
              "memory.svg",
              "Bytes of memory for a stream: less is better",
              List.of(Figures.ACTIVE)),
          new Drawing(
              "tombstones.svg",
              "Most tombstones in a read: less is better",
              List.of(Figures.TOMBSTONES)),
          new Drawing("disk.svg", "MB on disk: less is better", List.of(Figures.DISK)));

  private final Results results;

  ComparisonPage(Results results) {
    this.results = results;
    // The page leaves out retired cases, and details that only tuning needs.
    results
        .scenarios()
        .keySet()
        .removeIf(name -> name.contains(JobRound.CPU) || ComparedCase.RETIRED.containsKey(name));
  }

  /**
   * Writes the drawings into the folder {@code images} beside the page, and replaces the generated
   * part of the page.
   */
  void write(Path page) throws IOException {
    Path images = page.resolveSibling("images");
    Files.createDirectories(images);
    String prefix = String.valueOf(page.getFileName()).replaceFirst("s?\\.md$", "-");
    StringBuilder text = new StringBuilder();
    for (Drawing drawing : DRAWINGS) {
      List<BarChart.Group> groups = groups(drawing.parts());
      String file = prefix + drawing.file();
      if (groups.isEmpty()) {
        Files.deleteIfExists(images.resolve(file));
      } else {
        List<String> legend = drawing.parts().size() > 1 ? drawing.parts() : List.of();
        Files.writeString(
            images.resolve(file), new BarChart(drawing.title(), legend, groups).svg());
        text.append("![%s](images/%s)%n%n".formatted(drawing.title(), file));
      }
    }
    results
        .scenarios()
        .forEach(
            (name, variants) ->
                text.append("### %s%n%n".formatted(title(name, "`")))
                    .append(Tables.markdown(variants))
                    .append('\n'));
    GeneratedPart.replace(page, text.toString().replace("\r\n", "\n"));
  }

  private List<BarChart.Group> groups(List<String> figures) {
    List<BarChart.Group> groups = new ArrayList<>();
    results
        .scenarios()
        .forEach(
            (name, variants) -> {
              List<BarChart.Bar> bars = new ArrayList<>();
              variants.forEach(
                  (variant, values) -> {
                    if (values.containsKey(figures.get(0))) {
                      bars.add(bar(variant, values, figures));
                    }
                  });
              if (!bars.isEmpty()) {
                groups.add(new BarChart.Group(title(name, ""), bars));
              }
            });
    return groups;
  }

  private static BarChart.Bar bar(
      String variant, Map<String, List<Double>> values, List<String> figures) {
    List<Double> parts = new ArrayList<>();
    double low = 0;
    double high = 0;
    for (String figure : figures) {
      List<Double> rounds = values.getOrDefault(figure, List.of(0.0));
      parts.add(Statistics.median(rounds));
      low += rounds.stream().mapToDouble(Double::doubleValue).min().orElse(0);
      high += rounds.stream().mapToDouble(Double::doubleValue).max().orElse(0);
    }
    String text = String.join(" + ", parts.stream().map(Tables::number).toList());
    return new BarChart.Bar(variant, parts, low, high, Variant.colourOf(variant), text);
  }

  /** The name and the description of a case. Scenarios of other benchmarks describe themselves. */
  private static String title(String scenario, String quote) {
    return ComparedCase.find(scenario)
        .map(found -> quote + scenario + quote + ": " + found.description())
        .orElse(scenario);
  }
}

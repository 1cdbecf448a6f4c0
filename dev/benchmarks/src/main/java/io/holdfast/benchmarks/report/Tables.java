// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.report;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Formats results as tables, with the medians of all rounds and the ratios. */
public final class Tables {
  private static final int MIN_WIDTH = 10;
  private static final int NAME_WIDTH = 34;

  private Tables() {}

  /**
   * One block for each scenario. It has a line for each variant, and a line for each ratio of the
   * first variant to another one.
   */
  public static String blocks(Results results) {
    StringBuilder text = new StringBuilder();
    results
        .scenarios()
        .forEach((scenario, variants) -> {
          Set<String> figures = figuresOf(variants);
          text.append(scenario).append(System.lineSeparator());
          text.append(pad("", 2 + NAME_WIDTH)).append(aligned(figures, figures));
          rows(variants, figures)
              .forEach((name, cells) -> {
                text.append("  ").append(pad(name, NAME_WIDTH)).append(aligned(cells, figures));
              });
          text.append(System.lineSeparator());
        });
    return text.toString();
  }

  /** The cells of a line, in columns that are as wide as the names of their figures. */
  private static String aligned(Iterable<String> cells, Iterable<String> figures) {
    StringBuilder text = new StringBuilder();
    Iterator<String> names = figures.iterator();
    for (String cell : cells) {
      int width = Math.max(MIN_WIDTH, names.next().length() + 2);
      text.append(String.format(Locale.ROOT, "%" + width + "s", cell));
    }
    return text.append(System.lineSeparator()).toString();
  }

  /** The same block for one scenario, in Markdown. */
  public static String markdown(Map<String, Map<String, List<Double>>> variants) {
    Set<String> figures = figuresOf(variants);
    StringBuilder text = new StringBuilder("| |");
    figures.forEach(figure -> text.append(" %s |".formatted(figure)));
    text.append("\n|---|").append("---:|".repeat(figures.size())).append('\n');
    rows(variants, figures)
        .forEach((name, cells) -> {
          text.append("| %s |".formatted(name));
          cells.forEach(cell -> text.append(" %s |".formatted(cell)));
          text.append('\n');
        });
    return text.toString();
  }

  private static Set<String> figuresOf(Map<String, Map<String, List<Double>>> variants) {
    Set<String> figures = new LinkedHashSet<>();
    variants.values().forEach(rows -> figures.addAll(rows.keySet()));
    return figures;
  }

  /** The cells of each row, by the row's name. There is one cell for each figure. */
  private static Map<String, List<String>> rows(
      Map<String, Map<String, List<Double>>> variants, Set<String> figures) {
    Map<String, List<String>> rows = new LinkedHashMap<>();
    variants.forEach((variant, values) ->
        rows.put(
            variant,
            figures.stream()
                .map(figure -> median(values.getOrDefault(figure, List.of())))
                .toList()));
    String first = variants.keySet().iterator().next();
    Map<String, List<Double>> own = variants.getOrDefault(first, Map.of());
    variants.forEach((variant, values) -> {
      if (!variant.equals(first)) {
        rows.put(
            first + " : " + variant,
            figures.stream()
                .map(figure ->
                    ratio(
                        own.getOrDefault(figure, List.of()),
                        values.getOrDefault(figure, List.of())))
                .toList());
      }
    });
    return rows;
  }

  private static String median(List<Double> values) {
    return values.isEmpty() ? "" : number(Statistics.median(values));
  }

  private static String ratio(List<Double> values, List<Double> base) {
    if (values.isEmpty() || values.size() != base.size()) {
      return "";
    }
    double ratio = Statistics.ratio(values, base);
    return Double.isFinite(ratio) ? String.format(Locale.ROOT, "%.2f", ratio) : "";
  }

  /** Rounds a value to its reliable digits. */
  public static String number(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.2f" : value < 100 ? "%.1f" : "%,.0f", value);
  }

  private static String pad(String text, int width) {
    return String.format(Locale.ROOT, "%-" + width + "s", text);
  }
}

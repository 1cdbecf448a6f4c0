// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The figures of all rounds, by scenario, variant and figure, in the order in which they were
 * added. Not thread-safe.
 */
public final class Results {
  private final Map<String, Map<String, Map<String, List<Double>>>> scenarios =
      new LinkedHashMap<>();

  /** Adds a figure of one round. */
  public void add(String scenario, String figure, String variant, double value) {
    scenarios
        .computeIfAbsent(scenario, name -> new LinkedHashMap<>())
        .computeIfAbsent(variant, name -> new LinkedHashMap<>())
        .computeIfAbsent(figure, name -> new ArrayList<>())
        .add(value);
  }

  /** Adds the scenarios of another run. They replace those with the same names. */
  private void addAll(Results other) {
    scenarios.putAll(other.scenarios);
  }

  /** The values of all rounds, by scenario, variant and figure. */
  public Map<String, Map<String, Map<String, List<Double>>>> scenarios() {
    return scenarios;
  }

  /**
   * Writes all rounds.
   *
   * @param run describes what was measured and how
   */
  public void writeJson(Path file, Map<String, Object> run) throws IOException {
    List<Map<String, Object>> figures = new ArrayList<>();
    scenarios.forEach((scenario, variants) ->
        variants.forEach((variant, rows) ->
            rows.forEach((name, values) -> {
              Map<String, Object> figure = new LinkedHashMap<>();
              figure.put("scenario", scenario);
              figure.put("figure", name);
              figure.put("variant", variant);
              figure.put("median", Statistics.median(values));
              figure.put("rounds", values);
              figures.add(figure);
            })));
    Map<String, Object> all = new LinkedHashMap<>(run);
    all.put("java", System.getProperty("java.vm.version"));
    all.put("processors", Runtime.getRuntime().availableProcessors());
    all.put("figures", figures);
    Path folder = file.toAbsolutePath().getParent();
    if (folder != null) {
      Files.createDirectories(folder);
    }
    new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT).writeValue(file.toFile(), all);
  }

  /**
   * Reads files that {@link #writeJson} has written. If several files contain the same scenario,
   * the last file's figures are used.
   */
  public static Results readJson(List<Path> files) throws IOException {
    Results all = new Results();
    for (Path file : files) {
      Results one = new Results();
      for (JsonNode figure : new ObjectMapper().readTree(file.toFile()).path("figures")) {
        for (JsonNode round : figure.path("rounds")) {
          one.add(
              figure.path("scenario").asText(),
              figure.path("figure").asText(),
              figure.path("variant").asText(),
              round.asDouble());
        }
      }
      all.addAll(one);
    }
    return all;
  }
}

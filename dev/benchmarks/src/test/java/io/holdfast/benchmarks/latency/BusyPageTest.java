// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.benchmarks.BenchmarkMain;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.report.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class BusyPageTest {
  private static final String FIGURES = "<!-- figures: begin -->\nold\n<!-- figures: end -->\n";

  @TempDir Path folder;
  private final Results results = new Results();

  @Test
  void keepsTheOtherFiguresAndLeavesTheGoalsToTheReport() throws IOException {
    add("busy-appends", "holdfast", Figures.REQUEST_RATE, 1_000, 2_000, 1_000);
    add("busy-64", "holdfast", Figures.REQUEST_RATE, 900, 1_800, 900);
    add("busy-64", "peer-cassandra", Figures.REQUEST_RATE, 100, 100, 100);
    add("busy-64", "peer-jdbc", Figures.REQUEST_RATE, 150, 150, 150);
    add("busy-nodes", "holdfast", Figures.REQUEST_RATE, 300, 600, 300);
    add("busy-nodes", "holdfast", BusyStream.LEAST_SHARE, 30, 5, 30);
    add("busy-nodes", "holdfast", "conflict", 0, 7, 0);

    assertThat(written(FIGURES + "<!-- busy: begin -->\n<!-- busy: end -->\n"))
        .startsWith(FIGURES)
        .contains("(`busy-nodes`) | 300 [300–600] |")
        .doesNotContain("goal");
    assertThat(BusyGoals.markdown(results))
        .contains(
            "one node : plain appends | 0.90 | 0.80 | met |",
            "three nodes : plain appends | 0.30 | 0.40 | missed |",
            "least share of a node in any round | 0.05 | 0.10 | missed |",
            "failed commands in all rounds | 7 conflict | 0 | missed |",
            "one node : peer-cassandra | 9.00 | 10.00 | missed |",
            "one node : peer-jdbc | 6.00 | 5.00 | met |");
  }

  @Test
  void usesTheMainPartOfAPageThatHasNoOther() throws IOException {
    add("busy-64", "holdfast", Figures.REQUEST_RATE, 900);
    add("busy-64", "holdfast", Figures.P50_MILLIS, 20);
    add("busy-64", "holdfast", Figures.P99_MILLIS, 40);

    assertThat(written(FIGURES))
        .contains(
            "With 4 ms added",
            "| commands from one node, 64 clients (`busy-64`) | 900; 20.0 (40.0) |")
        .doesNotContain("\nold\n");
  }

  @Test
  void givesTheRangeOfTheRoundsBesideEachMedian() throws IOException {
    add("clients-1", "holdfast", Figures.P50_MILLIS, 9, 12, 8);
    add("clients-1", "holdfast", Figures.P99_MILLIS, 20, 40, 30);

    assertThat(written(FIGURES)).contains("(`clients-1`) | 9.00 [8.00–12.0] (30.0) |");
    assertThat(ZoneBenchmark.markdown(results)).contains("| 9.00 [8.00–12.0] |");
  }

  @Test
  void describesEachCaseInWords() throws IOException {
    for (LatencyCase load : LatencyCase.values()) {
      add(load.toString(), "holdfast", Figures.REQUEST_RATE, 900);
      add(load.toString(), "holdfast", Figures.P50_MILLIS, 20);
    }

    assertThat(written(FIGURES))
        .contains("| first command to an actor after a restart, 64 clients (`stop-actor-64`) |")
        .doesNotContain("sync + ");
  }

  private void add(String load, String subject, String figure, double... rounds) {
    for (double value : rounds) {
      results.add(LatencyPage.scenario(4, load), figure, subject, value);
    }
  }

  private String written(String before) throws IOException {
    Path json = folder.resolve("latency.json");
    Path page = Files.writeString(folder.resolve("page.md"), before);
    results.writeJson(json, Map.of());
    assertThat(
            new CommandLine(BenchmarkMain.class).execute("page", "--page=" + page, json.toString()))
        .isZero();
    return Files.readString(page);
  }
}

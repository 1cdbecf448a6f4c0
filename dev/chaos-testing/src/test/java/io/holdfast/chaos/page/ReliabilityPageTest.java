// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.page.RunResult.FaultTime;
import io.holdfast.chaos.page.RunResult.Found;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReliabilityPageTest {
  private static final String EMPTY =
      """
      before
      <!-- runs: begin -->
      replaced
      <!-- runs: end -->
      <!-- planted bugs: begin -->
      replaced
      <!-- planted bugs: end -->
      after
      """;

  @TempDir private Path folder;

  private static RunResult run(long seed, String bug, List<FaultTime> faults, Found... found) {
    return new RunResult(
        seed,
        "2026-12-0%sT10:00:00Z".formatted(seed),
        Map.of("planted", bug),
        600.4,
        Map.of("append", Map.of("ok", 1_200L, "unknown", 3L), "read", Map.of("ok", 800L)),
        Map.of("feed", 40L, "projection", 2L),
        List.of(0, 0, 3, 0, 0, 9),
        faults,
        List.of(found),
        List.of(),
        Map.of());
  }

  private String write(RunResult... results) throws IOException {
    Path page = Files.writeString(folder.resolve("page.md"), EMPTY);
    new ReliabilityPage(List.of(results), List.of("LOG_OFF", "NO_CLEARING")).write(page);
    return Files.readString(page);
  }

  @Test
  void addsAllRunsUp() throws IOException {
    FaultTime freeze = new FaultTime("freeze", "app-2", "", 2, 5, 40L, null);

    String page = write(run(2, "NONE", List.of(freeze, freeze)), run(1, "NONE", List.of(freeze)));

    assertThat(page)
        .startsWith("before\n")
        .endsWith("after\n")
        .doesNotContain("replaced")
        .contains(
            "In 2 runs, 4,000 operations were acknowledged, 24 of them appends, and 3 faults were injected. The checker found no violation.");
  }

  @Test
  void namesPlantedBugsThatWereNotFoundOrNotTried() throws IOException {
    String page =
        write(
            run(7, "LOG_OFF", List.of()), run(8, "LOG_OFF", List.of(), new Found("LOST", 2, 30.2)));

    assertThat(page)
        .contains(
            "In 2 kept runs, the checker found 1 of 1 planted bug. It missed `log_off` in 1 of 2 runs. These bugs have no kept run: `no_clearing`.");
  }

  @Test
  void resultsOfAnHourAreSmallFiles() throws IOException {
    List<FaultTime> faults =
        new ArrayList<>(
            Collections.nCopies(
                300,
                new FaultTime(
                    "isolate", "app-10", "from all replicas", 1234.567, 1240, 12L, null)));
    RunResult hour =
        new RunResult(
            3,
            "",
            Map.of("planted", "NONE"),
            3_600,
            Map.of(),
            Map.of(),
            Collections.nCopies(3_600, 300),
            faults,
            List.of(),
            List.of(),
            Map.of());

    hour.keep(folder);

    Path file = folder.resolve("seed-3.json");
    assertThat(RunResult.read(file)).isEqualTo(hour);
    assertThat(file.toFile().length()).isLessThan(60_000);
  }
}

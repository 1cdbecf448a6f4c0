// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.fitness.Fitness.Access;
import io.holdfast.internal.metrics.Measurements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CheckTest {
  @Test
  void theManualHasTheSameTable() throws IOException {
    List<String> rows =
        Files.readAllLines(Path.of("../docs/operations/monitoring.md")).stream()
            .dropWhile(line -> !line.equals("| evidence | problem | effect | remedy |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .map(line -> line.replaceAll("\\[([^]]+)]\\([^)]+\\)", "$1"))
            .toList();
    assertThat(rows).isEqualTo(Arrays.stream(Check.values()).map(CheckTest::rowOf).toList());
  }

  private static String rowOf(Check check) {
    String problem = check.problem.name().toLowerCase(Locale.ROOT).replace('_', '-');
    return "| %s | `%s` | %s | %s |"
        .formatted(check.evidence, problem, check.effect.text, check.remedy);
  }

  @Test
  void aRemovedTableStopsOnlyWhatDependsOnIt() {
    Fitness fitness = new Fitness(new Measurements());
    fitness.find(Check.REMOVED_TABLE, Set.of("durable_states"), Optional.of("truncated"));
    assertThat(fitness.refusal(Access.TABLE_READ, "durable_states")).isPresent();
    assertThat(fitness.refusal(Access.STREAM_WRITE, "durable_states")).isEmpty();

    fitness.find(Check.REMOVED_TABLE, Set.of("transactions"), Optional.of("truncated"));
    assertThat(fitness.refusal(Access.STREAM_READ, "Order|17")).isPresent();
    assertThat(fitness.refusal(Access.TABLE_WRITE, "durable_states")).isEmpty();
    assertThat(fitness.isShutOut()).isFalse();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.restore.CutSimulation.Bug;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the {@link CutSimulation}. {@code -Dholdfast.test.histories} sets the number of seeds. */
@Tag("slow")
@Tag("cli")
class CutRuleTest {
  private static final int HISTORIES = Integer.getInteger("holdfast.test.histories", 100);

  private static Optional<String> firstViolation(Bug bug) {
    return LongStream.range(0, HISTORIES)
        .mapToObj(seed ->
            new CutSimulation(seed * 7_919, bug).run().map(it -> "seed %s: %s".formatted(seed, it)))
        .flatMap(Optional::stream)
        .findFirst();
  }

  @Test
  void keepsATruePast() {
    assertThat(firstViolation(Bug.NONE)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void findsAPlantedBug(Bug bug) {
    assertThat(firstViolation(bug)).isPresent();
  }
}

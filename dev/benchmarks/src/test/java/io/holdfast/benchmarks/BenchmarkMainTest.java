// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class BenchmarkMainTest {
  @Test
  void failsIfThereIsNothingToMeasure() {
    assertThat(
            new CommandLine(BenchmarkMain.class)
                .execute("compare", "--cases=activate-1", "--only=peer"))
        .isEqualTo(2);
  }
}

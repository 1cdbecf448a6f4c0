// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoundsTest {
  @Test
  void theFirstRoundThatCountsHasTheGivenOrderAndTheNextOneTheOpposite() throws Exception {
    List<String> rounds = new ArrayList<>();

    Rounds.run(
        1,
        2,
        round -> rounds.add((round.isWarmUp() ? "warm-up " : "") + round.inTurn(List.of(1, 2))));

    assertThat(rounds).containsExactly("warm-up [2, 1]", "[1, 2]", "[2, 1]");
  }
}

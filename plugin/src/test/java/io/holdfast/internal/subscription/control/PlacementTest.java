// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlacementTest {
  private static List<String> on(int nodes) {
    return Placement.of(
        "orders",
        64,
        IntStream.range(0, nodes).mapToObj(node -> "node-" + node).collect(Collectors.toSet()));
  }

  @Test
  void spreadsEvenlyAndMovesFewInstances() {
    List<String> before = on(12);
    List<String> after = on(13);
    assertThat(
            before.stream()
                .collect(Collectors.groupingBy(node -> node, Collectors.counting()))
                .values())
        .hasSize(12)
        .containsOnly(5L, 6L);
    assertThat(IntStream.range(0, 64).filter(i -> !before.get(i).equals(after.get(i))).count())
        .isLessThan(32);
  }
}

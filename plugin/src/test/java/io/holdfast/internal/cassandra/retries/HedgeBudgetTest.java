// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HedgeBudgetTest {
  private final HedgeBudget budget = new HedgeBudget();

  private int hedgesOf(int slowRequests, boolean isAnyNodeUnresponsive) {
    int hedges = 0;
    for (int i = 0; i < slowRequests; i++) {
      budget.countRequest();
      hedges += budget.tryHedge(isAnyNodeUnresponsive) ? 1 : 0;
    }
    return hedges;
  }

  @Test
  void addsATenthIfAllIsSlowAndKeepsAReserveForAnUnresponsiveNode() {
    assertThat(hedgesOf(10_000, false)).isBetween(1_000, 1_010);
    assertThat(hedgesOf(240, true)).isEqualTo(240);
    assertThat(hedgesOf(10_000, true)).isBetween(1_000, 1_030);
  }
}

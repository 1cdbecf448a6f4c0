// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PageSizeTest {
  private final LargestLately lately = new LargestLately();

  @Test
  void isShortAtOnceWhereRowsAreLarge() {
    lately.saw(1_000_000);
    assertThat(PageSize.firstRows(lately.bytes())).isEqualTo(4);
    lately.saw(8 << 20);
    assertThat(PageSize.firstRows(lately.bytes())).isEqualTo(1);
  }

  @Test
  void becomesLongWhereRowsAreSmallForAWhile() {
    lately.saw(1_000_000);
    for (int i = 0; i < 200; i++) {
      lately.saw(300);
    }
    assertThat(PageSize.firstRows(lately.bytes())).isEqualTo(200);
  }

  @Test
  void countsRowsAsLargeUntilSomeWereRead() {
    assertThat(PageSize.firstRows(lately.bytes())).isEqualTo(50);
    assertThat(PageSize.inFlight(1_000_000, lately.bytes())).isEqualTo(1_000_000);
    lately.saw(300);
    assertThat(PageSize.inFlight(1_000_000, lately.bytes())).isEqualTo(500_000);
    lately.saw(3_000_000);
    assertThat(PageSize.inFlight(1_000_000, lately.bytes())).isEqualTo(3_000_000);
  }

  @Test
  void countsRowsAfterSmallOnesAsHalfOfLargeAtLeast() {
    assertThat(PageSize.inFlight(1_000_000, Math.max(300, lately.bytes()))).isEqualTo(500_000);
    assertThat(PageSize.inFlight(1_000_000, Math.max(100_000, lately.bytes()))).isEqualTo(800_000);
    assertThat(PageSize.inFlight(1_000_000, Math.max(200_000, lately.bytes())))
        .isEqualTo(1_000_000);
    lately.saw(900_000);
    assertThat(PageSize.inFlight(1_000_000, Math.max(300, lately.bytes()))).isEqualTo(1_000_000);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapShareTest {
  @Test
  void shrinksALimitOnlyInASmallHeap() {
    assertThat(HeapShare.of(100_000, 128 << 20)).isEqualTo(16_000);
    assertThat(HeapShare.of(100_000, 1 << 30)).isEqualTo(100_000);
    assertThat(HeapShare.of(100_000, Long.MAX_VALUE)).isEqualTo(100_000);
  }

  @Test
  void turnsNoCacheOnOrOff() {
    assertThat(HeapShare.of(0, 128 << 20)).isZero();
    assertThat(HeapShare.of(1, 128 << 20)).isOne();
  }
}

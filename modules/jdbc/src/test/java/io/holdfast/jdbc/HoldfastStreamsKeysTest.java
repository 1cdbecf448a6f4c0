// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.jdbc.LedgerKeys;
import org.junit.jupiter.api.Test;

class HoldfastStreamsKeysTest {
  @Test
  void keepTheirStoredValues() {
    assertThat(HoldfastStreamsKeys.SERVER).isEqualTo("#server");
    assertThat(HoldfastStreamsKeys.FIRST_TABLE).isEqualTo("#0_holdfast");
    assertThat(HoldfastStreamsKeys.OFFSETS_TABLE).isEqualTo("#holdfast_offsets");
    assertThat(HoldfastStreamsKeys.STAMP)
        .containsExactlyInAnyOrder(
            "#server",
            "#0_holdfast",
            "#holdfast_offsets",
            "#holdfast_streams",
            "#holdfast_batches",
            "#holdfast_parked");
  }

  /** A stream's key is its id or a hash. */
  @Test
  void areNotTheKeyOfAnyStream() {
    String hash = "#[0-9a-f]{64}";
    for (String key : HoldfastStreamsKeys.STAMP) {
      assertThat(LedgerKeys.of(key)).matches(hash);
      assertThat(key).doesNotMatch(hash);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.internal.jdbc.LedgerKeys;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HoldfastStreamsKeysTest {
  @Test
  void keepTheirStoredValues() {
    assertEquals("#server", HoldfastStreamsKeys.SERVER);
    assertEquals("#0_holdfast", HoldfastStreamsKeys.FIRST_TABLE);
    assertEquals("#holdfast_offsets", HoldfastStreamsKeys.OFFSETS_TABLE);
    assertEquals(
        Set.of(
            "#server",
            "#0_holdfast",
            "#holdfast_offsets",
            "#holdfast_streams",
            "#holdfast_batches",
            "#holdfast_parked"),
        HoldfastStreamsKeys.STAMP);
  }

  /** A stream's key is its id or a hash. */
  @Test
  void areNotTheKeyOfAnyStream() {
    String hash = "#[0-9a-f]{64}";
    for (String key : HoldfastStreamsKeys.STAMP) {
      assertTrue(LedgerKeys.of(key).matches(hash), key);
      assertFalse(key.matches(hash), key);
    }
  }
}

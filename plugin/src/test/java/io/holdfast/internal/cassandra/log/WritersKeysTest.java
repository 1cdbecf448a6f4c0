// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.TimeSkew;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class WritersKeysTest {
  private static final UUID WRITER = new UUID(0, 1);

  @Test
  void keepsTheStoredValues() {
    assertThat(WritersKeys.SUMMARY_ROW).isEqualTo("bucket = 0 AND number = 0");
    assertThat(WritersKeys.bucketOf(9_999)).isZero();
    assertThat(WritersKeys.bucketOf(10_000)).isEqualTo(1);
    assertThat(WritersKeys.encodeSkew(WRITER, new TimeSkew(8, 2)))
        .containsExactly(Map.entry(-8L, WRITER), Map.entry(2L, WRITER));
  }

  @Test
  void noEntryHasTheRowOfTheSummary() {
    assertThat(WritersKeys.SUMMARY_NUMBER).isLessThan(RegisteredWriter.FIRST_NUMBER);
  }

  @Test
  void keepsLagAndLeadApart() {
    for (TimeSkew skew : List.of(TimeSkew.INITIAL, new TimeSkew(8, 8), new TimeSkew(8, 1L << 54))) {
      assertThat(WritersKeys.decodeSkew(WRITER, WritersKeys.encodeSkew(WRITER, skew)))
          .isEqualTo(skew);
    }
  }

  @Test
  void aSkewIsUnknownIfItIsMissingOrOfAnotherWriter() {
    Map<Long, UUID> ofAnother = WritersKeys.encodeSkew(new UUID(0, 2), TimeSkew.INITIAL);

    assertThat(WritersKeys.decodeSkew(WRITER, Map.of())).isEqualTo(TimeSkew.UNKNOWN);
    assertThat(WritersKeys.decodeSkew(WRITER, ofAnother)).isEqualTo(TimeSkew.UNKNOWN);
  }
}

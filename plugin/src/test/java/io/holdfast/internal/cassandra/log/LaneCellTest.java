// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LaneCellTest {
  private static final UUID WRITER = new UUID(1, 2);
  private static final LogEntry ENTRY =
      new LogEntry("a", 2, 300, 5, Set.of("b"), Set.of("c"), new CopyPlace(WRITER, 8));

  @Test
  void bytesStayAsTheyAreStored() {
    assertThat(LaneCell.encode(List.of(ENTRY), 9))
        .isEqualTo(
            ByteBuffer.wrap(HexFormat.of().parseHex("016102ac02000000000000000501016201016302")));
  }

  @Test
  void keepsEachPartOfEachEntry() {
    List<LogEntry> entries =
        List.of(ENTRY, LogEntry.ofState("€".repeat(1_000), Long.MAX_VALUE, -7, Set.of("", "ä")));

    assertThat(LaneCell.decode(LaneCell.encode(entries, 9), WRITER, 9)).isEqualTo(entries);
  }

  @Test
  void refusesAnEntryThatIsCutOff() {
    ByteBuffer bytes = LaneCell.encode(List.of(ENTRY), 9);
    while (bytes.hasRemaining()) {
      bytes.limit(bytes.limit() - 1);
      assertThatThrownBy(() -> LaneCell.decode(bytes, WRITER, 9))
          .isInstanceOf(BufferUnderflowException.class);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LaneHeaderTest {
  private static final ByteBuffer ORDER = ByteBuffer.wrap(new byte[] {3, 31});
  private static final LogRow FULL =
      new LogRow(
          Long.MAX_VALUE,
          List.of(),
          1,
          Map.of(7L, Set.of(0, 999), 8L, Set.of(1)),
          Map.of(new UUID(-1, -2), 1L << 40),
          List.of(new LogEntry("ä", 1, 2, 3, Set.of("Placed"), Set.of("tag"))),
          0,
          Instant.ofEpochMilli(-1));

  private static String hex(int voidEntries) {
    Set<Integer> indexes = Set.copyOf(IntStream.range(0, voidEntries).boxed().toList());
    ByteBuffer bytes =
        LaneHeader.encode(
            new LogRow(
                300,
                List.of(),
                299,
                Map.of(298L, indexes),
                Map.of(),
                List.of(),
                298,
                Instant.ofEpochMilli(128)),
            ORDER);
    return HexFormat.of()
        .formatHex(bytes.array(), bytes.arrayOffset(), bytes.arrayOffset() + bytes.limit());
  }

  @Test
  void bytesStayAsTheyAreStored() {
    assertThat(hex(0)).isEqualTo("00ac020102800102031f");
    assertThat(hex(1)).isEqualTo("0100000001aa02000000000000ac020102800102031f");
  }

  @Test
  void keepsEachPartOfARow() {
    assertThat(LaneHeader.decode(LaneHeader.encode(FULL, ORDER)))
        .isEqualTo(new LaneHeader(FULL, ORDER));
  }

  @Test
  void moreVoidEntriesMakeAGreaterValue() {
    assertThat(IntStream.range(0, 300).mapToObj(LaneHeaderTest::hex).toList()).isSorted();
  }

  @Test
  void refusesAValueThatIsCutOff() {
    ByteBuffer bytes = LaneHeader.encode(FULL, ORDER);
    while (bytes.hasRemaining()) {
      bytes.limit(bytes.limit() - 1);
      assertThatThrownBy(() -> LaneHeader.decode(bytes))
          .isInstanceOf(BufferUnderflowException.class);
    }
  }
}

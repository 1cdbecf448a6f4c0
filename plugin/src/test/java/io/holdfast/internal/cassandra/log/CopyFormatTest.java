// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.ActorEvent;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializedPayload;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CopyFormatTest {
  private static final UUID ID = new UUID(5, 6);
  private static final LogEntry ENTRY = entry("a|ë", 1, 3, 7);
  private static final List<EventRow> ROWS =
      List.of(
          new EventRow(
              "a|ë",
              2,
              9,
              "",
              "",
              Set.of("t"),
              new StreamEvent(
                  new EventData(
                      "i",
                      "T",
                      new SerializedPayload("a/b", ByteString.fromString("p")),
                      "{}",
                      Set.of("t")),
                  ID),
              null),
          new EventRow("a|ë", 3, 9, "w", "m", Set.of(), new ActorEvent(object("e")), object("x")));

  /** As schema version 8 stores them. This never changes. */
  private static final String STORED =
      "0104617cc3ab010300000000000000070100000000000000050000000000000006020200000000000000090000010174000169015403612f62017001027b7d000300000000000000090177016d000100000004017301650100000004017301780bd730e2";

  private static LogEntry entry(String id, long first, long last, long epoch) {
    return new LogEntry(id, first, last, epoch, Set.of(), Set.of());
  }

  private static SerializedObject object(String text) {
    return new SerializedObject(4, "s", ByteString.fromString(text));
  }

  private static ByteBuffer stored() {
    return ByteBuffer.wrap(HexFormat.of().parseHex(STORED));
  }

  @Test
  void writesAndReadsTheStoredForm() {
    Batch<EventRow> batch = new Batch<>("a|ë", 2, 3, ROWS, Set.of(), Set.of(), ID);
    assertThat(HexFormat.of().formatHex(requireNonNull(CopyFormat.encode(batch, ENTRY)).array()))
        .isEqualTo(STORED);
    assertThat(CopyFormat.decode(stored(), ENTRY)).isEqualTo(ROWS);
    assertThat(CopyFormat.key("a", 2)).isEqualTo(0x61_0000_0002L);
  }

  @Test
  void takesNoCopyThatIsChangedOrOfAnotherBatch() {
    for (int i = 0; i < stored().remaining(); i++) {
      assertThat(CopyFormat.decode(stored().put(i, (byte) ~stored().get(i)), ENTRY)).isNull();
      assertThat(CopyFormat.decode(stored().limit(i), ENTRY)).isNull();
    }
    for (LogEntry other :
        List.of(entry("b", 1, 3, 7), entry("a|ë", 2, 3, 7), entry("a|ë", 1, 3, 8))) {
      assertThat(CopyFormat.decode(stored(), other)).isNull();
    }
  }

  @Test
  void copiesOnlySmallBatchesThatADeletionWouldFind() {
    assertThat(copy(CopyFormat.MAX_SEQUENCE_NR, 8_000)).isNotNull();
    assertThat(copy(CopyFormat.MAX_SEQUENCE_NR + 1, 1)).isNull();
    assertThat(copy(1, CopyFormat.MAX_BYTES)).isNull();
    assertThat(copy(1, CopyFormat.MAX_BYTES + 1)).isNull();
  }

  private static @Nullable ByteBuffer copy(long number, int bytes) {
    EventRow row =
        new EventRow(
            "a", number, 0, "", "", Set.of(), new ActorEvent(object("x".repeat(bytes))), null);
    return CopyFormat.encode(
        new Batch<>("a", number, number, List.of(row), Set.of(), Set.of()),
        entry("a", number, number, 7));
  }

  @Test
  void theLogNamesCopiesThatAreNearTheirRow() {
    LogEntry same = ENTRY.copiedAt(new CopyPlace(ID, 1_000));
    LogEntry near = ENTRY.copiedAt(new CopyPlace(ID, 746));
    LogEntry far = ENTRY.copiedAt(new CopyPlace(ID, 745));
    ByteBuffer column = LogEntries.encode(List.of(same, ENTRY, near, far), 1_000);
    assertThat(LogEntries.decode(column, ID, 1_000)).containsExactly(same, ENTRY, near, ENTRY);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.SettledReads;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The logs of the simulation are too short for an entry that is far behind its log position. */
class LateEntryTest {
  @Test
  void aRebuildGetsARevokedBatchThatWasLoggedVeryLate() {
    UUID writer = new UUID(0, 1);
    List<LogEntry> late = List.of(new LogEntry("s", 1, 2, 7, Set.of(), Set.of()));
    ModelKeyspace keyspace = new ModelKeyspace();
    keyspace.streams.put("s", new StreamOwnership(writer, 7, 0, 0, null));
    keyspace.insert(new Batch<>("s", 1, 2, List.of("a", "b"), Set.of(), Set.of()), 1, 7, writer, 1);
    for (long at = 1; at <= 1_251; at++) {
      keyspace.insertLogRow(
          writer,
          new LogRow(
              at,
              at == 1_250 ? late : List.of(),
              at,
              Map.of(),
              Map.of(),
              List.of(),
              1,
              Instant.EPOCH));
    }
    keyspace.revoke(writer, Map.of("s", 7L));

    assertThat(new SettledReads(keyspace).readBeforeLogs("s"))
        .isCompletedWithValue(new SettledStream(0, 2, true, null, null));
  }
}

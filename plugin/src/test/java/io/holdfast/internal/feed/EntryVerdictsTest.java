// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.feed.verdicts.EntryVerdicts;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class EntryVerdictsTest {
  private static final LogEntry OF_ANOTHER_LANE = new LogEntry("", 1, -1, 0, Set.of(), Set.of());

  private long nanos;
  private final Clocks clocks =
      new Clocks(() -> Instant.EPOCH, () -> ++nanos, pause -> completedFuture(null));

  @Test
  void readersOfSomeLanesShareOneReadOfTheWholeRow() {
    List<Integer> rowsAskedFor = new ArrayList<>();
    ModelKeyspace storage =
        new ModelKeyspace() {
          @Override
          public CompletionStage<List<LogRow>> readLog(UUID writer, long from) {
            return readLog(writer, from, Integer.MAX_VALUE);
          }

          @Override
          public CompletionStage<List<LogRow>> readLog(UUID writer, long from, int maxRows) {
            rowsAskedFor.add(maxRows);
            return completedFuture(List.of(row(new LogEntry("a", 1, 1, 1, Set.of(), Set.of()))));
          }
        };
    EntryVerdicts verdicts = new EntryVerdicts(storage, clocks, Duration.ofSeconds(1));
    UUID writer = new UUID(1, 1);
    for (int reader = 0; reader < 40; reader++) {
      assertThat(verdicts.decideRow(writer, row(OF_ANOTHER_LANE), index -> false))
          .isCompletedWithValueMatching(found -> found.isPresent());
    }
    assertThat(rowsAskedFor).containsExactly(1);
  }

  private static LogRow row(LogEntry entry) {
    return new LogRow(1, List.of(entry), 1, Map.of(), Map.of(), List.of(), 1, Instant.EPOCH);
  }
}

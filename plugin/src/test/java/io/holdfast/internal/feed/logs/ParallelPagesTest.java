// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ParallelPagesTest {
  private static final UUID WRITER = new UUID(0, 1);

  private final ParallelPages pages = new ParallelPages((writer, from, lanes) -> page(from));
  private String stream = "Order|17";
  private long missing = -1;
  private long failing = -1;
  private long next = 1;
  private int requests;
  private int reads;

  @Test
  void aLongLogOfSmallRowsNeedsFewRoundTrips() {
    readUpToMissingRow(10_050);

    assertThat(reads).isLessThan(40);
    assertThat(requests).isLessThanOrEqualTo(104);
  }

  @Test
  void aShortLogIsReadPageByPage() {
    readUpToMissingRow(950);

    assertThat(requests).isEqualTo(reads).isEqualTo(10);
  }

  @Test
  void largeRowsAreReadPageByPage() {
    stream = "x".repeat(1_000);

    readUpToMissingRow(5_050);

    assertThat(requests).isEqualTo(reads);
  }

  @Test
  void noRowAfterAGapIsReturnedAndTheGapIsReported() {
    for (long gap = 3_001; gap < 3_500; gap += 50) {
      next = 1;
      assertThat(readUpToMissingRow(gap).storedTo()).isGreaterThan(gap);
    }
  }

  @Test
  void allPagesBeforeAFailingOneAreReturned() {
    for (failing = 3_001; failing < 3_500; failing += 100) {
      next = 1;
      assertThatThrownBy(() -> readUpToMissingRow(5_000)).hasMessageContaining("damaged");
      assertThat(next).isEqualTo(failing);
    }
  }

  private LogPage readUpToMissingRow(long position) {
    missing = position;
    LogPage page;
    do {
      page = pages.read(WRITER, next, Lanes.ALL).toCompletableFuture().join();
      reads++;
      assertThat(page.rows().stream().map(LogRow::position).toList())
          .isEqualTo(LongStream.range(next, next + page.rows().size()).boxed().toList());
      next += page.rows().size();
    } while (!page.isLast());
    assertThat(next).isEqualTo(position);
    return page;
  }

  private CompletionStage<LogPage> page(long from) {
    requests++;
    if (from == failing) {
      return failedFuture(new IllegalStateException("damaged"));
    }
    List<LogEntry> entries = List.of(new LogEntry(stream, 1, 1, 1, Set.of(), Set.of()));
    List<LogRow> rows =
        LongStream.range(from, from + 100)
            .takeWhile(at -> at != missing)
            .mapToObj(
                at -> new LogRow(at, entries, at, Map.of(), Map.of(), List.of(), at, Instant.EPOCH))
            .toList();
    boolean hasGap = rows.size() < 100;
    return completedFuture(new LogPage(rows, hasGap, hasGap ? from + 99 : 0));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.writerlog.LogSearch.Found;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many rows of an endless log are read for a batch that was issued at its beginning. */
class LogSearchTest {
  private static final UUID WRITER = new UUID(0, 1);
  private static final LogEntry BATCH = entry("s", 1);

  private final Map<Long, LogEntry> entries = new HashMap<>();
  private boolean voidsFirstRow;
  private long inFlightTo = Long.MAX_VALUE;
  private int rowsRead;

  private final LogSearch search =
      new LogSearch(
          (LogReads)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {LogReads.class},
                  (proxy, readLog, arguments) ->
                      completedFuture(read((long) arguments[1], (int) arguments[2]))));

  private static LogEntry entry(String id, long sequenceNr) {
    return new LogEntry(id, sequenceNr, sequenceNr, 7, Set.of(), Set.of());
  }

  private List<LogRow> read(long from, int rows) {
    rowsRead += rows;
    return LongStream.range(from, from + rows).mapToObj(this::row).toList();
  }

  /** Each row settles the one before. */
  private LogRow row(long position) {
    return new LogRow(
        position,
        List.of(entries.getOrDefault(position, entry("other", position))),
        position,
        voidsFirstRow && position == 2 ? Map.of(1L, Set.of(0)) : Map.of(),
        Map.of(),
        List.of(),
        position > inFlightTo ? position : 1,
        Instant.EPOCH);
  }

  private Optional<Found> find() {
    return search.find(new StoredBatch(BATCH, WRITER, 1, null)).toCompletableFuture().join();
  }

  private Optional<LogEntry> successor() {
    return search.findSuccessor(WRITER, find().orElseThrow()).toCompletableFuture().join();
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 3", "3, 4", "500, 750"})
  void endsSoonAfterTheRowThatSettlesTheEntry(long position, int mostRows) {
    entries.put(position, BATCH);
    assertThat(find().filter(Found::isAcknowledged).map(Found::position)).contains(position);
    assertThat(rowsRead).isLessThanOrEqualTo(mostRows);
  }

  @Test
  void endsWhereAnUnloggedBatchNeedsTheLogNoMore() {
    inFlightTo = 3;
    assertThat(find()).isEmpty();
    assertThat(rowsRead).isEqualTo(4);
  }

  @Test
  void findsTheEntryThatReplacesAVoidOne() {
    entries.putAll(Map.of(1L, BATCH, 9L, BATCH));
    voidsFirstRow = true;
    inFlightTo = 9;
    assertThat(find().filter(Found::isAcknowledged).map(Found::position)).contains(9L);
  }

  @Test
  void looksAheadForASuccessorOnlyAmongSmallRows() {
    entries.putAll(Map.of(1L, BATCH, 9L, entry("s", 2)));
    assertThat(successor()).contains(entry("s", 2));

    entries.put(2L, entry("x".repeat(1_000), 1));
    rowsRead = 0;
    assertThat(successor()).isEmpty();
    assertThat(rowsRead).isEqualTo(2);
  }
}

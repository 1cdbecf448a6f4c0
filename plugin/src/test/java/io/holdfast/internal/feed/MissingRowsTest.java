// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.selection.SeenStreams;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.feed.summary.Summarizer;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.writerlog.BatchPointer;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.StoredBatch;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A reader resumes after a row that it has seen was deleted or lost. */
class MissingRowsTest {
  private static final UUID FIRST = new UUID(0, 1);
  private static final UUID SECOND = new UUID(0, 2);

  private final ModelKeyspace keyspace = new ModelKeyspace();

  @Test
  void aWiderFilterNeedsTheRestOfADeletedRow() {
    keyspace.enter(FIRST, 1, Instant.EPOCH);
    keyspace.insertLogRow(FIRST, row(1, List.of(batch("a")), Map.of(), List.of()));
    keyspace.insertLogRow(FIRST, row(2, List.of(batch("b")), Map.of(), List.of()));
    keyspace.insertLogRow(FIRST, row(3, List.of(), Map.of(), List.of()));
    assertThat(new Summarizer(keyspace, keyspace, Runnable::run).extend(FIRST, 4)).isCompleted();
    keyspace.beginLogAt(FIRST, 2);
    keyspace.deleteLog(FIRST, 2);
    String lastMatch = "2:1.1@1.0.01";

    assertThat(streamsAfter(lastMatch, FeedFilter.all().tag("x"))).containsExactly("b");
    for (FeedFilter wider : List.of(FeedFilter.all().tag("x", "y"), FeedFilter.all())) {
      assertThatThrownBy(() -> streamsAfter(lastMatch, wider))
          .hasCauseInstanceOf(ExpiredOffsetException.class);
    }
  }

  @Test
  void deliversTheAdoptionOfABatchThatALostLastRowHasVoided() {
    List<LogEntry> batches = List.of(batch("valid"), batch("void"));
    keyspace.enter(FIRST, 1, Instant.EPOCH);
    keyspace.insertLogRow(FIRST, row(1, batches, Map.of(), List.of()));
    keyspace.enter(SECOND, 2, Instant.EPOCH);
    keyspace.insertLogRow(SECOND, row(1, List.of(), Map.of(), batches));

    assertThat(streamsAfter("2:1.2", FeedFilter.all())).containsExactly("valid", "void");
    assertThat(streamsAfter("2:1.2@w01.1.0", FeedFilter.all())).containsExactly("void");
  }

  @Test
  void knowsTheVoidEntriesOfADecidedRowThatIsDeleted() {
    List<LogEntry> batches = List.of(batch("skipped"), batch("delivered"));
    keyspace.enter(FIRST, 1, Instant.EPOCH);
    keyspace.insertLogRow(FIRST, row(2, List.of(), Map.of(1L, Set.of(0, 1)), List.of()));
    for (int i = 0; i < batches.size(); i++) {
      keyspace.insertPointers(
          List.of(
              new BatchPointer(
                  FIRST, 1, BatchPointer.keyOf(batches.get(i)), BatchPointer.Kind.VOID, FIRST, i)));
      keyspace.recordUnlogged(batches.get(i));
    }
    keyspace.beginLogAt(FIRST, 2);
    keyspace.deleteLog(FIRST, 2);
    keyspace.enter(SECOND, 2, Instant.EPOCH);
    keyspace.insertLogRow(SECOND, row(1, List.of(), Map.of(), batches));

    assertThat(streamsAfter("2:1.2@w01.1.1@w001.1.0", FeedFilter.all())).containsExactly("skipped");
  }

  @Test
  void passesAnUnwantedRowWhoseOutcomeIsDeletedWhileItReads() {
    keyspace.enter(FIRST, 1, Instant.EPOCH);
    keyspace.insertLogRow(FIRST, row(1, List.of(batch("unwanted")), Map.of(), List.of()));
    List<String> streams = new ArrayList<>();
    SteppedReader reader = start("1", FeedFilter.all().category("b"), streams);
    reader.pass(Duration.ofMillis(100));

    keyspace.insertLogRow(FIRST, row(2, List.of(), Map.of(), List.of()));
    keyspace.insertLogRow(FIRST, row(3, List.of(batch("b-1")), Map.of(), List.of()));
    keyspace.insertLogRow(FIRST, row(4, List.of(), Map.of(), List.of()));
    assertThat(new Summarizer(keyspace, keyspace, Runnable::run).extend(FIRST, 3)).isCompleted();
    keyspace.beginLogAt(FIRST, 3);
    keyspace.deleteLog(FIRST, 3);
    reader.logs.notified(FIRST, 5);
    reader.pass(Duration.ofSeconds(5));

    assertThat(streams).containsExactly("b-1");
  }

  /** Stores two events of the first writer. */
  private LogEntry batch(String id) {
    LogEntry entry = new LogEntry(id, 1, 2, 1, Set.of(), Set.of("x", "y"));
    keyspace.rows(id).put(2L, new StoredBatch(entry, FIRST, 1, null));
    return entry;
  }

  private static LogRow row(
      long at, List<LogEntry> entries, Map<Long, Set<Integer>> voided, List<LogEntry> adopted) {
    return new LogRow(at, entries, at, voided, Map.of(), adopted, at, Instant.ofEpochMilli(at));
  }

  private List<String> streamsAfter(String offset, FeedFilter filter) {
    List<String> streams = new ArrayList<>();
    start(offset, filter, streams).pass(Duration.ofSeconds(5));
    return streams;
  }

  private SteppedReader start(String offset, FeedFilter filter, List<String> streams) {
    SteppedReader reader =
        new SteppedReader(keyspace) {
          @Override
          public void emit(List<WantedRow> rows) {
            for (WantedRow row : rows) {
              row.entries().forEach(part -> streams.add(part.entry().persistenceId()));
            }
          }
        };
    reader.start(
        FeedPosition.parse(offset),
        new SeenStreams.UnseenEvents(filter, new SeenStreams(), new Measurements()));
    return reader;
  }
}

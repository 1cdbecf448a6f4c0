// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.StoredHeader;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.testkit.CassandraExtension;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Readers and writers after the first rows of logs were deleted. */
@Tag("slow")
@Tag("feed")
class DeletedLogRowsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final FeedFilter ALL = FeedFilter.all();

  private final String keyspace = KEYSPACES.empty();
  private JournalSystem journal;
  private CassandraStorage storage;
  private Reader reader;

  @BeforeEach
  void start() {
    journal =
        JournalSystem.start(
            CASSANDRA,
            keyspace,
            WriterLogs.NO_VOIDING + "holdfast.advanced.feed.max-events-ahead = 1");
    storage = new CassandraStorage(journal.system());
    reader = Reader.of(journal);
  }

  @AfterEach
  void stop() {
    journal.close();
  }

  private void restart() {
    stop();
    start();
    WriterLogs.endAll(storage);
  }

  private HoldfastReadJournal queries() {
    return reader.journal();
  }

  private List<EventEnvelope<TestEvent>> current(Offset from) {
    return reader.all(queries().currentAllEvents(ALL, from));
  }

  private static List<String> events(List<EventEnvelope<TestEvent>> envelopes) {
    return envelopes.stream().map(one -> one.persistenceId() + ":" + one.sequenceNr()).toList();
  }

  private UUID writer(String persistenceId, long sequenceNr) {
    return StoredHeader.of(
            CASSANDRA
                .session()
                .execute(
                    "SELECT header FROM %s.events WHERE persistence_id = '%s' AND partition_nr = 0 AND seq_nr = %s"
                        .formatted(keyspace, persistenceId, sequenceNr))
                .one())
        .writer();
  }

  /** Deletes what can be deleted of the log of a writer that writes nothing more. */
  private void deleteSettled(UUID writer) {
    WriterLogs.awaitSettled(storage, writer);
    WriterLogs.deleteAll(storage);
    assertThat(get(storage.readLogBegin(writer)).position()).isGreaterThan(1);
  }

  @Test
  void refusesOffsetsThatNeedThem() {
    for (int i = 1; i <= 5; i++) {
      journal.store("a|1", i, "x");
    }
    List<EventEnvelope<TestEvent>> all = current(FeedOffset.beginning());
    deleteSettled(writer("a|1", 1));
    // This system may still have the rows in memory.
    restart();

    for (Offset expired :
        List.of(Offset.noOffset(), all.get(2).offset(), FeedOffset.since(Instant.EPOCH))) {
      for (Source<?, ?> source :
          List.<Source<?, ?>>of(
              queries().allEvents(ALL, expired),
              queries().currentAllEvents(ALL, expired),
              queries().eventsByTag("red", expired),
              queries().currentEventsBySlices("a", 0, 1023, expired))) {
        assertThat(reader.allAndFailure(source))
            .as("from %s", expired)
            .singleElement()
            .isInstanceOf(ExpiredOffsetException.class);
      }
    }
    assertThat(events(current(FeedOffset.streamsFirst())))
        .containsExactly("a|1:1", "a|1:2", "a|1:3", "a|1:4", "a|1:5");

    journal.replay("a|1");
    Instant later = Instant.now();
    journal.store("a|1", 6, "x");
    assertThat(events(current(all.get(4).offset()))).containsExactly("a|1:6");
    assertThat(events(current(FeedOffset.since(later)))).containsExactly("a|1:6");
  }

  /** It must neither pass over events nor wait for ever. */
  @Test
  void endsAReaderThatHasNotComeSoFar() {
    int count = 600;
    for (int i = 1; i <= count; i++) {
      journal.store("a", i, "x");
    }
    WriterLogs.awaitSettled(storage, writer("a", 1));
    // Of a log that has ended, each reader reads one page after the other for itself.
    restart();
    SinkQueueWithCancel<EventEnvelope<TestEvent>> live =
        reader.open(queries().<TestEvent>allEvents(ALL, FeedOffset.beginning()));
    List<Long> read = new ArrayList<>();
    read.add(get(live.pull()).orElseThrow().sequenceNr());
    WriterLogs.deleteAll(storage);
    assertThatThrownBy(
            () -> {
              while (read.size() < count) {
                read.add(get(live.pull()).orElseThrow().sequenceNr());
              }
            })
        .isInstanceOf(ExpiredOffsetException.class);
    assertThat(read)
        .containsExactlyElementsOf(LongStream.rangeClosed(1, read.size()).boxed().toList());
  }

  @Test
  void aTakeOverLogsNothingAgain() {
    journal.store("a", 1, "x");
    journal.store("b", 1, "x");
    UUID first = writer("a", 1);
    List<EventEnvelope<TestEvent>> all = current(FeedOffset.beginning());
    deleteSettled(first);
    long end = get(storage.readLogEnd(first));
    restart();
    WriterLogs.removeSeal(CASSANDRA.session(), keyspace, first);
    journal.replay("a");
    journal.store("a", 2, "x");

    List<LogRow> rows = WriterLogs.awaitSettled(storage, writer("a", 2));
    assertThat(rows).allSatisfy(row -> assertThat(row.adopted()).isEmpty());
    assertThat(rows.get(0).after()).isEqualTo(Map.of(first, end));
    assertThat(events(current(all.get(1).offset()))).containsExactly("a:2");
  }

  /** As if its write had got no answer: its writer then records it. */
  @Test
  void aTakeOverLogsABatchThatHadFailed() {
    journal.store("a", 1, "x");
    UUID first = writer("a", 1);
    List<EventEnvelope<TestEvent>> all = current(FeedOffset.beginning());
    LogEntry failed =
        WriterLogs.awaitSettled(storage, first).stream()
            .flatMap(row -> row.entries().stream())
            .findFirst()
            .orElseThrow();
    get(storage.recordUnlogged(failed));
    deleteSettled(first);
    restart();
    WriterLogs.removeSeal(CASSANDRA.session(), keyspace, first);
    journal.replay("a");
    assertThat(events(current(all.get(0).offset()))).containsExactly("a:1");
  }

  @Test
  void findsBothEndsOfALogOfManyPartitions() {
    UUID writer = CassandraStorage.newWriterId();
    int rows = 20_500;
    for (long position = 1; position <= rows; position += 500) {
      get(
          CompletableFuture.allOf(
              LongStream.range(position, position + 500)
                  .mapToObj(at -> storage.insertLogRow(writer, row(at)).toCompletableFuture())
                  .toArray(CompletableFuture[]::new)));
    }
    assertThat(readPages(writer, 50)).isEqualTo(rows + 1);
    long begin = 1;
    for (long to : new long[] {1, 50, 9_999, 10_000, 10_001, 9_000, rows - 1}) {
      get(storage.beginLogAt(writer, to));
      begin = Math.max(begin, to);
      // Rows before the beginning stay until they are deleted.
      assertThat(get(storage.readLog(writer, Math.max(1, begin - 1))).isEmpty())
          .isEqualTo(to < begin);
      get(storage.deleteLog(writer, begin));
      assertThat(get(storage.readLogBegin(writer)).position()).isEqualTo(begin);
      assertThat(get(storage.readLogEnd(writer))).isEqualTo(rows + 1);
      assertThat(get(storage.readLog(writer, begin)).get(0)).isEqualTo(row(begin));
      assertThat(get(storage.readLog(writer, 1)).isEmpty()).isEqualTo(begin > 1);
      assertThat(get(storage.readLog(writer, Math.max(1, begin - 1))).isEmpty())
          .isEqualTo(begin > 1);
    }
    assertThat(get(storage.readLogBegin(writer)).loggedAt()).isEqualTo(row(begin - 1).loggedAt());
    // The row before the new beginning does not exist, so the log is damaged and stays as it is.
    get(storage.beginLogAt(writer, rows + 10));
    assertThat(get(storage.readLogBegin(writer)).position()).isEqualTo(begin);
    assertThat(get(storage.readLogEnd(writer))).isEqualTo(rows + 1);
  }

  /** Reads from a position on until a page says that it is the last one. Returns where it ends. */
  private long readPages(UUID writer, long from) {
    LogPage page = get(storage.readLogPage(writer, from));
    long end = from + page.rows().size();
    return page.isLast() ? end : readPages(writer, end);
  }

  private static LogRow row(long position) {
    return new LogRow(
        position,
        List.of(),
        position,
        Map.of(),
        Map.of(),
        List.of(),
        position,
        Instant.ofEpochSecond(position));
  }
}

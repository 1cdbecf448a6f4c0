// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.log.CommitLogTable;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.WriterList;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.QueryLog;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.metrics.HoldfastMetrics;
import io.holdfast.testkit.CassandraExtension;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.stream.KillSwitch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Small forms of the readers' counts in {@code ./benchmark scale}, and the rules of lanes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReaderCostsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int INSTANCES = 32;

  /** One stream for each lane, in their order. */
  private static final List<String> IDS =
      FeedFilter.sliceRanges(INSTANCES).stream()
          .map(slices ->
              IntStream.iterate(0, i -> i + 1)
                  .mapToObj(i -> "s-" + i)
                  .filter(FeedFilter.all().slices(slices.min(), slices.max())::includesStream)
                  .findFirst()
                  .orElseThrow())
          .toList();

  private final String keyspace = KEYSPACES.empty();
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final List<KillSwitch> running = new ArrayList<>();
  private JournalSystem writing;
  private JournalSystem reading;
  private CassandraStorage storage;
  private Feed feed;
  private UUID writer;
  private List<LogEntry> entries;

  @BeforeAll
  void start() {
    writing = JournalSystem.start(CASSANDRA, keyspace, "");
    IDS.forEach(id -> writing.store(id, 1, "event"));
    storage = new CassandraStorage(writing.system());
    writer = get(storage.readWriters(1)).get(0).id();
    WriterLogs.awaitSettled(storage, writer);
    storage.setReadingNodes(2);
    entries = WriterLogs.validEntries(WriterLogs.read(storage, writer));
    reading =
        JournalSystem.start(
            CASSANDRA,
            keyspace,
            QueryLog.SETTING + "\nholdfast.advanced.feed.settle-delay = 100 ms");
    HoldfastMetrics.get(reading.system()).bindTo(meters);
    feed = Feed.get(reading.system(), "holdfast");
  }

  @AfterEach
  void stopReaders() {
    running.forEach(KillSwitch::shutdown);
  }

  @AfterAll
  void stop() {
    reading.close();
    writing.close();
  }

  private static FeedFilter lane(int lane) {
    return FeedFilter.all().slices(lane * 32, lane * 32 + 31);
  }

  private List<String> follow(FeedFilter filter, FeedOffset from) {
    List<String> ids = new CopyOnWriteArrayList<>();
    running.add(
        Reader.of(reading)
            .follow(feed.live(filter, from).map(event -> event.row().persistenceId()), ids));
    return ids;
  }

  private FeedOffset now() {
    return get(feed.find(FeedOffset.now()));
  }

  /**
   * Begins a log with one row that has all batches again. It is old, so that "now" does not wait
   * for it.
   */
  private UUID logAllAgain() {
    UUID other = CassandraStorage.newWriterId();
    get(
        storage.insertLogRow(
            other,
            new LogRow(
                1,
                entries.stream().map(entry -> entry.copiedAt(new CopyPlace(other, 1))).toList(),
                1,
                Map.of(),
                Map.of(),
                List.of(),
                1,
                Instant.EPOCH)));
    return other;
  }

  private void register(UUID other) {
    get(new WriterList(storage).register(other, Instant.now()));
  }

  private static long queries(String table) {
    return QueryLog.QUERIES.stream().filter(query -> query.contains("." + table + " ")).count();
  }

  @Test
  void aNodeReadsOnlyTheEntriesAndCopiesOfItsLanes() {
    Lanes lanes =
        Lanes.ofSlices(0, 63)
            .with(Lanes.ofSlices(100, 100))
            .with(Lanes.ofSlices(200, 200))
            .with(Lanes.ofSlices(500, 500))
            .with(Lanes.ofSlices(1023, 1023));
    List<String> wanted = Stream.of(0, 1, 3, 6, 15, 31).map(IDS::get).toList();
    UUID other = logAllAgain();
    List<LogRow> rows =
        get(storage.with(tables -> tables.commitLog().read(other, 1, lanes))).rows();
    assertThat(rows.get(0).entries())
        .extracting(LogEntry::persistenceId)
        .isEqualTo(IDS.stream().map(id -> wanted.contains(id) ? id : "").toList());
    assertThat(lanes.areIn(rows)).isTrue();
    assertThat(Lanes.ofSlices(64, 64).areIn(rows)).isFalse();

    List<CopyPlace> places = entries.stream().map(LogEntry::copy).toList();
    await()
        .untilAsserted(() ->
            assertThat(
                    get(storage.with(tables -> tables.copies().read(places, lanes)))
                        .values()
                        .stream()
                        .flatMap(copies -> copies.batches().stream())
                        .map(LogEntry::persistenceId))
                .containsExactlyInAnyOrderElementsOf(wanted));
  }

  @Test
  void aLogIsReadWithFewColumnsWhileItsRowsAreStoredByLane() {
    UUID other = logAllAgain();
    CommitLogTable log =
        get(
            new CassandraStorage(reading.system())
                .with(tables -> completedFuture(tables.commitLog())));
    Lanes lanes = Lanes.ofSlices(0, 0);
    LogRow first = get(log.read(other, 1, lanes)).rows().get(0);
    get(log.insertByLane(other, marker(2, Set.of(1))));
    get(log.replace(other, marker(2, Set.of(1, 2, 3))));
    get(log.replace(other, marker(2, Set.of(1, 9))));

    QueryLog.QUERIES.clear();
    assertThat(get(log.read(other, 1, lanes)).rows())
        .containsExactly(first, marker(2, Set.of(1, 2, 3)));
    assertThat(QueryLog.QUERIES)
        .anyMatch(query -> query.startsWith("SELECT lane_header, lane_entries["));

    get(log.insertByLane(other, marker(4, Set.of(4))));
    assertThat(get(log.read(other, 3, lanes)))
        .as("a gap")
        .isEqualTo(new LogPage(List.of(), true, 4));

    get(log.insert(other, marker(3, Set.of(5))));
    assertThat(get(log.read(other, 3, lanes)).rows())
        .as("both forms")
        .containsExactly(marker(3, Set.of(5)), marker(4, Set.of(4)));
    assertThat(get(log.readEnd(other))).isEqualTo(5);
    assertThat(get(log.readEnd(other, 4))).isEqualTo(5);
  }

  private static LogRow marker(long position, Set<Integer> voided) {
    return new LogRow(
        position, List.of(), position, Map.of(1L, voided), Map.of(), List.of(), 1, Instant.EPOCH);
  }

  @Test
  void aLaterReaderGetsTheLanesThatEarlierOnesLeftOut() {
    FeedOffset before = now();
    register(logAllAgain());
    QueryLog.QUERIES.clear();
    for (int lane : new int[] {3, 20}) {
      List<String> ids = follow(lane(lane), before);
      await().untilAsserted(() -> assertThat(ids).containsExactly(IDS.get(lane)));
    }
    assertThat(QueryLog.QUERIES)
        .anyMatch(query -> query.contains("lane_entries["))
        .anyMatch(query -> query.contains("lane_copies["));
  }

  /** A read of some lanes leaves such a row on a replica, if the row was not at quorum. */
  @Test
  void aRowThatLacksALaneIsNotPassed() {
    FeedOffset before = now();
    UUID other = logAllAgain();
    String row = " WHERE writer_id = %s AND bucket = 0 AND position = 1".formatted(other);
    String table = keyspace + ".commit_log";
    ByteBuffer cell =
        CASSANDRA
            .session()
            .execute("SELECT lane_entries[0] FROM " + table + row)
            .one()
            .getByteBuffer(0);
    CASSANDRA
        .session()
        .execute("DELETE lane_entries[0] FROM " + table + " USING TIMESTAMP 2" + row);
    assertThat(get(storage.readLog(other, 1))).isEmpty();
    register(other);
    QueryLog.QUERIES.clear();

    List<String> ids = follow(lane(5), before);
    await("three attempts to read it whole")
        .until(() ->
            QueryLog.QUERIES.stream()
                    .filter(query ->
                        query.contains("lane_entries FROM") && query.contains("position >= ?"))
                    .count()
                >= 3);
    assertThat(ids).isEmpty();

    CASSANDRA
        .session()
        .execute("UPDATE " + table + " USING TIMESTAMP 3 SET lane_entries[0] = ?" + row, cell);
    await().untilAsserted(() -> assertThat(ids).containsExactly(IDS.get(5)));
  }

  @Test
  void aLateRowIsSettledOnceForAllReaders() {
    FeedOffset before = now();
    register(logAllAgain());
    double rows = meters.counter("holdfast.feed.rows").count();
    QueryLog.QUERIES.clear();

    IntStream.range(0, INSTANCES).forEach(i -> follow(lane(i).eventType("None"), before));

    await().until(() -> meters.counter("holdfast.feed.rows").count() >= rows + INSTANCES);
    assertThat(queries("events")).as("for entries that nobody wants").isZero();

    List<List<String>> readers =
        Stream.generate(() -> follow(FeedFilter.all(), before)).limit(INSTANCES).toList();

    await().until(() -> readers.stream().allMatch(IDS::equals));
    assertThat(QueryLog.QUERIES)
        .filteredOn(query -> query.endsWith("ORDER BY seq_nr DESC LIMIT 1"))
        .as("reads of the streams' tails")
        .hasSizeBetween(IDS.size(), 2 * IDS.size());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.fence.Decision;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.metrics.HoldfastMetrics;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.testkit.CassandraExtension;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.stream.KillSwitch;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Copies of batches make the feed faster, and change nothing else. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("feed")
class EventCopiesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String SETTINGS =
      TestConfig.PURGING + "holdfast.cassandra.partition-size = 10\n";

  private final String keyspace = KEYSPACES.empty();
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private CqlGate gate;
  private JournalSystem node;
  private JournalSystem withoutCopies;

  @BeforeAll
  void start() {
    gate = CqlGate.start(CASSANDRA.contactPoint());
    node = JournalSystem.start(CASSANDRA, keyspace, SETTINGS + gate.settings());
    HoldfastMetrics.get(node.system()).bindTo(meters);
    get(new CassandraStorage(node.system()).connect());
    withoutCopies =
        JournalSystem.start(CASSANDRA, keyspace, SETTINGS + "holdfast.feed.copies = off");
  }

  @AfterAll
  void stop() {
    withoutCopies.close();
    node.close();
    gate.close();
  }

  private long count(String copies) {
    return (long) meters.counter("holdfast.feed.copies." + copies).count();
  }

  private static List<EventRow> read(JournalSystem reader, String category) {
    return Reader.of(reader)
        .all(
            Feed.get(reader.system(), "holdfast")
                .current(FeedFilter.all().category(category), FeedOffset.beginning())
                .map(event -> event.row()));
  }

  /** Asserts that both nodes read the same events, and how many batches come from copies. */
  private List<EventRow> readAlike(String category, int copies) {
    long used = count("used");
    List<EventRow> rows = read(node, category);
    assertThat(count("used") - used).isEqualTo(copies);
    assertThat(rows).isEqualTo(read(withoutCopies, category));
    return rows;
  }

  private KillSwitch follow(String category, List<Long> to) {
    return Reader.of(node)
        .follow(
            Feed.get(node.system(), "holdfast")
                .live(FeedFilter.all().category(category), FeedOffset.beginning())
                .map(event -> event.row().sequenceNr()),
            to);
  }

  private List<Row> execute(String statement, Object... values) {
    return CASSANDRA
        .session()
        .execute(String.format(Locale.ROOT, statement, keyspace), values)
        .all();
  }

  private List<Row> rowsWith(String text, String table) {
    return execute("SELECT * FROM %s." + table).stream()
        .filter(row ->
            IntStream.range(0, row.size())
                .mapToObj(row::getBytesUnsafe)
                .anyMatch(value ->
                    value != null
                        && ISO_8859_1.decode(value.duplicate()).toString().contains(text)))
        .toList();
  }

  private List<Row> awaitCopies(String text, int rows) {
    return await().until(() -> rowsWith(text, "event_copies"), found -> found.size() == rows);
  }

  /** With the write time of a copy, so the greater value wins. */
  private void write(Row place, Map<Long, ByteBuffer> copies) {
    execute(
        "UPDATE %s.event_copies USING TIMESTAMP 1 SET lane_copies = lane_copies + ? WHERE writer_id = ? AND bucket = ? AND position = ?",
        copies, place.getUuid("writer_id"), place.getLong("bucket"), place.getLong("position"));
  }

  private static Map<Long, ByteBuffer> copies(Row row) {
    return row.getMap("lane_copies", Long.class, ByteBuffer.class);
  }

  private void takePart(String id, Decision decision) {
    UUID transaction = UUID.randomUUID();
    SerializedPayload payload =
        SerializedPayload.json(2, ByteString.fromString("\"text of " + id + "\""));
    JournalSystem.Part part =
        node.takePart(
            id,
            0,
            transaction,
            new RecordedEvent(
                new EventData("id", "Zoë", payload, "{}", Set.of("red", "blue")), 17));
    get(part.prepared());
    get(new CassandraStorage(node.system()).decide(transaction, decision));
    part.told().complete(decision == Decision.COMMIT);
    part.answer();
  }

  @Test
  @Order(1)
  void copiesHaveTheSameEventsAsTheStreams() {
    node.store("same-1", 1, "one", "two");
    node.write(
        JournalSystem.atomic(
            List.of(
                JournalSystem.event(
                        "same-1", 5, new Tagged(new TestEvent("after a gap"), Set.of("red")))
                    .withManifest("adapted")
                    .withMetadata(new TestEvent("about")))));
    node.store("same-1", 6, "large".repeat(2_000));
    node.store("same-1", 7, "seven");
    withoutCopies.store("same-2", 1, "one");
    takePart("same-3", Decision.ABORT);
    takePart("same-4", Decision.COMMIT);
    awaitCopies("same-", 4);

    assertThat(readAlike("same", 4)).hasSize(7);
    assertThat(count("missed")).isZero();
    assertThat(rowsWith("same-3", "event_copies")).isEmpty();
  }

  @Test
  void aNodeWithoutCopiesLeavesNoByteOfADeletedEvent() {
    for (int i = 1; i <= 21; i += 4) {
      node.store("deleted-1", i, "secret", "secret", "secret", "secret");
    }
    node.store("deleted-1", 25, "kept");
    List<Row> before = awaitCopies("deleted-1", 7);
    List<Long> followed = new CopyOnWriteArrayList<>();
    KillSwitch keepsPages = follow("deleted", followed);
    await().until(() -> followed.size() == 25);

    withoutCopies.replay("deleted-1");
    withoutCopies.deleteTo("deleted-1", 24);
    before.forEach(late -> write(late, copies(late)));
    assertThat(readAlike("deleted", 0)).extracting(EventRow::sequenceNr).containsExactly(25L);
    keepsPages.shutdown();

    node.replay("deleted-1");
    node.store("deleted-1", 26, "secret");
    node.deleteTo("deleted-1", 26);
    assertThat(readAlike("deleted", 0)).isEmpty();
    for (Row table :
        execute("SELECT table_name FROM system_schema.tables WHERE keyspace_name = '%s'")) {
      assertThat(rowsWith("secret", table.getString(0))).as(table.getString(0)).isEmpty();
    }
  }

  @Test
  void aReaderJoinsNoReadThatBeganBeforeItDid() throws Exception {
    withoutCopies.store("joined-1", 1, "one");
    gate.holdAnswers(request -> request.cql().startsWith("SELECT") && request.mentions("joined-1"));
    KillSwitch earlier = follow("joined", new CopyOnWriteArrayList<>());
    try {
      await("its event and its stream's row").until(() -> gate.heldAnswers() == 2);
      gate.holdNoMore();
      withoutCopies.deleteTo("joined-1", 1);
      assertThat(read(node, "joined")).isEmpty();
    } finally {
      gate.releaseAnswers();
      earlier.shutdown();
    }
  }

  @Test
  void onlyDeletionsDependOnTheTable() {
    // The last copy of an earlier test must not share the request.
    node.store("earlier-1", 1, "one");
    awaitCopies("earlier-1", 1);
    gate.timeOut(request -> request.cql().contains("event_copies"), CqlGate.Side.BEFORE);
    node.store("failing-1", 1, "one");
    await().until(() -> count("lost") == 1);
    node.store("failing-1", 2, "two");
    awaitCopies("failing-1", 1);
    assertThat(readAlike("failing", 1)).hasSize(2);

    node.store("unread-1", 1, "one");
    awaitCopies("unread-1", 1);
    gate.timeOut(request -> request.cql().contains("event_copies"), CqlGate.Side.BEFORE);
    assertThat(readAlike("unread", 0)).hasSize(1);

    gate.timeOut(request -> request.cql().contains("event_copies"), CqlGate.Side.BEFORE);
    assertThat(node.deletionFailure("failing-1", 2)).hasMessageContaining("remove copies");
    node.store("failing-1", 3, "three");
    assertThat(node.replay("failing-1").texts()).containsExactly("one", "two", "three");
  }

  @ParameterizedTest
  @CsvSource({
    "rowless, 2, DELETE FROM %s.events",
    "headless, 2, DELETE header FROM %s.events",
    "garbled, 2, UPDATE %s.events USING TIMESTAMP WRITTEN SET header = 0xff00",
    "firstless, 1, DELETE FROM %s.events",
    "lastless, 3, DELETE FROM %s.events"
  })
  void aDeletionRemovesTheCopyOfADamagedEvent(String category, long damaged, String damage) {
    String id = category + "-1";
    for (int i = 1; i <= 3; i++) {
      node.store(id, i, "secret of " + id);
    }
    awaitCopies("secret of " + id, 3);
    long epoch = get(new CassandraStorage(node.system()).readOwnership(id)).orElseThrow().epoch();
    execute(
        damage.replace("WRITTEN", Long.toString(epoch))
            + " WHERE persistence_id = ? AND partition_nr = 0 AND seq_nr = ?",
        id,
        damaged);
    node.deleteTo(id, 3);
    assertThat(read(node, category)).isEmpty();
    assertThat(rowsWith("secret of " + id, "event_copies")).isEmpty();
  }

  @Test
  void aDamagedOrEmptiedTableChangesNothing() {
    node.store("damaged-1", 1, "one");
    node.store("damaged-1", 2, "original");
    node.store("damaged-1", 3, "three");
    awaitCopies("damaged-1", 3);
    Row row = rowsWith("original", "event_copies").get(0);
    copies(row)
        .forEach((key, copy) ->
            write(
                row,
                Map.of(
                    key,
                    ISO_8859_1.encode(
                        ISO_8859_1.decode(copy).toString().replace("original", "tampered")))));
    awaitCopies("tampered", 1);
    assertThat(readAlike("damaged", 2)).hasSize(3);

    get(new CassandraStorage(node.system()).with(tables -> tables.copies().truncate()));
    assertThat(readAlike("damaged", 0)).hasSize(3);
  }

  @Test
  void theReadersOfANodeShareTheirReads() {
    List<List<Long>> followed = new ArrayList<>();
    List<KillSwitch> readers = new ArrayList<>();
    node.store("shared-1", 1, "event");
    for (int i = 0; i < 20; i++) {
      followed.add(new CopyOnWriteArrayList<>());
      readers.add(follow("shared", followed.get(i)));
    }
    await().until(() -> followed.stream().allMatch(events -> events.size() == 1));
    long read = count("read");
    long used = count("used");
    for (int i = 2; i <= 21; i++) {
      node.store("shared-1", i, "event");
    }
    await().until(() -> followed.stream().allMatch(events -> events.size() == 21));
    readers.forEach(KillSwitch::shutdown);
    assertThat(count("used") - used).isGreaterThan(4 * (count("read") - read));
  }

  @Test
  void copiesWithAndWithoutLanesAreReadAndRemovedTogether() {
    node.store("eight-1", 1, "one");
    // As schema version 8 has stored it.
    Row place = awaitCopies("eight-1", 1).getFirst();
    long key = ((long) "eight-1".hashCode() << Integer.SIZE) + 1;
    execute(
        "UPDATE %s.event_copies USING TIMESTAMP 1 SET copies = copies + ?, lane_copies = lane_copies - ? WHERE writer_id = ? AND bucket = ? AND position = ?",
        Map.of(key, copies(place).values().iterator().next()),
        copies(place).keySet(),
        place.getUuid("writer_id"),
        place.getLong("bucket"),
        place.getLong("position"));
    assertThat(copies(awaitCopies("eight-1", 1).getFirst())).isEmpty();
    node.store("eight-1", 2, "two");
    awaitCopies("eight-1", 2);
    assertThat(readAlike("eight", 2)).hasSize(2);

    node.deleteTo("eight-1", 2);

    assertThat(rowsWith("eight-1", "event_copies")).isEmpty();
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void copiesGoWithTheRowsOfTheirLog() {
    node.store("old-1", 1, "one");
    node.store("new-1", 1, "one");
    awaitCopies("old-1", 1);
    Row kept = awaitCopies("new-1", 1).get(0);
    CassandraStorage storage = new CassandraStorage(node.system());
    WriterLogs.awaitSettled(storage, kept.getUuid("writer_id"));
    get(storage.deleteLog(kept.getUuid("writer_id"), kept.getLong("position")));
    assertThat(rowsWith("", "event_copies"))
        .extracting(row -> row.getLong("position"))
        .containsExactly(kept.getLong("position"));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.Row;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.cassandra.events.EventHeader;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.StoredHeader;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The rows of each schema version, as they were stored once and must be readable for ever. A change
 * that fails here breaks what users have stored: it takes a new version of the schema.
 */
@Tag("slow")
class GoldenRowsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String SETTINGS =
      """
      holdfast.cassandra.partition-size = 4
      holdfast.journal.max-batch-size = 4
      holdfast.snapshot-store.chunk-size = 1 KiB
      """;
  private static final String ID = "golden-ü";
  private static final String PART = "golden-part";
  private static final UUID TRANSACTION = UUID.fromString("b5f0a3f2-6a0e-4a52-9d5f-7f3f6c1d2e4b");
  private static final long TIME = Instant.parse("2026-01-02T03:04:05.678Z").toEpochMilli();
  private static final String LARGE = "x".repeat(1_500);
  private static final ObjectMapper JSON = new ObjectMapper();

  /** One for each version, because their rows have the same keys. */
  private static final Map<Integer, String> KEYSPACES = new HashMap<>();

  /** The rows' events; 3 was rejected, and is a filler. */
  private static List<PersistentRepr> events() {
    PersistentRepr plain = JournalSystem.event(ID, 1, new TestEvent("one"));
    return List.of(
        plain.withTimestamp(TIME),
        JournalSystem.event(ID, 2, new Tagged(new TestEvent("two"), Set.of("red", "blue")))
            .withManifest("adapter-1")
            .withTimestamp(TIME + 1)
            .withMetadata("by hand"),
        JournalSystem.event(
            ID, 4, stream(SerializedPayload.JSON, "{\"total\":4}", "{\"userId\":\"u\"}")),
        JournalSystem.event(ID, 5, stream("text/plain", "five", null)));
  }

  private static RecordedEvent stream(
      String contentType, String payload, @Nullable String metadata) {
    return new RecordedEvent(
        new EventData(
            "id-" + contentType,
            "OrderPlaced",
            new SerializedPayload(contentType, ByteString.fromString(payload)),
            metadata),
        TIME + 2);
  }

  private static List<JsonNode> golden(int version) throws IOException {
    String name = "/golden-rows-%s.jsonl".formatted(version);
    try (InputStream file =
        Objects.requireNonNull(GoldenRowsTest.class.getResourceAsStream(name))) {
      List<JsonNode> rows = new ArrayList<>();
      for (String line : new String(file.readAllBytes(), UTF_8).lines().toList()) {
        rows.add(JSON.readTree(line));
      }
      return rows;
    }
  }

  private static ActorRef snapshots(JournalSystem journal) {
    return Persistence.get(journal.system())
        .snapshotStoreFor("holdfast.snapshot-store", ConfigFactory.empty());
  }

  private static <T> T ask(JournalSystem journal, Object request, Class<T> answer) {
    TestKit probe = new TestKit(journal.system());
    snapshots(journal).tell(request, probe.getRef());
    return answer.cast(probe.receiveOne(Patience.LIMIT));
  }

  private static Object snapshot(JournalSystem journal, long sequenceNr) {
    return ask(
            journal,
            new SnapshotProtocol.LoadSnapshot(
                ID, SnapshotSelectionCriteria.create(sequenceNr, Long.MAX_VALUE), Long.MAX_VALUE),
            SnapshotProtocol.LoadSnapshotResult.class)
        .snapshot()
        .get()
        .snapshot();
  }

  private static String keyspace(int version) {
    return KEYSPACES.computeIfAbsent(version, first -> CASSANDRA.newKeyspaceName());
  }

  /** Starts a system, which creates the tables, and then inserts rows. */
  private static JournalSystem startWith(String keyspace, List<JsonNode> rows) {
    JournalSystem journal = JournalSystem.start(CASSANDRA, keyspace, SETTINGS);
    journal.replay("nobody");
    insert(keyspace, rows);
    return journal;
  }

  private static void insert(String keyspace, List<JsonNode> rows) {
    for (JsonNode golden : rows) {
      CASSANDRA
          .session()
          .execute(
              "INSERT INTO %s.%s JSON ? USING TIMESTAMP %s"
                  .formatted(
                      keyspace, golden.get("table").asText(), golden.get("timestamp").asLong()),
              golden.get("row").toString());
    }
  }

  /** Where a header does not name the columns of its row, the others tell which one is missing. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void missesEachColumnOfARowOfEveryVersion(int version) throws Exception {
    List<JsonNode> damaged = new ArrayList<>();
    List<String> missing =
        List.of("1 payload", "2 payload", "4 event_id", "4 event_type", "4 json", "5 event_id");
    for (String one : missing) {
      List<JsonNode> rows = golden(version);
      rows.removeIf(golden -> golden.get("table").asText().startsWith("snapshot"));
      for (JsonNode golden : rows) {
        ObjectNode row = (ObjectNode) golden.get("row");
        row.put("persistence_id", one);
        // All of them are settled, or a claim would take the last batch for one that never was.
        if (row.has("head")) {
          row.put("head", 5);
        }
        if (one.startsWith(row.path("seq_nr").asText("-") + " ")) {
          assertThat(row.remove(one.substring(2))).isNotNull();
        }
      }
      damaged.addAll(rows);
    }
    try (JournalSystem journal = startWith(keyspace(version), damaged)) {
      for (String one : missing) {
        assertThat(journal.failureWhileReplaying(one))
            .hasMessageContaining(
                "event %s of '%s' is incomplete: its row lacks [%s]"
                    .formatted(one.charAt(0), one, one.substring(2)));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 7})
  void readsTheRowsOfEveryVersion(int version) throws Exception {
    try (JournalSystem journal = startWith(keyspace(version), golden(version))) {
      JournalSystem.Replayed replayed = journal.replay(ID);
      assertThat(replayed.highestSequenceNr()).isEqualTo(5);
      List<PersistentRepr> written = events();
      assertThat(replayed.events()).hasSize(4);
      for (int i = 0; i < 4; i++) {
        PersistentRepr read = replayed.events().get(i);
        PersistentRepr event = written.get(i);
        assertThat(read.sequenceNr()).isEqualTo(event.sequenceNr());
        assertThat(read.payload())
            .isEqualTo(
                event.payload() instanceof Tagged tagged ? tagged.payload() : event.payload());
        assertThat(read.manifest()).isEqualTo(event.manifest());
        assertThat(read.metadata()).isEqualTo(event.metadata());
        assertThat(read.writerUuid()).isEqualTo(event.writerUuid());
      }
      assertThat(replayed.events().get(1).timestamp()).isEqualTo(TIME + 1);
      assertThat(journal.replay(PART).highestSequenceNr()).isEqualTo(version < 5 ? 0 : 1);
      assertThat(snapshot(journal, 4)).isEqualTo("small");
      assertThat(snapshot(journal, 5)).isEqualTo(LARGE);
      journal.store(ID, 6, "more");
      assertThat(journal.replay(ID).highestSequenceNr()).isEqualTo(6);
    }
  }

  @Test
  void writesTheRowsOfTheLatestVersion() throws Exception {
    String keyspace = CASSANDRA.newKeyspaceName();
    // The golden rows are of a writer without a log: the position in it depends on the time.
    String settings = SETTINGS + "holdfast.journal.feed = off";
    try (JournalSystem journal = JournalSystem.start(CASSANDRA, keyspace, settings)) {
      List<PersistentRepr> events = events();
      journal.write(JournalSystem.atomic(events.subList(0, 2)));
      journal.write(
          JournalSystem.atomic(ID, 3, "refused"), JournalSystem.atomic(events.subList(2, 4)));
      JournalSystem.Part part =
          journal.takePart(
              PART, 0, TRANSACTION, stream(SerializedPayload.JSON, "{\"total\":4}", null));
      part.told().complete(true);
      assertThat(part.answer()).isInstanceOf(OwnerAnswer.Appended.class);
      for (int sequenceNr = 4; sequenceNr <= 5; sequenceNr++) {
        ask(
            journal,
            new SnapshotProtocol.SaveSnapshot(
                SnapshotMetadata.apply(ID, sequenceNr), sequenceNr == 4 ? "small" : LARGE),
            SaveSnapshotSuccess.class);
      }
    }
    List<JsonNode> expected = new ArrayList<>();
    for (JsonNode golden : golden(7)) {
      if (!Set.of("streams", "transactions").contains(golden.get("table").asText())) {
        expected.add(comparable(golden.get("table").asText(), golden.get("row")));
      }
    }
    assertThat(stored(keyspace)).containsExactlyInAnyOrderElementsOf(expected);
    assertNoRowExceedsItsSizes(keyspace);
  }

  private static List<JsonNode> stored(String keyspace) throws IOException {
    List<JsonNode> rows = new ArrayList<>();
    for (String table : List.of("events", "snapshots", "snapshot_chunks")) {
      for (Row row :
          CASSANDRA.session().execute("SELECT JSON * FROM %s.%s".formatted(keyspace, table))) {
        rows.add(comparable(table, withoutSizes((ObjectNode) JSON.readTree(row.getString(0)))));
      }
    }
    return rows;
  }

  /** The golden rows end before the sizes, which any reader may ignore. */
  private static JsonNode withoutSizes(ObjectNode row) {
    if (!row.has("header")) {
      return row;
    }
    byte[] header = HexFormat.of().parseHex(row.get("header").asText().substring(2));
    int end = StoredHeader.withoutSizes(ByteBuffer.wrap(header)).remaining();
    return row.put("header", "0x" + HexFormat.of().formatHex(header, 0, end));
  }

  private static void assertNoRowExceedsItsSizes(String keyspace) {
    for (Row row : CASSANDRA.session().execute("SELECT * FROM %s.events".formatted(keyspace))) {
      EventHeader header = EventHeader.decode(requireNonNull(row.getByteBuffer("header")));
      long sequenceNr = row.getLong("seq_nr");
      if (header.columns() != 0) {
        assertThat(header.sizes().covers(sequenceNr, sequenceNr)).isTrue();
        assertThat(header.sizes().rowBytes()).isGreaterThanOrEqualTo(Columns.sizeOf(row));
      }
    }
  }

  private static JsonNode comparable(String table, JsonNode row) {
    ObjectNode comparable = row.deepCopy();
    comparable.remove("writer_id");
    if (comparable.has("snapshot_id")) {
      // It ends with the checksum.
      comparable.put("snapshot_id", comparable.get("snapshot_id").asText().substring(28));
    }
    if (table.equals("events")) {
      // The header: a byte, the batch's first sequence number, then the writer's id. Its own
      // checksum, at the end, depends on that id.
      comparable.put(
          "header",
          comparable.get("header").asText().replaceAll("^(.{20}).{32}(.*).{8}$", "$1…$2…"));
    }
    comparable.properties().removeIf(column -> column.getValue().isNull());
    if (table.equals("snapshots")) {
      comparable.remove("timestamp");
    }
    return comparable.put("table", table);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.BatchableStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Tables in the format of pekko-persistence-cassandra, with other names and with older columns. */
final class OldTables {
  static final long TIME = 1_600_000_000_000L;

  /** Pekko's serializer of strings. */
  static final int STRINGS = 20;

  private final CqlSession session;
  private final String keyspace;
  private final PreparedStatement insert;
  private final AtomicLong clock = new AtomicLong(TIME);

  OldTables(CqlSession session, String keyspace) {
    this.session = session;
    this.keyspace = keyspace;
    run("CREATE KEYSPACE %s WITH replication = {'class':'SimpleStrategy','replication_factor':1}");
    run(
        """
        CREATE TABLE %s.journal (
          used boolean static, persistence_id text, partition_nr bigint, sequence_nr bigint,
          timestamp timeuuid, timebucket text, writer_uuid text, ser_id int, ser_manifest text,
          event_manifest text, event blob, meta_ser_id int, meta_ser_manifest text, meta blob,
          message blob, tag1 text, tag2 text, tag3 text, tags set<text>,
          PRIMARY KEY ((persistence_id, partition_nr), sequence_nr, timestamp, timebucket))\
        """);
    run("CREATE TABLE %s.deletions (persistence_id text PRIMARY KEY, deleted_to bigint)");
    run(
        """
        CREATE TABLE %s.states (
          persistence_id text, sequence_nr bigint, timestamp bigint, ser_id int, ser_manifest text,
          snapshot_data blob, snapshot blob, PRIMARY KEY (persistence_id, sequence_nr))
          WITH CLUSTERING ORDER BY (sequence_nr DESC)\
        """);
    this.insert =
        session.prepare(
            """
            INSERT INTO %s.journal (persistence_id, partition_nr, sequence_nr, timestamp, timebucket,
              writer_uuid, ser_id, ser_manifest, event_manifest, event, tags)
            VALUES (?, ?, ?, ?, '0', ?, %s, '', 'v1', ?, {'all'})\
            """
                .formatted(keyspace, STRINGS));
  }

  /** The arguments of the import of these tables. */
  String[] command(String... more) {
    String command =
        "import pekko-cassandra --yes --messages-table Journal --metadata-table deletions"
            + " --snapshots-table states --from-keyspace "
            + keyspace;
    return Stream.concat(Stream.of(command.split(" ")), Stream.of(more)).toArray(String[]::new);
  }

  /** Runs a statement in which {@code %s} is the keyspace. */
  void run(String cql, Object... values) {
    session.execute(cql.replace("%s", keyspace), values);
  }

  BatchStatement batch(String id, long partition, long first, long last, String writer, int bytes) {
    List<BatchableStatement<?>> rows = new ArrayList<>();
    for (long nr = first; nr <= last; nr++) {
      byte[] payload = new byte[bytes];
      new Random(nr).nextBytes(payload);
      UUID time = Uuids.startOf(clock.getAndIncrement());
      rows.add(insert.bind(id, partition, nr, time, writer, ByteBuffer.wrap(payload)));
    }
    return BatchStatement.newInstance(BatchType.UNLOGGED, rows);
  }

  void events(String id, long partition, long first, long last, String writer) {
    session.execute(batch(id, partition, first, last, writer, 8));
  }

  void snapshot(String id, long sequenceNr, long time) {
    run(
        "INSERT INTO %s.states (persistence_id, sequence_nr, timestamp, ser_id, snapshot_data)"
            + " VALUES (?, ?, ?, ?, 0x61)",
        id, sequenceNr, time, STRINGS);
  }

  /** Only records the deletion, as a journal does first. */
  void deleteTo(String id, long sequenceNr) {
    run("INSERT INTO %s.deletions (persistence_id, deleted_to) VALUES (?, ?)", id, sequenceNr);
  }

  /** Leaves the static column and no record of the deletion, as the old {@code Cleanup} does. */
  void removeEvents(String id) {
    run(
        "DELETE FROM %s.journal WHERE persistence_id = ? AND partition_nr = 0 AND sequence_nr >= 0",
        id);
  }

  /** Leaves a tombstone for each sequence number. */
  void deleteSnapshots(String id, long first, long last) {
    for (long from = first; from <= last; from += 1_000) {
      run(
          "DELETE FROM %s.states WHERE persistence_id = ? AND sequence_nr IN ?",
          id, LongStream.rangeClosed(from, Math.min(last, from + 999)).boxed().toList());
    }
  }

  /** Changes the first event that a partition has. */
  void change(String id, String assignments) {
    Row key =
        requireNonNull(
            session
                .execute(
                    "SELECT sequence_nr, timestamp FROM %s.journal WHERE persistence_id = ? AND partition_nr = 0"
                        .formatted(keyspace),
                    id)
                .one());
    run(
        "UPDATE %s.journal SET "
            + assignments
            + " WHERE persistence_id = ? AND partition_nr = 0 AND sequence_nr = ? AND timestamp = ?"
            + " AND timebucket = '0'",
        id,
        key.getLong(0),
        requireNonNull(key.getUuid(1)));
  }

  /**
   * The findings of a report, each as its kind, id and sequence number. Notes begin with "note".
   */
  static List<String> findings(JsonNode report) {
    List<String> all = new ArrayList<>();
    for (JsonNode finding : report.get("findings")) {
      all.add(
          "%s %s %s %s"
              .formatted(
                  finding.get("problem").asBoolean() ? "" : "note",
                  finding.get("kind").asText(),
                  finding.get("persistenceId").asText(),
                  finding.path("sequenceNr").asText())
              .strip());
    }
    return all;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import static io.holdfast.cli.Application.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.verify.Damages;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Cassandra acknowledges a change, but a tombstone or a cell with a later write time wins. */
@Tag("slow")
@Tag("cli")
class HiddenChangesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  /** A write time in the year 2255. */
  private static final String LATER = " USING TIMESTAMP 9000000000000000 ";

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  private List<Row> execute(String statement, Object... values) {
    return CASSANDRA
        .session()
        .execute(String.format(Locale.ROOT, statement, tool.keyspace()), values)
        .all();
  }

  @Test
  void reportsNoChangeAsDoneThatAReadDoesNotShow() throws Exception {
    try (Application node = Application.start(CASSANDRA.config(), tool.keyspace())) {
      for (String stream : List.of("Undeleted", "Unclaimed", "Unknown", "Returned", "Lost")) {
        node.append(stream, 4);
        node.append(stream, 1);
      }
      node.append("Longer", 5);
      node.append("Longer", 1);
      get(node.store().truncateStream("Undeleted", 2));
      get(node.store().truncateStream("Unclaimed", 2));
      Diary.ask(Diary.open(node.system().classicSystem(), "diary"), new Diary.Write(1));
    }
    UUID writer = requireNonNull(execute("SELECT writer_id FROM %s.writers").get(0).getUuid(0));
    execute(
        "UPDATE %s.writers SET heartbeat = null, started_at = 0 WHERE bucket = 0 AND number = 1");
    try (KeyspaceReader reader = tool.open()) {
      Damages damages = new Damages(CASSANDRA.session(), reader);
      damages.deleteHalf("Undeleted", 4);
      damages.deleteHalf("Unclaimed", 4);
      damages.bringBack("Longer", "Returned");
      damages.addSnapshot("diary", 99);
      damages.addSilentWriter();
    }
    String event = "WHERE persistence_id = ? AND partition_nr = 0 AND seq_nr = ?";
    execute(
        "INSERT INTO %s.events (persistence_id, partition_nr, seq_nr) VALUES ('Undeleted', 0, 3)"
            + LATER);
    execute(
        "INSERT INTO %s.events (persistence_id, partition_nr, seq_nr) VALUES ('Returned', 0, 6)"
            + LATER);
    Row owner = execute("SELECT epoch FROM %s.streams WHERE persistence_id = 'Unclaimed'").get(0);
    execute(
        "UPDATE %s.streams" + LATER + "SET epoch = ? WHERE persistence_id = 'Unclaimed'",
        owner.getLong(0));
    execute("DELETE FROM %s.streams" + LATER + "WHERE persistence_id = 'Unknown'");
    execute(
        "INSERT INTO %s.snapshots (persistence_id, seq_nr, snapshot_id) VALUES ('diary', 99, ?)"
            + LATER,
        execute("SELECT snapshot_id FROM %s.snapshots").get(0).getUuid(0));
    execute(
        "INSERT INTO %s.snapshot_chunks (snapshot_id, chunk_nr, payload) VALUES (?, 0, 0x00)",
        Uuids.startOf(0));
    execute("DELETE log_end FROM %s.writers" + LATER + "WHERE bucket = 0 AND number = 2");
    execute("DELETE FROM %s.events " + event, "Lost", 5L);
    // As after an import that has not kept the write times.
    for (Row row : execute("SELECT JSON * FROM %s.commit_log")) {
      execute("INSERT INTO %s.commit_log JSON ?", row.getString(0));
    }
    execute(
        "DELETE FROM %s.commit_log WHERE writer_id = ? AND bucket = 0 AND position = 1", writer);

    assertThat(repair())
        .containsExactlyInAnyOrder(
            "done: derived-rows",
            "failed: missing-log-rows",
            "failed: missing-events",
            "failed: unknown-stream",
            "failed: undeleted-events",
            "failed: undeleted-events",
            "failed: epochs-out-of-order",
            "failed: snapshot-beyond-stream",
            "failed: orphaned-chunks",
            "failed: silent-writer");

    execute("DELETE FROM %s.writers" + LATER + "WHERE bucket = 0 AND number = 1");
    assertThat(repair()).contains("failed: missing-writer");
  }

  /** The state of each change, with the kind of its first finding, or else the change. */
  private List<String> repair() throws Exception {
    Tool.Result repaired =
        tool.run(
            "repair",
            "--restored",
            "--give-up-snapshots=diary",
            "--apply",
            "--yes",
            "--json",
            "--pause",
            "1");
    List<String> changes = new ArrayList<>();
    for (JsonNode change : repaired.json().get("changes")) {
      JsonNode kind = change.at("/findings/0/kind");
      changes.add(change.get("state").asText() + ": " + kind.asText());
      if (change.get("state").asText().equals("failed")) {
        assertThat(change.get("remark").asText()).contains("later write time");
      }
    }
    assertThat(repaired.code()).as(repaired.toString()).isEqualTo(ExitCode.NEGATIVE);
    return changes;
  }
}

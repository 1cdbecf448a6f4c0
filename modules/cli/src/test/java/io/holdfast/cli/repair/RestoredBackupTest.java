// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import static io.holdfast.cli.Application.get;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tables from different moments, as in a backup that was made while nodes ran. */
@Tag("slow")
@Tag("cli")
class RestoredBackupTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  /** Streams of five events in three batches, and the version after one more. */
  private static final Map<String, Long> NEXT_VERSIONS =
      new TreeMap<>(
          Map.ofEntries(
              entry("Untouched", 6L),
              entry("LostLast", 5L),
              entry("LostAll", 1L),
              entry("RowLost", 6L),
              entry("DeletionLost", 6L),
              entry("HalfDeletionLost", 6L),
              entry("TakeOverLost", 6L),
              entry("HeadAhead", 6L),
              entry("LogBehind", 136L),
              entry("LogBehindDeletion", 8L),
              entry("Moved", 9L),
              entry("OwnerAhead", 10L)));

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  private List<Row> execute(String statement, Object... values) {
    return CASSANDRA
        .session()
        .execute(String.format(Locale.ROOT, statement, tool.keyspace()), values)
        .all();
  }

  /** The long stream has three partitions. A check reads them for each batch that no log has. */
  private Application start() {
    return Application.start(CASSANDRA.config(), tool.keyspace(), 50);
  }

  /** No node runs during a command, so nothing looks wrong for only a moment. */
  private Tool.Result run(String... arguments) {
    return tool.run(
        Stream.concat(Stream.of(arguments), Stream.of("--pause", "1")).toArray(String[]::new));
  }

  /** The rows of a writer's log before a position, as JSON. */
  private List<Row> readLog(long writer, long end) {
    UUID id =
        execute("SELECT writer_id FROM %s.writers WHERE bucket = 0 AND number = ?", writer)
            .get(0)
            .getUuid(0);
    return execute(
        "SELECT JSON * FROM %s.commit_log WHERE writer_id = ? AND bucket = 0 AND position < ?",
        id, end);
  }

  @Test
  @Tag("essential")
  void fitTogetherAfterARepair() throws Exception {
    long logEnd;
    try (Application node = start()) {
      for (String stream : NEXT_VERSIONS.keySet()) {
        node.append(stream, 3);
        node.append(stream, 1);
        node.append(stream, 1);
      }
      get(node.store().truncateStream("DeletionLost", 4));
      get(node.store().truncateStream("HalfDeletionLost", 3));
      get(node.store().truncateStream("TakeOverLost", 2));
      get(node.store().truncateStream("HeadAhead", 2));
      get(node.store().truncateStream("OwnerAhead", 2));
      logEnd = 1 + execute("SELECT max(position) FROM %s.commit_log").get(0).getLong(0);
      for (int i = 0; i < 130; i++) {
        node.append("LogBehind", 1);
      }
      node.append("LogBehindDeletion", 2);
      get(node.store().truncateStream("LogBehindDeletion", 7));
      get(node.store().deleteStream("Moved", ExpectedVersion.any()));
    }
    try (Application next = start()) {
      for (int i = 0; i < 3; i++) {
        next.append("Moved", 1);
      }
    }
    execute(
        "UPDATE %s.writers SET retired_at = null, log_end = null, started_at = ?, heartbeat = null"
            + " WHERE bucket = 0 AND number = 1",
        Instant.now().minus(Duration.ofHours(1)));
    // The end of the second log is known. And its first row is to be read after rows of the first
    // log that are lost.
    List<Row> kept = new ArrayList<>(readLog(1, logEnd));
    kept.addAll(readLog(2, 2));
    // A DELETE would also hide what is written later, unlike in a restored table.
    execute("TRUNCATE %s.commit_log");
    kept.forEach(
        row -> execute("INSERT INTO %s.commit_log JSON ? USING TIMESTAMP 1", row.getString(0)));
    String event = "DELETE FROM %s.events WHERE persistence_id = ? AND partition_nr = 0";
    execute(event + " AND seq_nr = 5", "LostLast");
    execute(event, "LostAll");
    execute("DELETE FROM %s.streams WHERE persistence_id = 'RowLost'");
    execute(
        "UPDATE %s.streams SET deleted_to = 0"
            + " WHERE persistence_id IN ('DeletionLost', 'HalfDeletionLost')");
    execute("UPDATE %s.streams SET truncated_to = null WHERE persistence_id = 'DeletionLost'");
    execute("UPDATE %s.streams SET epoch = 1000 WHERE persistence_id = 'TakeOverLost'");
    execute("UPDATE %s.streams SET head = 7 WHERE persistence_id = 'HeadAhead'");
    execute("UPDATE %s.streams SET head = 9, deleted_to = 7 WHERE persistence_id = 'OwnerAhead'");

    Tool.Result verified = run("verify", "--json");
    assertThat(verified.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(new HashSet<>(verified.json().get("findings").findValuesAsText("kind")))
        .containsExactlyInAnyOrder(
            "missing-events",
            "partial-batch",
            "foreign-epoch",
            "unknown-stream",
            "missing-log-rows",
            "unadopted-batch",
            "undeleted-events");
    // Without the option, what is missing might be in another backup.
    assertThat(run("repair").out()).contains("RowLost: events 1 to 5", "repair --restored");

    Tool.Result repaired = run("repair", "--restored", "--apply", "--yes");
    assertThat(repaired.code()).as(repaired.out()).isEqualTo(ExitCode.FINE);
    assertThat(run("verify").out()).contains("nothing found");

    try (Application node = start()) {
      node.assertWhole(NEXT_VERSIONS.keySet());
      assertThat(get(node.store().getStreamInfo("DeletionLost")).truncatedTo()).isEqualTo(3);
      assertThat(get(node.store().getStreamInfo("Moved")).truncatedTo()).isZero();
      Map<String, Long> versions = new TreeMap<>();
      for (String stream : NEXT_VERSIONS.keySet()) {
        versions.put(stream, node.append(stream, 1));
      }
      assertThat(versions).isEqualTo(NEXT_VERSIONS);
      node.assertWhole(NEXT_VERSIONS.keySet());
    }
    assertThat(run("verify").out()).contains("nothing found");
  }

  /** After the loss of a data centre, a snapshot may have arrived without its events. */
  @Test
  void dropsSavedStatesEvenIfNothingIsDamaged(@TempDir Path folder) throws Exception {
    try (Application node = start()) {
      node.append("Behind", 1);
    }
    execute(
        "INSERT INTO %s.stream_snapshots (stream_id, first_version, name, schema_version, version)"
            + " VALUES ('Behind', 1, 'sum', 1, 5)");
    execute(
        "UPDATE %s.writers SET heartbeat = null, started_at = 0 WHERE bucket = 0 AND number = 1");

    Tool.Result planned = run("repair", "--restored");
    assertThat(planned.code()).isEqualTo(ExitCode.FINE);
    assertThat(planned.out()).contains("planned: empty the table stream_snapshots");
    assertThat(run("repair", "--restored", "--json").json().get("changes"))
        .extracting(change -> change.at("/findings/0/table").asText())
        .containsExactly("event_copies", "stream_snapshots");
    assertThat(tool.answering("n", "repair", "--restored", "--apply").err()).contains("--yes");
    assertThat(execute("SELECT * FROM %s.stream_snapshots")).hasSize(1);

    Path record = folder.resolve("changes.jsonl");
    Tool.Result repaired =
        run("repair", "--restored", "--apply", "--yes", "--record", record.toString());
    assertThat(repaired.code()).as(repaired.out()).isEqualTo(ExitCode.FINE);
    assertThat(repaired.out()).contains("done: empty the table stream_snapshots");
    assertThat(Files.readAllLines(record))
        .filteredOn(line -> line.contains("empty the table stream_snapshots"))
        .satisfiesExactly(
            before -> assertThat(before).contains("\"begun\""),
            after -> assertThat(after).contains("\"done\""));
    assertThat(execute("SELECT * FROM %s.stream_snapshots")).isEmpty();
    assertThat(execute("SELECT * FROM %s.event_copies")).isEmpty();
  }

  @Test
  void leavesStreamsThatGoOnAfterMissingEvents() throws Exception {
    try (Application node = start()) {
      for (int i = 0; i < 5; i++) {
        node.append("Broken", 1);
      }
    }
    execute(
        "DELETE FROM %s.events WHERE persistence_id = 'Broken' AND partition_nr = 0 AND seq_nr = 4");
    execute(
        "UPDATE %s.writers SET heartbeat = null, started_at = 0 WHERE bucket = 0 AND number = 1");
    Tool.Result repaired = run("repair", "--restored", "--apply", "--yes");
    assertThat(repaired.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(repaired.out())
        .contains("Broken: event 4, not mended, since the stream goes on after missing events");
  }
}

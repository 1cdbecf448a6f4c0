// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.pekko.actor.ActorRef;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code return-to-service}, on backups whose tables are from chosen moments. */
@Tag("slow")
@Tag("cli")
class ReturnToServiceTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  @TempDir private Path folder;

  private String[] command(String... options) {
    return Stream.concat(
            Stream.of("return-to-service", "--yes", "--save-to", folder.toString()),
            Stream.of(options))
        .toArray(String[]::new);
  }

  private Tool.Result run(int exitCode, String... options) {
    Tool.Result result = tool.run(command(options));
    assertThat(result.code()).as("%s%s", result.err(), result.out()).isEqualTo(exitCode);
    return result;
  }

  private void execute(String statement, Object... values) {
    CASSANDRA.session().execute(statement.replace("KS", tool.keyspace()), values);
  }

  private Application start() {
    return Application.start(CASSANDRA.config(), tool.keyspace());
  }

  private LiveCopy beginBackup() {
    return new LiveCopy(CASSANDRA.session(), tool);
  }

  /** Transfer 2 has lost its process, and transfer 3 has the answers without the bookings. */
  @Test
  @Tag("essential")
  void redoesALostStepAndHalfATransaction() throws Exception {
    Bank.Clients clients = new Bank.Clients(folder);
    LiveCopy backup;
    try (Bank bank = new Bank(CASSANDRA.config(), tool.keyspace(), clients)) {
      bank.request(1, "1", "2");
      bank.awaitBooking("receipt t1");
      bank.pauseManager();
      bank.request(2, "1", "2");
      bank.request(3, "1", "2");
      backup = beginBackup();
      backup.takeTables("events"::equals);
      bank.resumeManager();
      bank.awaitBooking("receipt t2");
      bank.awaitBooking("receipt t3");
      backup.take("events", "persistence_id = 'Transferring.process|t3' AND partition_nr = 0");
      backup.takeTables(table -> !table.equals("events"));
    }
    String began = backup.began().toString();
    String ended = Instant.now().toString();
    assertThat(run(ExitCode.WRONG_USE, "--as-of", began).err()).contains("loaded into new tables");

    backup.restoreWithout();
    assertThat(tool.run("verify", "--pause", "1").out())
        .contains("whether each transaction is whole");
    assertThat(run(ExitCode.WRONG_USE).err()).contains("Add --as-of");
    assertThat(run(ExitCode.WRONG_USE, "--as-of", ended).err())
        .contains("the backup lacks event", "an earlier time");
    assertThat(tool.failingAt("Removing the later events", command("--as-of", began)).err())
        .contains("stays locked");
    assertThat(run(ExitCode.WRONG_USE, "--as-of", ended).err()).contains("was interrupted");
    assertThat(run(ExitCode.WRONG_USE, "--force").err()).contains("was interrupted");
    assertThat(tool.failingAt("Resetting", command("--as-of", began)).err())
        .contains("stays locked");
    assertThat(run(ExitCode.FINE, "--as-of", began).out()).contains("nothing found");

    assertThat(run(ExitCode.WRONG_USE, "--as-of", began).err())
        .contains("the last return to service");
    assertThat(savedEvents()).anyMatch(line -> line.contains("Transferring.process|t3"));
    try (Bank bank = new Bank(CASSANDRA.config(), tool.keyspace(), clients)) {
      bank.assertRestored(clients.now(), Set.of());
    }
    assertThat(run(ExitCode.WRONG_USE, "--as-of", began).err())
        .contains("no node or repair has used");
  }

  private List<String> savedEvents() throws IOException {
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(it -> it.toString().endsWith(".jsonl")).toList()) {
        lines.addAll(Files.readAllLines(file));
      }
    }
    return lines;
  }

  @Test
  void undoesLaterChangesAndNamesThoseThatItCannot() throws Exception {
    DataSource database = newDatabase();
    LiveCopy backup;
    try (Application node = start()) {
      JdbcReadModel list = startReadModel(node, database);
      EventStore store = node.store();
      for (String id : List.of("Long", "Undeleted", "Deleted", "Reopened", "Closed", "Trimmed")) {
        node.append(id, 8);
      }
      get(store.truncateStream("Trimmed", 4));
      for (int i = 0; i < 3; i++) {
        node.append("Holed", 10);
      }
      get(store.truncateStream("Holed", 3));
      node.append("Cut", 8);
      get(store.appendAll(AppendToStreams.of(one("Left"), one("Right"))));
      ActorRef saved = Diary.open(node.system().classicSystem(), "saved");
      ActorRef deleting = Diary.open(node.system().classicSystem(), "deleting");
      Diary.ask(saved, new Diary.Write(3));
      Diary.ask(deleting, new Diary.Write(3));
      get(list.subscription().awaitCaughtUp(Patience.LIMIT));

      backup = beginBackup();
      backup.take("events", "persistence_id IN ('Undeleted', 'Holed') AND partition_nr = 0");
      backup.take("streams", "persistence_id IN ('Holed', 'Cut')");
      get(store.truncateStream("Cut", 5));
      get(store.truncateStream("Holed", 25));
      for (String id :
          List.of("Long", "Long", "Long", "Reopened", "Trimmed", "Young", "YoungAndGone")) {
        node.append(id, 6);
      }
      for (String id : List.of("Undeleted", "Deleted", "YoungAndGone")) {
        get(store.deleteStream(id, ExpectedVersion.any()));
      }
      get(store.closeStream("Reopened", ExpectedVersion.any()));
      get(store.closeStream("Closed", ExpectedVersion.any()));
      for (ActorRef diary : List.of(saved, deleting)) {
        Diary.ask(diary, new Diary.Write(2));
        Diary.ask(diary, new Diary.Save(10));
      }
      Diary.ask(deleting, new Diary.Delete(5));
      get(list.subscription().awaitCaughtUp(Patience.LIMIT));
    }
    // A younger writer, whose entry in the list of writers the backup lacks.
    backup.takeTables("writers"::equals);
    try (Application node = start()) {
      node.append("Long", 1);
    }
    execute("DELETE FROM KS.streams WHERE persistence_id IN ('Holed', 'Cut')");
    backup.takeTables(table -> !table.equals("writers"));
    String began = backup.began().toString();

    backup.restoreWithout("transactions");
    assertThat(run(ExitCode.WRONG_USE, "--as-of", began, "--allow-empty", "transactions").err())
        .contains("lacks the commit");
    backup.load("transactions");
    setFirstClock(backup.began(), Duration.ofMinutes(1), 1);
    assertThat(run(ExitCode.WRONG_USE, "--as-of", began).err())
        .contains("the clock of writer 1", "ahead of");
    setFirstClock(backup.began(), Duration.ZERO, 2);
    JsonNode report = run(ExitCode.NEGATIVE, "--as-of", began, "--json").json();

    assertThat(report.get("inexactStreams").fieldNames())
        .toIterable()
        .containsExactly("Closed", "Cut", "Deleted", "Holed", "deleting");
    assertThat(report.at("/verified/findings")).isEmpty();
    assertThat(savedEvents()).hasSize(report.get("removedEvents").asInt()).hasSize(47);
    try (Application node = start()) {
      JdbcReadModel list = startReadModel(node, database);
      get(list.subscription().awaitCaughtUp(Patience.LIMIT));
      assertThat(countRows(database, "Long")).isEqualTo(8);
      assertThat(countRows(database, "Young")).isZero();
      assertThat(get(node.store().readStream("Undeleted")).events()).hasSize(8);
      assertThat(get(node.store().readStream("Trimmed")).events()).hasSize(5);
      assertThat(get(node.store().getStreamInfo("Holed")).truncatedTo()).isEqualTo(24);
      assertThat(get(node.store().getStreamInfo("Cut")).truncatedTo()).isEqualTo(4);
      assertThat(get(node.store().getStreamInfo("Deleted")).truncatedTo()).isZero();
      Map<String, Long> next =
          Map.of(
              "Long",
              9L,
              "Reopened",
              9L,
              "Trimmed",
              9L,
              "Young",
              1L,
              "YoungAndGone",
              1L,
              "Left",
              2L,
              "Holed",
              31L);
      for (Map.Entry<String, Long> stream : next.entrySet()) {
        assertThat(node.append(stream.getKey(), 1))
            .as(stream.getKey())
            .isEqualTo(stream.getValue());
      }
      node.assertWhole(next.keySet());
      assertThat(Diary.ask(Diary.open(node.system().classicSystem(), "saved"), new Diary.Write(1)))
          .isEqualTo(4);
      get(list.subscription().awaitCaughtUp(Patience.LIMIT));
      assertThat(countRows(database, "Long")).isEqualTo(9);
    }
    assertThat(tool.run("verify", "--pause", "1").out())
        .contains("nothing found")
        .doesNotContain("is whole");
  }

  /** Replaces the last heartbeat of the first writer, as if it had been in the backup. */
  private void setFirstClock(Instant began, Duration ahead, int change) {
    String select =
        "SELECT writetime(log_end) FROM %s.writers WHERE bucket = 0 AND number = 1"
            .formatted(tool.keyspace());
    long micros =
        Math.max(began.toEpochMilli() * 1_000, CASSANDRA.session().execute(select).one().getLong(0))
            + change;
    execute(
        "UPDATE KS.writers USING TIMESTAMP ? SET heartbeat = ? WHERE bucket = 0 AND number = 1",
        micros,
        Instant.ofEpochMilli(micros / 1_000).plus(ahead));
  }

  /** Nothing is missing from the backup of a quiet store, so only the heartbeats show its time. */
  @Test
  void refusesATimeLongAfterTheLastHeartbeat() throws Exception {
    LiveCopy backup;
    try (Application node = start()) {
      node.append("Quiet", 1);
      backup = beginBackup();
      backup.takeTables(table -> true);
    }
    backup.restoreWithout("writers");
    Instant earlier = backup.began().minus(Duration.ofHours(1));
    execute(
        "INSERT INTO KS.writers (bucket, number, writer_id, started_at, heartbeat, schema_version) VALUES (0, 1, now(), ?, ?, 10) USING TIMESTAMP ?",
        earlier,
        earlier,
        earlier.toEpochMilli() * 1_000);
    assertThat(run(ExitCode.WRONG_USE, "--as-of", backup.began().toString()).err())
        .contains("their last heartbeat is from " + earlier);
  }

  /** After a power loss or a lost data centre, the tables are not new, and nothing intact goes. */
  @Test
  void endsALossInAKeyspaceThatNodesHaveUsed() throws Exception {
    try (Application node = start()) {
      for (String id : List.of("Whole", "Short", "Short", "Gone")) {
        node.append(id, 2);
      }
    }
    execute(
        "DELETE FROM KS.events WHERE persistence_id = 'Short' AND partition_nr = 0 AND seq_nr > 2");
    execute("DELETE FROM KS.events WHERE persistence_id = 'Gone' AND partition_nr = 0");
    String id =
        tool.run("settings", "show", "--json").out().replaceAll("(?s).*\"([0-9a-f]{16})\".*", "$1");
    assertThat(tool.answering("n", "return-to-service").err())
        .contains("Short: events 3 to 4", "a new id", "nobody confirmed");

    assertThat(id).hasSize(16);
    assertThat(run(ExitCode.FINE).out()).contains("nothing found", "new id").doesNotContain(id);
    try (Application node = start()) {
      assertThat(node.append("Whole", 1)).isEqualTo(3);
      assertThat(node.append("Short", 1)).isEqualTo(3);
      assertThat(node.append("Gone", 1)).as("a lost stream does not count as deleted").isEqualTo(1);
      node.assertWhole(List.of("Whole", "Short", "Gone"));
    }
  }

  private static AppendBatchInput one(String stream) {
    return AppendBatchInput.of(stream, List.of(NewEvent.of("Counted", "one")));
  }

  private static DataSource newDatabase() throws SQLException {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID()));
    try (Connection connection = database.getConnection()) {
      update(connection, "CREATE TABLE handled (stream VARCHAR(200))");
    }
    return database;
  }

  private static JdbcReadModel startReadModel(Application node, DataSource database) {
    return JdbcReadModel.builder(database, "list")
        .onRebuild(connection -> update(connection, "DELETE FROM handled"))
        .build(
            node.store(),
            (connection, event) ->
                update(connection, "INSERT INTO handled VALUES ('" + event.streamId() + "')"))
        .start();
  }

  private static void update(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate(sql);
    }
  }

  private static int countRows(DataSource database, String stream) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet count =
            statement.executeQuery(
                "SELECT count(*) FROM handled WHERE stream = '" + stream + "'")) {
      count.next();
      return count.getInt(1);
    }
  }
}

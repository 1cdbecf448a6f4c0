// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.StoppedNodes;
import io.holdfast.cli.keyspace.AllReplicas;
import io.holdfast.cli.keyspace.ExclusiveUse;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.StoreLockTable;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that need the store for themselves. {@link SwitchRaceTest} has two data centres. */
@Tag("slow")
@Tag("cli")
class StoreLockTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String REPAIR = "repair --stopped --apply --pause 1 --yes";
  private static final String SHUT_OUT = "until it is started again";

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private Config config = CASSANDRA.config();

  @Test
  void anIdleNodeIsSeenOrElseShutOut() throws Exception {
    try (Application idle = start()) {
      UnseenNodes.awaitRecords(CASSANDRA.session(), tool.keyspace());
      for (String command : List.of(REPAIR, "prepare-restore --yes")) {
        Tool.Result refused = run(command);
        assertThat(refused.err()).contains("pekko://test@127.0.0.1", "was still running");
        assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
      }
      // A refusal does no harm to the node.
      assertThat(get(idle.store().streamExists("Order|1"))).isFalse();

      UnseenNodes.hide(CASSANDRA.session(), tool.keyspace());
      assertDone(run(REPAIR));
      assertThatThrownBy(() -> get(append(idle, "Order|1")))
          .hasCauseInstanceOf(UnavailableException.class);
      assertShutOut(idle, SHUT_OUT);
    }
    try (Application next = start()) {
      assertThat(next.append("Order|1", 1)).isEqualTo(1);
    }
  }

  /** A change of the table has the same effect as a full cache of prepared statements. */
  @Test
  @Tag("essential")
  void aStoppedNodeIsGoneEvenIfCassandraHasForgottenItsStatements() throws Exception {
    try (Application node = start()) {
      get(node.store().ready());
      UnseenNodes.awaitRecords(CASSANDRA.session(), tool.keyspace());
      execute("ALTER TABLE %s.nodes WITH gc_grace_seconds = 10801");
    }
    assertDone(run(REPAIR));
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void anUnseenOwnerAcknowledgesNothing(String feed) throws Exception {
    config = ConfigFactory.parseString("holdfast.journal.feed = " + feed).withFallback(config);
    CompletableFuture<?> late;
    try (Application owner = start()) {
      owner.append("Order|1", 2);
      UnseenNodes.hide(CASSANDRA.session(), tool.keyspace());
      assertDone(run(REPAIR));
      late = appendUntilShutOut(owner, SHUT_OUT);
      assertThatThrownBy(() -> get(append(owner, "Order|2")))
          .hasCauseInstanceOf(UnavailableException.class);
    }
    assertNotAcknowledged(late);
    try (Application next = start()) {
      assertThat(next.append("Order|1", 1)).isBetween(3L, 4L);
      assertThat(get(next.store().streamExists("Order|2"))).isFalse();
    }
  }

  @Test
  void anUnseenOwnerAcknowledgesNoDeletion() throws Exception {
    try (Application owner = start()) {
      owner.append("Order|1", 2);
      UnseenNodes.hide(CASSANDRA.session(), tool.keyspace());
      assertDone(run(REPAIR));
      assertThatThrownBy(() -> get(owner.store().truncateStream("Order|1", 2)))
          .isInstanceOf(ExecutionException.class);
      assertShutOut(owner, SHUT_OUT);
    }
  }

  @Test
  void anInterruptedCommandIsRepeatedOrWithdrawn() throws Exception {
    start().close();
    interruptARepair();
    assertStartRefused("is locked by `holdfast repair`");
    assertThat(run("schema diff").out()).contains("refused: ", "holdfast unlock");
    Tool.Result other = run("prepare-restore --yes");
    assertThat(other.err()).contains("is locked by `holdfast repair`", "holdfast unlock");
    assertThat(other.code()).isEqualTo(ExitCode.WRONG_USE);
    execute(
        "INSERT INTO %s.stream_snapshots (stream_id, first_version, name, schema_version, version)"
            + " VALUES ('Order|1', 1, 'sum', 1, 5)");
    assertThat(tool.answering("n\n", "repair", "--restored", "--apply", "--pause", "1").err())
        .contains("stays locked");
    assertDone(run(REPAIR.replace("--stopped", "--restored")));
    assertThat(run("unlock --yes").out()).contains("was not locked");

    interruptARepair();
    assertThat(tool.answering("n\n", "unlock").code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(run("unlock --yes").out()).contains("is unlocked");
    try (Application next = start()) {
      assertThat(next.append("Order|1", 1)).isEqualTo(1);
    }
  }

  private void interruptARepair() {
    List<String> told = new ArrayList<>();
    try (KeyspaceReader keyspace = tool.open();
        StoppedNodes locked =
            StoppedNodes.lock(ExclusiveUse.of(keyspace), "repair", "", told::add)) {
      assertThatThrownBy(() ->
              locked.run(() -> {
                throw new CancellationException();
              }))
          .isInstanceOf(CancellationException.class);
    }
    assertThat(told).singleElement().asString().contains("stays locked", "holdfast unlock");
  }

  @Test
  void aNewSchemaVersionShutsOutOnlyWritersThatDoNotSupportIt() throws Exception {
    CompletableFuture<?> late;
    try (Application fit = start();
        Application unfit = start()) {
      unfit.append("Order|1", 1);
      for (Row row : execute("SELECT node_id, writer_id FROM %s.store_lock")) {
        execute(
            "UPDATE %s.store_lock SET schema_version = 9 WHERE node_id = ? AND writer_id = ?",
            row.getUuid(0), row.getUuid(1));
      }
      fit.append("Order|2", 1);
      execute("UPDATE %s.settings SET value = '9' WHERE name = 'schema-version' IF EXISTS");
      assertDone(run("schema migrate --yes"));
      assertThat(execute("SELECT streams FROM %s.revocations")).hasSize(1);
      get(append(fit, "Order|2"));

      // As a later build does before it raises the version.
      execute(
          "UPDATE %s.store_lock SET schema_version = ? WHERE node_id = ? AND writer_id = ? IF EXISTS",
          Schema.VERSION + 1, StoreLockTable.STATE, StoreLockTable.STATE);
      late = appendUntilShutOut(unfit, "Replace it with a later build");
      assertStartRefused("Replace it with a later build");
    }
    assertNotAcknowledged(late);
    assertThat(run("unlock --yes").out()).contains("is unlocked");
    start().close();
  }

  @Test
  void aScriptCanTellThatTheVersionStayed() throws Exception {
    start().close();
    execute("UPDATE %s.settings SET value = '9' WHERE name = 'schema-version' IF EXISTS");
    execute("INSERT INTO %s.nodes (node_id, address, schema_version) VALUES (uuid(), 'old', 9)");
    Tool.Result held = run("schema migrate --yes --earlier-builds-ended");
    assertThat(held.err()).contains("node old supports only version 9");
    assertThat(held.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(minimumVersion()).isZero();

    execute("ALTER TABLE %s.durable_states DROP refused_writes");
    Tool.Result stopped = run("schema migrate --yes --stopped --earlier-builds-ended");
    assertThat(stopped.err()).contains("The node old was still running", "leave out --stopped");
    assertThat(stopped.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(run("schema migrate --yes").err()).contains("missing: durable_states.refused");

    UnseenNodes.hide(CASSANDRA.session(), tool.keyspace());
    assertDone(run("schema migrate --yes"));
  }

  @Test
  void unlockLowersTheMinimumOnlyToAVersionThatItCanRead() throws Exception {
    start().close();
    execute("UPDATE %s.settings SET value = '9' WHERE name = 'schema-version' IF EXISTS");
    assertDone(run("schema migrate --yes"));
    assertThat(run("unlock --yes").out()).contains("was not locked");
    assertThat(minimumVersion()).isEqualTo(Schema.VERSION);

    // The tool gets the same answer from a Cassandra node whose schema lags.
    execute("DROP TABLE %s.settings");
    Tool.Result refused = run("unlock --yes");
    assertThat(minimumVersion()).isEqualTo(Schema.VERSION);
    assertThat(refused.err()).contains("Nothing was changed", "nodetool describecluster");
    assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);

    // An interrupted restore has dropped the table, too.
    execute("CREATE TABLE %s.restore_preparation (id int PRIMARY KEY)");
    try (AllReplicas replicas = tool.connectToAllReplicas()) {
      ExclusiveUse.of(replicas).lock("prepare-restore", UUID.randomUUID());
    }
    assertThat(run("unlock --yes").out()).contains("is unlocked");
  }

  private int minimumVersion() {
    List<Row> rows = execute(StoreLockTable.SELECT_STATE.cql());
    return StoreLockTable.state(rows.isEmpty() ? null : rows.get(0)).minSchemaVersion();
  }

  private Application start() throws Exception {
    Application node = Application.start(config, tool.keyspace());
    get(node.store().ready());
    return node;
  }

  private static CompletionStage<?> append(Application node, String stream) {
    return node.store()
        .appendBatch(AppendBatchInput.of(stream, List.of(NewEvent.of("Counted", "one"))));
  }

  /** The outcome is unknown, so the node retries for as long as an append may take. */
  private static CompletableFuture<?> appendUntilShutOut(Application owner, String reason) {
    CompletableFuture<?> late = append(owner, "Order|1").toCompletableFuture();
    await().untilAsserted(() -> assertShutOut(owner, reason));
    return late;
  }

  private static void assertNotAcknowledged(CompletableFuture<?> ofEndedNode) {
    assertThatThrownBy(() -> get(ofEndedNode)).isInstanceOf(ExecutionException.class);
  }

  private static void assertShutOut(Application node, String reason) {
    assertThatThrownBy(() -> get(new CassandraStorage(node.system()).probe(null)))
        .hasMessageContaining(reason);
  }

  private void assertStartRefused(String reason) {
    try (Application refused = Application.start(config, tool.keyspace())) {
      assertShutOut(refused, reason);
    }
  }

  private Tool.Result run(String command) {
    return tool.run(command.split(" ", -1));
  }

  private static void assertDone(Tool.Result result) {
    assertThat(result.code()).as(result.toString()).isEqualTo(ExitCode.FINE);
  }

  private List<Row> execute(String cql, Object... values) {
    return CASSANDRA.session().execute(cql.replace("%s", tool.keyspace()), values).all();
  }
}

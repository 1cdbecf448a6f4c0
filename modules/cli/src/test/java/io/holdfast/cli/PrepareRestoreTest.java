// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.keyspace.AllReplicas;
import io.holdfast.cli.keyspace.RestorePreparation;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code prepare-restore} on one node. {@link RestoreInPlaceTest} shows why it is needed. */
@Tag("slow")
@Tag("cli")
class PrepareRestoreTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  @Test
  void replacesTheTablesEvenAfterAnInterruption() throws Exception {
    Tool.Result foreign = tool.run("prepare-restore", "--yes");
    assertThat(foreign.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(foreign.err()).contains("does not have the tables of Holdfast");
    try (Application running = Application.start(CASSANDRA.config(), tool.keyspace())) {
      running.append("Order|1", 2);
      UnseenNodes.awaitRecords(CASSANDRA.session(), tool.keyspace());
      Tool.Result refused = tool.run("prepare-restore", "--yes");
      assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
      assertThat(refused.err()).contains("was still running");
    }
    assertThat(tool.answering("no\n", "prepare-restore").code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(execute("SELECT * FROM %s.events")).hasSize(2);

    execute("ALTER TABLE %s.streams WITH gc_grace_seconds = 999999 AND comment = 'it''s; ours'");
    execute("ALTER TABLE %s.events ADD note text");
    execute("ALTER TABLE %s.events DROP note");
    execute("CREATE INDEX by_address ON %s.writers (address)");
    execute("INSERT INTO %s.subject_keys (subject, encrypted_key) VALUES ('erased', 0x)");
    String backup = execute("SELECT JSON * FROM %s.streams").get(0).getString(0);
    execute("TRUNCATE %s.streams");
    // As a restore does. Events without any stream would be refused.
    execute("INSERT INTO %s.streams JSON $$" + backup + "$$");
    execute("TRUNCATE %s.commit_log");
    Tool.Result truncated = tool.run("schema", "diff");
    assertThat(truncated.code()).isEqualTo(ExitCode.FINE);
    assertThat(truncated.out())
        .contains("warning: table " + tool.keyspace() + ".streams was truncated at 2")
        .contains(". Until 2")
        .doesNotContain("commit_log");
    List<String> schema = schema();
    Map<String, UUID> ids = ids();

    interruptAfterDropOf(tool, "writers");
    try (Application early = Application.start(CASSANDRA.config(), tool.keyspace())) {
      assertThatThrownBy(() -> get(new CassandraStorage(early.system()).readWriters(1)))
          .hasMessageContaining("`holdfast prepare-restore` has not finished");
    }
    Tool.Result prepared = tool.answering("y\n", "prepare-restore");
    assertThat(prepared.code()).as(prepared.err()).isEqualTo(ExitCode.FINE);

    assertThat(schema()).isEqualTo(schema).anyMatch(table -> table.contains("'replication: "));
    assertThat(execute("SELECT * FROM system_schema.dropped_columns WHERE keyspace_name = '%s'"))
        .hasSize(1);
    assertThat(ids()).containsEntry("subject_keys", ids.remove("subject_keys"));
    assertThat(ids()).containsEntry("store_lock", ids.remove("store_lock"));
    assertThat(ids().values()).doesNotContainAnyElementsOf(ids.values());
    assertThat(execute("SELECT value FROM %s.settings"))
        .as("the tables that had rows before the interruption")
        .extracting(row -> row.getString(0))
        .containsExactly("events,settings,streams,writers");
    ids.remove("settings");
    for (String table : ids.keySet()) {
      assertThat(execute("SELECT * FROM %s." + table)).as(table).isEmpty();
    }
    assertThat(execute("SELECT * FROM %s.subject_keys")).hasSize(1);
    assertThat(tool.run("schema", "diff").out())
        .contains("load the backup")
        .doesNotContain("truncated");
  }

  @Test
  void goesOnWithoutALockOnlyInAKeyspaceOfAnEarlierVersion() throws Exception {
    try (Application node = Application.start(CASSANDRA.config(), tool.keyspace())) {
      node.append("Order|1", 2);
    }
    execute("DROP TABLE %s.store_lock");
    Tool.Result refused = tool.run("prepare-restore", "--yes");
    assertThat(refused.err()).contains("does not know the table store_lock", "schema print");
    assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(execute("SELECT * FROM %s.events")).hasSize(2);

    setSchemaVersion(9);
    Tool.Result migrated = tool.confirmingAfter(() -> setSchemaVersion(10), "prepare-restore");
    assertThat(migrated.err()).contains("Type y", "does not know the table store_lock");
    assertThat(execute("SELECT * FROM %s.events")).hasSize(2);

    setSchemaVersion(9);
    assertThat(tool.answering("n\n", "prepare-restore").err()).contains("nobody confirmed it");
    interruptAfterDropOf(tool, "settings");
    Tool.Result prepared = tool.run("prepare-restore", "--yes");
    assertThat(prepared.code()).as(prepared.err()).isEqualTo(ExitCode.FINE);
    assertThat(execute("SELECT * FROM %s.events")).isEmpty();
    assertThat(tool.run("unlock", "--yes").out()).contains("is unlocked");
  }

  @Test
  void theManualListsTheTablesToLoad() throws IOException {
    List<String> loaded = new ArrayList<>(RestorePreparation.tables());
    loaded.removeAll(List.of("event_copies", "stream_snapshots", "nodes"));
    String page = Files.readString(Path.of("../../docs/operations/recovery.md"));

    assertThat(page.substring(page.indexOf("3. **Load**"), page.indexOf("4. **Repair")))
        .contains(loaded.stream().map("`%s`"::formatted).toList());
  }

  private void setSchemaVersion(int version) {
    execute(
        "UPDATE %s.settings SET value = '" + version + "' WHERE name = 'schema-version' IF EXISTS");
  }

  static void interruptAfterDropOf(Tool tool, String table, String... options) {
    try (AllReplicas replicas = tool.connectToAllReplicas(options)) {
      RestorePreparation preparation = new RestorePreparation(replicas);
      assertThatThrownBy(() ->
              preparation.run(step -> {
                if (step.equals("Dropped " + table)) {
                  throw new CancellationException();
                }
              }))
          .isInstanceOf(CancellationException.class);
    }
  }

  private List<String> schema() {
    return execute("DESCRIBE KEYSPACE %s").stream()
        .map(row -> String.valueOf(row.getString("create_statement")))
        .toList();
  }

  private Map<String, UUID> ids() {
    Map<String, UUID> ids = new HashMap<>();
    execute("SELECT table_name, id FROM system_schema.tables WHERE keyspace_name = '%s'")
        .forEach(table -> ids.put(table.getString(0), table.getUuid(1)));
    return ids;
  }

  private List<Row> execute(String cql) {
    return CASSANDRA.session().execute(cql.replace("%s", tool.keyspace())).all();
  }
}

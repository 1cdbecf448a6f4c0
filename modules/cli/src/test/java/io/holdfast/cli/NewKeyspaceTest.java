// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
@Tag("cli")
class NewKeyspaceTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  private void execute(String script) {
    for (String statement : script.replace("KEYSPACE_NAME", tool.keyspace()).split(";\n", -1)) {
      if (!statement.isBlank()) {
        CASSANDRA.session().execute(statement);
      }
    }
  }

  @Test
  void createsAKeyspaceAndNoticesChanges() throws Exception {
    Tool.Result verified = tool.run("verify");
    assertThat(verified.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(verified.err())
        .contains("keyspace '" + tool.keyspace() + "' does not have the tables");
    Tool.Result missing = tool.run("schema", "diff");
    assertThat(missing.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(missing.out())
        .contains("missing: subscriptions", "CREATE TABLE", "'class': 'NetworkTopologyStrategy'");

    execute(tool.printSchema());
    assertThat(tool.run("schema", "diff"))
        .isEqualTo(
            new Tool.Result(
                ExitCode.FINE, "The tables are as this version needs them.%n".formatted(), ""));
    Tool.Result empty = tool.run("verify");
    assertThat(empty.out()).contains("nothing found", "commitlog_sync: periodic on");
    assertThat(empty.code()).isEqualTo(ExitCode.FINE);
    assertThat(tool.run("settings", "show").out()).containsPattern("partition-size +[0-9]+ ");
    assertThat(tool.run("streams", "top").code()).isEqualTo(ExitCode.FINE);

    // No node was started. Settings that nodes find out must not come from the tool.
    Tool.Result stream = tool.run("stream", "show", "Order|9");
    assertThat(stream.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(stream.err()).contains("There is no stream 'Order|9'");
    assertThat(tool.run("settings", "show").out()).doesNotContain("store-id");

    execute(
        """
        INSERT INTO KEYSPACE_NAME.events (persistence_id, partition_nr, seq_nr, json) VALUES ('Order|9', 0, 1, '{}');
        ALTER TABLE KEYSPACE_NAME.parked_events DROP error;
        ALTER TABLE KEYSPACE_NAME.streams WITH gc_grace_seconds = 60;
        ALTER TABLE KEYSPACE_NAME.settings ADD note text\
        """);
    Tool.Result differences = tool.run("schema", "diff", "--json");
    assertThat(differences.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(differences.json().findValuesAsText("kind"))
        .containsExactly("REFUSED", "UNKNOWN", "REFUSED");
    assertThat(differences.json().findValuesAsText("text"))
        .satisfiesExactly(
            dropped -> assertThat(dropped).isEqualTo("column parked_events.error text is missing"),
            added -> assertThat(added).isEqualTo("settings.note"),
            option -> assertThat(option).contains("table streams has gc_grace_seconds = 60"));

    execute("ALTER TABLE KEYSPACE_NAME.parked_events ADD error text");
    Tool.Result damaged = tool.run("verify", "--json");
    assertThat(damaged.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(damaged.json().at("/findings/0/kind").asText()).isEqualTo("unknown-stream");
  }

  private String version() throws Exception {
    for (JsonNode setting : tool.run("settings", "show", "--json").json()) {
      if (setting.get("name").asText().equals("schema-version")) {
        return setting.get("value").asText();
      }
    }
    throw new AssertionError("no version");
  }

  /** As in a rolling upgrade. */
  @Test
  void migratesTablesThatNodesUse() throws Exception {
    execute(tool.printSchema());
    execute(
        """
        ALTER TABLE KEYSPACE_NAME.durable_states DROP refused_writes;
        ALTER TABLE KEYSPACE_NAME.streams WITH speculative_retry = '99p';
        ALTER TABLE KEYSPACE_NAME.snapshots WITH speculative_retry = '95p';
        UPDATE KEYSPACE_NAME.settings SET value = '10' WHERE name = 'partition-size'\
        """);
    Tool.Result added = tool.run("schema", "migrate", "--yes");
    assertThat(added.err()).contains("missing: durable_states.refused_writes", "ALTER TABLE");
    assertThat(added.code()).as(added.toString()).isEqualTo(ExitCode.FINE);
    assertThat(List.of("events", "streams", "snapshots"))
        .map(this::speculativeRetry)
        .containsExactly("MIN(99p,50ms)", "MIN(99p,50ms)", "95p");

    try (Application running = Application.start(CASSANDRA.config(), tool.keyspace())) {
      assertThat(running.append("Order|2", 1)).isEqualTo(1);
      execute("ALTER TABLE KEYSPACE_NAME.streams WITH speculative_retry = '99p'");
      Tool.Result untuned = tool.run("schema", "diff");
      assertThat(untuned.code()).isEqualTo(ExitCode.FINE);
      assertThat(untuned.out()).contains("warning: table streams has", "MIN(99p,50ms)");
      Tool.Result tuned = tool.run("schema", "migrate", "--yes");
      assertThat(tuned.err()).doesNotContain("schema version");
      assertThat(tuned.out()).contains("The tables are as this version needs them.");
      assertThat(running.append("Order|2", 1)).isEqualTo(2);
    }
  }

  private String speculativeRetry(String table) {
    String select =
        "SELECT speculative_retry FROM system_schema.tables WHERE keyspace_name = ? AND table_name = ?";
    return CASSANDRA.session().execute(select, tool.keyspace(), table).one().getString(0);
  }

  @Test
  void migratesTheFirstVersionOnlyIfItsNodesHaveEnded() throws Exception {
    execute(tool.printSchema());
    execute(
        """
        ALTER TABLE KEYSPACE_NAME.events DROP header;
        UPDATE KEYSPACE_NAME.settings SET value = '1' WHERE name = 'schema-version'\
        """);
    Tool.Result diff = tool.run("schema", "diff");
    assertThat(diff.out()).contains("missing: events.header", "outdated:", "schema version 1,");
    assertThat(diff.code()).isEqualTo(ExitCode.NEGATIVE);

    Tool.Result unsure = tool.run("schema", "migrate", "--yes", "--stopped");
    assertThat(unsure.err()).contains("Nothing was changed", "--earlier-builds-ended");
    assertThat(unsure.code()).isEqualTo(ExitCode.WRONG_USE);
    Tool.Result asked = tool.answering("no\n", "schema", "migrate", "--earlier-builds-ended");
    assertThat(asked.err()).contains("must have ended");
    assertThat(asked.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(tool.run("schema", "diff")).isEqualTo(diff);

    assertThat(tool.run("schema", "migrate", "--yes", "--stopped", "--earlier-builds-ended").code())
        .isEqualTo(ExitCode.FINE);
    assertThat(version()).isEqualTo("10");
  }
}

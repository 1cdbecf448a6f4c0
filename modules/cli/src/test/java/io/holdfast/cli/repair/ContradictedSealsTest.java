// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Keyspaces that have lost rows of a writer that has ended in order. */
@Tag("slow")
@Tag("cli")
class ContradictedSealsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  private List<Row> execute(String statement, Object... values) {
    return CASSANDRA
        .session()
        .execute(String.format(Locale.ROOT, statement, tool.keyspace()), values)
        .all();
  }

  private Application start() {
    return Application.start(CASSANDRA.config(), tool.keyspace());
  }

  private void appendAndSeal(String... streams) throws Exception {
    try (Application node = start()) {
      for (String stream : streams) {
        node.append(stream, 2);
      }
    }
    assertThat(execute("SELECT * FROM %s.commit_log WHERE position = -10001 ALLOW FILTERING"))
        .hasSize(1);
  }

  @Test
  void aRepairLogsABatchThatTheSealedLogHasLost() throws Exception {
    appendAndSeal("Unlogged", "Logged");
    List<Row> rows = execute("SELECT JSON * FROM %s.commit_log");
    // A DELETE would also hide what is written later, unlike in a restored table.
    execute("TRUNCATE %s.commit_log");
    rows.stream()
        .map(row -> String.valueOf(row.getString(0)))
        .filter(json -> !json.contains("\"position\": 1,"))
        .forEach(json -> execute("INSERT INTO %s.commit_log JSON ? USING TIMESTAMP 1", json));

    Tool.Result repaired = tool.run("repair", "--restored", "--apply", "--yes", "--pause", "1");

    assertThat(repaired.code()).as(repaired.out()).isEqualTo(ExitCode.FINE);
    assertThat(repaired.out()).contains("Unlogged");
    try (Application node = start()) {
      node.assertWhole(List.of("Unlogged", "Logged"));
    }
  }

  @Test
  void verifyFindsAVanishedLastBatchAfterItsVersionsWereUsedAgain() throws Exception {
    appendAndSeal("Short", "Short");
    execute(
        "DELETE FROM %s.events WHERE persistence_id = 'Short' AND partition_nr = 0 AND seq_nr > 2");
    try (Application node = start()) {
      assertThat(node.append("Short", 2)).isEqualTo(4);
    }

    Tool.Result verified = tool.run("verify", "--json", "--pause", "1");

    assertThat(verified.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(verified.json().get("findings").findValuesAsText("kind"))
        .containsExactly("missing-events");
  }
}

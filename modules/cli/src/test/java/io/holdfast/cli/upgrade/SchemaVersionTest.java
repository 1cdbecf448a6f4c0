// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.upgrade;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The schema version among nodes of this build. */
@Tag("cli")
class SchemaVersionTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final String keyspace = CASSANDRA.newKeyspaceName();

  private void setVersion(int version) {
    CASSANDRA
        .session()
        .execute(
            "UPDATE %s.settings SET value = '%s' WHERE name = 'schema-version' IF EXISTS"
                .formatted(keyspace, version));
  }

  @Test
  @Tag("slow")
  void refusesTheStoreAndTheToolUntilTheMigration(@TempDir Path folder) throws Exception {
    Tool tool = new Tool(CASSANDRA.contactPoint(), keyspace);
    try (Application first = Application.start(CASSANDRA.config(), keyspace)) {
      first.append("Order|1", 1);
    }
    setVersion(9);
    String[] refusal = {"has schema version 9", "holdfast schema migrate --stopped"};
    for (String command :
        List.of(
            "verify",
            "stream export Order|1",
            "subscriptions list",
            "erase --yes ann",
            "repair --restored --apply --yes --save-to " + folder)) {
      Tool.Result refused = tool.run(command.split(" ", -1));
      assertThat(refused.err()).as(command).contains(refusal);
      assertThat(refused.code()).as(command).isEqualTo(ExitCode.WRONG_USE);
    }
    try (Application node = Application.start(CASSANDRA.config(), keyspace)) {
      assertThatThrownBy(() -> get(node.store().ready())).hasMessageContainingAll(refusal);

      // The refused node has left no record, and does not count as running.
      Tool.Result migrated = tool.run("schema", "migrate", "--stopped", "--yes");
      assertThat(migrated.code()).as(migrated.toString()).isEqualTo(ExitCode.FINE);
    }
    try (Application node = Application.start(CASSANDRA.config(), keyspace)) {
      assertThat(node.append("Order|1", 1)).isEqualTo(2);
    }
  }

  @Test
  @Tag("slow")
  void aRunningWriterOfAnEarlierVersionKeepsTheVersion() throws Exception {
    Tool tool = new Tool(CASSANDRA.contactPoint(), keyspace);
    String[] migrate = {"schema", "migrate", "--yes", "--earlier-builds-ended"};
    try (Application node = Application.start(CASSANDRA.config(), keyspace)) {
      node.append("Order|1", 1);
      setVersion(9);
      CASSANDRA
          .session()
          .execute(
              "UPDATE %s.writers SET schema_version = 9 WHERE bucket = 0 AND number = 1 IF EXISTS"
                  .formatted(keyspace));
      Tool.Result held = tool.run(migrate);
      assertThat(held.code()).as(held.toString()).isNotEqualTo(ExitCode.FINE);
      assertThat(held.err()).contains("writer 1 at " + node.system().address());
    }
    Tool.Result raised = tool.run(migrate);
    assertThat(raised.code()).as(raised.toString()).isEqualTo(ExitCode.FINE);
  }

  @Test
  @Tag("exhaustive")
  void aRefusedNodeLosesTheShardsThatItGotAlone(@TempDir Path folder) throws Exception {
    try (Application first = Application.start(CASSANDRA.config(), keyspace)) {
      get(first.store().ready());
    }
    setVersion(Schema.VERSION + 1);
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      Node refused = nodes.startCurrent("holdfast.cassandra.keyspace = " + keyspace);
      assertThat(refused.ask("append Order|0 Placed")).contains("schema version");

      Node admitted = nodes.startCurrent().run("ready");
      await().until(() -> refused.ask("shards"), "0"::equals);
      for (int i = 0; i < 10; i++) {
        admitted.run("append Order|" + i + " Placed");
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.SwitchRaceTest.awaitOneSchema;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Commands in "east", which has not heard that "west" has created the tables for nodes and the
 * lock.
 */
@Tag("slow")
@Tag("alone")
@Tag("replicas")
class LaggingSchemaTest {
  private final Nodetool nodetool = new Nodetool();

  @Test
  void noCommandRunsWithoutTheLock() throws Exception {
    var builder =
        EmbeddedCassandraCluster.builder().datacenters("west", "east").heap("512m").disposable();
    nodetool.jvmOptions().forEach(builder::jvmOption);
    // A node that has run for longer than this delay postpones its pulls of the schema. Such a
    // pull would bring the new tables to "east" even without gossip.
    builder.jvmOption("-Dcassandra.migration_delay_ms=" + Integer.MAX_VALUE);
    try (EmbeddedCassandraCluster cluster = builder.start();
        CqlSession session = RunbookTest.connect(cluster.node(0));
        CqlSession inEast = RunbookTest.connect(cluster.node(1))) {
      EmbeddedCassandra west = cluster.node(0);
      EmbeddedCassandra east = cluster.node(1);
      SwitchRaceTest.start(west).close();
      awaitOneSchema(session);
      UnseenNodes.execute(session, "SELECT * FROM shop.settings"); // In place of a repair.
      session.execute("DROP TABLE shop.nodes");
      session.execute("DROP TABLE shop.store_lock");
      awaitOneSchema(session);
      awaitOneSchema(inEast);

      // "east" still answers requests, and takes its schema for that of all nodes.
      nodetool.run(east, List.of("disablegossip"));
      // "west" marks "east" as down at once, but as up again when its last gossip arrives.
      await().until(() -> nodetool.missesHeartbeats(west));
      await().until(() -> !List.of().equals(nodetool.get(west, "UnreachableNodes")));

      Tool tool = new Tool(east.contactPoint(), "shop");
      try (Application running = SwitchRaceTest.start(west)) {
        for (String command : List.of("switch-datacenter", "prepare-restore")) {
          Tool.Result refused = tool.run(command, "--yes");
          assertThat(refused.err())
              .as(refused.toString())
              .contains("does not know the table store_lock", "nodetool describecluster");
          assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
        }
        assertThat(running.append("Order|1", 1)).isEqualTo(1);
      }
    }
  }
}

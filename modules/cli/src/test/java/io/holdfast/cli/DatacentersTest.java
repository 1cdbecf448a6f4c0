// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.test.Patience;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A planned switch from "west" to "east", the loss of "east", and its return, as {@code
 * docs/recovery.md} describes them. Each data centre has one node.
 */
@Tag("exhaustive")
class DatacentersTest {
  private static final String KEYSPACE = "shop";
  private static final String REPLICATE =
      "ALTER KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', ";

  private final Nodetool nodetool = new Nodetool();
  private final EmbeddedCassandraCluster cluster = startCluster();
  private final EmbeddedCassandra west = cluster.node(0);
  private final EmbeddedCassandra east = cluster.node(1);

  /** Without hints, so that the return of the lost node is seen before it does harm. */
  private EmbeddedCassandraCluster startCluster() {
    var builder =
        EmbeddedCassandraCluster.builder()
            .datacenters("west", "east")
            .heap("512m")
            .setting("hinted_handoff_enabled", "false");
    nodetool.jvmOptions().forEach(builder::jvmOption);
    return builder.start();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void switchesAsPlannedAndAfterALoss() throws Exception {
    switchAsPlanned();
    loseEast();
    goOnInWest();
    bringEastBack();
  }

  private void switchAsPlanned() throws Exception {
    try (Application application = start(west)) {
      application.append("Order|1", 2);
      // "east" may miss writes that arrive before it knows the tables, and gets no hints.
      nodetool.repair(west, KEYSPACE);
      assertRefused(run(east, "switch-datacenter", "--yes"), "was still running");
    }
    assertStartRefused(east, "holdfast switch-datacenter");
    nodetool.repair(west, KEYSPACE);
    assertRefused(run(east, "switch-datacenter", "--lost", "--yes"), "still part of the cluster");
    assertDone(run(east, "switch-datacenter", "--yes"));
    assertDone(run(east, "switch-datacenter", "--yes"));
    assertStartRefused(west, "local-datacenter = east");
    try (Application application = start(east)) {
      assertThat(application.append("Order|1", 1)).isEqualTo(3);
      application.assertWhole(List.of("Order|1"));
    }
    nodetool.repair(west, KEYSPACE);
  }

  /** "east" acknowledges events that never reach "west". */
  private void loseEast() throws Exception {
    west.stop();
    try (Application application = start(east)) {
      assertThat(application.append("Order|1", 2)).isEqualTo(5);
      assertThat(application.append("Order|2", 3)).isEqualTo(3);
    }
    east.stop();
    west.restart();
  }

  private void goOnInWest() throws Exception {
    assertNoPlannedSwitch();
    assertRefused(run(west, "switch-datacenter", "--lost", "--yes"), "nodetool removenode");
    nodetool.removeNode(
        west, String.valueOf(inWest("SELECT host_id FROM system.peers_v2").get(0).getUuid(0)));
    assertNoPlannedSwitch();
    assertRefused(run(west, "switch-datacenter", "--lost", "--yes"), "ALTER KEYSPACE");
    inWest(REPLICATE + "'west': 1}");
    assertRefused(run(west, "switch-datacenter", "--yes"), "add --lost");
    assertDone(run(west, "switch-datacenter", "--lost", "--yes"));
    assertDone(run(west, "repair", "--restored", "--apply", "--yes"));
    assertThat(run(west, "verify").out()).contains("nothing found");
    try (Application application = start(west)) {
      assertThat(application.append("Order|1", 1)).isEqualTo(4);
      assertThat(application.append("Order|2", 1)).isEqualTo(1);
      application.assertWhole(List.of("Order|1", "Order|2"));
    }
  }

  private void assertNoPlannedSwitch() {
    Tool.Result result = run(west, "switch-datacenter", "--yes");
    assertThat(result.err()).contains("needs all replicas");
    assertThat(result.code()).isEqualTo(ExitCode.FAILED);
  }

  private void bringEastBack() throws Exception {
    east.restart();
    await().until(() -> !inWest("SELECT host_id FROM system.peers_v2").isEmpty());
    cluster.awaitAllUp(Patience.LIMIT);
    assertStartRefused(west, "gave up the data centre 'east'");

    east.replace();
    cluster.awaitAllUp(Patience.LIMIT);
    inWest("DELETE FROM shop.settings WHERE name = 'lost-datacenter-east' IF EXISTS");
    inWest(REPLICATE + "'west': 1, 'east': 1}");
    nodetool.repair(west, KEYSPACE);
    assertDone(run(east, "switch-datacenter", "--yes"));
    assertThat(run(east, "verify").out()).contains("nothing found");
    try (Application application = start(east)) {
      assertThat(get(application.store().readStream("Order|1")).events()).hasSize(4);
      assertThat(get(application.store().readStream("Order|2")).events()).hasSize(1);
      application.assertWhole(List.of("Order|1", "Order|2"));
    }
  }

  private static Application start(EmbeddedCassandra node) {
    return Application.start(
        ConfigFactory.parseString(
                "holdfast.cassandra.schema.replication.class = NetworkTopologyStrategy")
            .withFallback(RunbookTest.config(List.of(node))),
        KEYSPACE);
  }

  private static void assertStartRefused(EmbeddedCassandra node, String reason) {
    try (Application application = start(node)) {
      assertThatThrownBy(() -> get(new CassandraStorage(application.system()).readWriters(1)))
          .hasMessageContaining(reason);
    }
  }

  private List<Row> inWest(String cql) {
    try (CqlSession session = RunbookTest.connect(west)) {
      return session.execute(SimpleStatement.newInstance(cql)).all();
    }
  }

  private static Tool.Result run(EmbeddedCassandra node, String... arguments) {
    return new Tool(node.contactPoint(), KEYSPACE).run(arguments);
  }

  private static void assertDone(Tool.Result result) {
    assertThat(result.code()).as(result.err() + result.out()).isEqualTo(ExitCode.FINE);
  }

  private static void assertRefused(Tool.Result result, String reason) {
    assertThat(result.err()).contains(reason);
    assertThat(result.code()).isEqualTo(ExitCode.WRONG_USE);
  }
}

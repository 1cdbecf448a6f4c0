// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.StoreLockTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A switch from "west" to "east", while a node in "west" is ready and has written nothing. */
@Tag("slow")
@Tag("alone")
@Tag("replicas")
class SwitchRaceTest {
  private static final String KEYSPACE = "shop";
  private static final int RACES = 80;

  @Test
  void theNodeIsSeenOrElseLosesEveryRace(@TempDir Path folder) throws Exception {
    try (EmbeddedCassandraCluster cluster =
            EmbeddedCassandraCluster.builder()
                .datacenters("west", "east")
                .heap("512m")
                .disposable()
                .start();
        Application west = start(cluster.node(0))) {
      Tool tool = new Tool(cluster.node(1).contactPoint(), KEYSPACE);
      try (CqlSession session = RunbookTest.connect(cluster.node(0))) {
        awaitOneSchema(session);
        // In place of a repair: this read brings the settings to "east".
        assertThat(UnseenNodes.execute(session, "SELECT * FROM shop.settings")).isNotEmpty();
        UnseenNodes.awaitRecords(session, KEYSPACE);
        Tool.Result refused = tool.run("switch-datacenter", "--yes");
        assertThat(refused.err()).as(refused.toString()).contains("was still running");
        assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
        UnseenNodes.hide(session, KEYSPACE);
      }
      assertSwitchesToTheConfiguredDatacenter(cluster.node(0), folder);
      assertThat(tool.run("switch-datacenter", "--yes").out()).contains("already used in 'east'");

      try (Application east = start(cluster.node(1))) {
        List<CompletionStage<Boolean>> ofWest = new ArrayList<>();
        List<CompletionStage<Boolean>> ofEast = new ArrayList<>();
        for (int i = 0; i < RACES; i++) {
          ofWest.add(create(west, i, "west"));
          ofEast.add(create(east, i, "east"));
        }
        for (int i = 0; i < RACES; i++) {
          assertThat(get(ofWest.get(i))).as("acknowledged in west").isFalse();
          // A bid of "west" may have cost "east" its first try.
          assertThat(get(ofEast.get(i)) || get(create(east, i, "east"))).isTrue();
        }
      }
      try (Application again = start(cluster.node(1))) {
        for (int i = 0; i < RACES; i++) {
          assertThat(get(again.store().readStream("Race|" + i)).events())
              .extracting(StreamDomainEvent::type)
              .containsExactly("east");
        }
      }
      assertOnlyEastWithdrawsAMigration(cluster.node(0), tool);
    }
  }

  /** The file of the nodes in "east" has its contact point in "west". */
  private static void assertSwitchesToTheConfiguredDatacenter(EmbeddedCassandra west, Path folder)
      throws IOException {
    String settings =
        """
        holdfast.cassandra.keyspace = shop
        datastax-java-driver.basic.contact-points = ["%s:%s"]
        datastax-java-driver.basic.load-balancing-policy.local-datacenter = east
        """
            .formatted(west.contactPoint().getHostString(), west.contactPoint().getPort());
    String file = Files.writeString(folder.resolve("east.conf"), settings).toString();
    Tool.Result ambiguous =
        new Tool(west.contactPoint(), KEYSPACE).run("switch-datacenter", "--yes", "--config", file);
    assertThat(ambiguous.err()).contains("the contact points are in [west]", "--datacenter");
    assertThat(ambiguous.code()).isEqualTo(ExitCode.WRONG_USE);

    Tool.Result switched = Tool.exactly("switch-datacenter", "--yes", "--config", file);
    assertThat(switched.code()).as(switched.toString()).isEqualTo(ExitCode.FINE);
    assertThat(switched.out()).contains("is used in 'east'");
  }

  /** "west" may not have heard that the version was raised. */
  private static void assertOnlyEastWithdrawsAMigration(EmbeddedCassandra west, Tool inEast) {
    try (CqlSession session = RunbookTest.connect(west)) {
      UnseenNodes.execute(
          session,
          "UPDATE shop.store_lock SET schema_version = %s WHERE node_id = %s AND writer_id = %s"
              .formatted(Schema.VERSION + 1, StoreLockTable.STATE, StoreLockTable.STATE));
    }
    Tool.Result refused = new Tool(west.contactPoint(), KEYSPACE).run("unlock", "--yes");
    assertThat(refused.err()).contains("Nothing was changed", "data centre that the nodes use");
    assertThat(inEast.run("unlock", "--yes").out()).contains("is unlocked");
  }

  /** Completes with whether the append was acknowledged. */
  private static CompletionStage<Boolean> create(Application node, int race, String type) {
    return node.store()
        .appendBatch(
            AppendBatchInput.of("Race|" + race, List.of(NewEvent.of(type, "one")))
                .withExpectedVersion(ExpectedVersion.noStream()))
        .handle((appended, failure) -> failure == null);
  }

  /** Waits until the session's Cassandra node has heard that the other one has its schema. */
  static void awaitOneSchema(CqlSession session) {
    await().until(() -> schemaVersion(session, "local").equals(schemaVersion(session, "peers_v2")));
  }

  private static String schemaVersion(CqlSession session, String table) {
    return String.valueOf(
        session.execute("SELECT schema_version FROM system." + table).all().get(0).getUuid(0));
  }

  static Application start(EmbeddedCassandra cassandra) throws Exception {
    Application node =
        Application.start(
            ConfigFactory.parseString(
                    "holdfast.cassandra.schema.replication.class = NetworkTopologyStrategy")
                .withFallback(RunbookTest.config(List.of(cassandra))),
            KEYSPACE);
    get(node.store().ready());
    return node;
  }
}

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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A switch from "west" to "east", while a node in "west" is ready and has written nothing. */
@Tag("slow")
class SwitchRaceTest {
  private static final String KEYSPACE = "shop";
  private static final int RACES = 80;

  @Test
  void theNodeIsSeenOrElseLosesEveryRace() throws Exception {
    try (EmbeddedCassandraCluster cluster =
            EmbeddedCassandraCluster.builder().datacenters("west", "east").heap("512m").start();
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
      Tool.Result switched = tool.run("switch-datacenter", "--yes");
      assertThat(switched.code()).as(switched.toString()).isEqualTo(ExitCode.FINE);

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
    }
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

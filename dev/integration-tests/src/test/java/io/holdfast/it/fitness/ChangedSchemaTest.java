// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fitness;

import static io.holdfast.it.fitness.Nodes.STREAMS;
import static io.holdfast.it.fitness.Nodes.append;
import static io.holdfast.it.fitness.Nodes.appendToAll;
import static io.holdfast.it.fitness.Nodes.assertUnfit;
import static io.holdfast.it.fitness.Nodes.awaitProblem;
import static io.holdfast.it.fitness.Nodes.batch;
import static io.holdfast.it.fitness.Nodes.health;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.ResultSet;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Somebody changes the keyspace under a running node. */
@Tag("slow")
@Tag("store")
class ChangedSchemaTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final String keyspace = CASSANDRA.newKeyspaceName();

  private ResultSet execute(String cql) {
    return CASSANDRA.session().execute(cql.replace("shop", keyspace));
  }

  @Test
  void aDefaultTimeToLiveExpiresNothingAndIsReported() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      Node node = cluster.node(0);
      get(node.store().ready());
      execute("ALTER TABLE shop.events WITH default_time_to_live = 1000");
      execute(
          "ALTER TABLE shop.streams WITH default_time_to_live = 1000 AND gc_grace_seconds = 60");
      appendToAll(node, 1);
      get(node.store().deleteStream(STREAMS.get(0), ExpectedVersion.any()));

      assertThat(execute("SELECT ttl(header) FROM shop.events").all())
          .isNotEmpty()
          .allMatch(row -> row.isNull(0));
      assertThat(execute("SELECT ttl(deleted_to) FROM shop.streams").all())
          .isNotEmpty()
          .allMatch(row -> row.isNull(0));
      awaitProblem(
          node,
          "schema-unsafe",
          "events WITH default_time_to_live = 0",
          "gc_grace_seconds = 864000");
      append(node, STREAMS.get(1)).orThrow();
    }
  }

  @Test
  void aNodeWaitsWhileItsAcknowledgementsWouldNotHold() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      Node node = cluster.node(0);
      appendToAll(node, 1);
      execute("ALTER KEYSPACE shop WITH durable_writes = false");
      execute("ALTER TABLE shop.events WITH read_repair = 'NONE'");
      awaitProblem(node, "node-unfit", "durable_writes = true", "read_repair = 'BLOCKING'");
      assertUnfit(node, "durable_writes = true");
      assertThat(get(node.store().readStream(STREAMS.get(0))).events()).hasSize(1);

      execute("ALTER KEYSPACE shop WITH durable_writes = true");
      execute("ALTER TABLE shop.events WITH read_repair = 'BLOCKING'");
      await().until(() -> get(health(node).get()));
      appendToAll(node, 2);
    }
  }

  @Test
  void readRepairOnWhichNoAcknowledgementRestsIsOnlyReported() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      Node node = cluster.node(0);
      get(node.store().ready());
      execute("ALTER TABLE shop.stream_snapshots WITH read_repair = 'NONE'");
      execute("ALTER TABLE shop.parked_events WITH read_repair = 'NONE'");
      awaitProblem(
          node,
          "schema-unsafe",
          "stream_snapshots WITH read_repair = 'BLOCKING'",
          "parked_events WITH read_repair = 'BLOCKING'");
      appendToAll(node, 1);
      get(cluster.addNode().store().ready());
    }
  }

  @Test
  void aNodeWaitsOnlyWhileTheReplicasDifferFromTheRecordedOnes() {
    String replicate =
        "ALTER KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', '%s': %s}";
    String datacenter = CASSANDRA.localDatacenter();
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      Node node = cluster.node(0);
      appendToAll(node, 1);
      execute(replicate.formatted(datacenter, 1));
      // This warning shows that the node has seen both changes.
      execute("ALTER TABLE shop.snapshots WITH default_time_to_live = 1000");
      awaitProblem(node, "schema-unsafe", "default_time_to_live");
      appendToAll(node, 2);
      execute("ALTER TABLE shop.snapshots WITH default_time_to_live = 0");

      execute(replicate.formatted(datacenter, 3));
      awaitProblem(node, "node-unfit", "nodetool repair -full");
      assertUnfit(node, "nodetool repair -full");
      execute(replicate.formatted(datacenter, 1));
      await().until(() -> get(health(node).get()));
      appendToAll(node, 3);

      String record =
          "ALTER TABLE shop.settings WITH comment = 'replication: class=NetworkTopologyStrategy, %s=%s'";
      execute(record.formatted(datacenter, 3));
      await().until(() -> !get(health(node).get()));
      execute(record.formatted(datacenter, 1));
      await().until(() -> get(health(node).get()));
      appendToAll(node, 4);
    }
  }

  @Test
  void aCommentOnTheSettingsKeepsNoNodeFromStarting() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      appendToAll(cluster.node(0), 1);
      execute("ALTER TABLE shop.settings WITH comment = 'Ask the payments team'");
      Node next = cluster.addNode("holdfast.cassandra.schema.create = off");
      get(next.store().ready());
      appendToAll(next, 2);
      Nodes.assertNoAlarm(cluster.node(0));
    }
  }

  @Test
  void aNewNodeRefusesTheStreamsOfATruncatedTable() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      appendToAll(cluster.node(0), 1);
      execute("TRUNCATE shop.events");
      awaitProblem(cluster.node(0), "node-unfit", "events", "truncated");
      Node added = cluster.addNode();
      assertThat(STREAMS).allMatch(stream -> append(added, stream).failure().isPresent());
      assertUnfit(added, "events", "truncated");
    }
    try (TestCluster restarted = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      assertUnfit(restarted.node(0), "events", "truncated");
    }
  }

  @Test
  void anIdleNodeRecordsATruncationBeforeItStops() {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, gate.contactPoint())) {
      appendToAll(cluster.node(0), 1);
      AtomicInteger checks = countTruncationChecks(gate);
      await().until(() -> checks.get() > 0); // The node has looked since its last write.
      execute("TRUNCATE shop.events");
    }
    try (TestCluster restarted = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      assertUnfit(restarted.node(0), "events", "truncated");
    }
  }

  /** A Cassandra node that replaces another at its address has its host id, but not its records. */
  @Test
  void aMissingRecordOfAnEarlierTruncationIsNoAlarm() {
    try (TestCluster first = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      get(first.store(0).ready());
    }
    execute("TRUNCATE shop.events");
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, gate.contactPoint())) {
      Node node = cluster.node(0);
      appendToAll(node, 1);
      String idOfTable =
          "SELECT id FROM system_schema.tables WHERE keyspace_name = 'shop' AND table_name = 'events'";
      execute(
          "DELETE truncated_at[%s] FROM system.local WHERE key = 'local'"
              .formatted(execute(idOfTable).one().getUuid(0)));
      AtomicInteger checks = countTruncationChecks(gate);
      await().until(() -> append(node, STREAMS.get(0)).orThrow() != null && checks.get() > 3);
      Nodes.assertNoAlarm(node);
    }
  }

  @Test
  void aDroppedKeyspaceLeavesTheNodeReadyForTheOtherTenant() {
    String other = CASSANDRA.newKeyspaceName();
    String tenant = "tenant = ${holdfast} { cassandra.keyspace = %s }".formatted(other);
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, tenant)) {
      Node node = cluster.node(0);
      Node ofTenant =
          new Node(node.system(), EventStore.builder(node.system()).config("tenant").start());
      appendToAll(node, 1);
      appendToAll(ofTenant, 1);
      execute("DROP KEYSPACE shop");
      awaitProblem(node, "node-unfit", "was dropped");
      assertThat(get(health(node).problem())).isEmpty();
      appendToAll(ofTenant, 2);

      execute("DROP KEYSPACE " + other);
      await().until(() -> get(health(node).problem()).orElse("").contains("was dropped"));
    }
  }

  /** The node notices the truncations after any number of them, or only during the next test. */
  @Test
  void aSuiteMayEmptyTheStoreBetweenItsTests() {
    List<String> tables = List.of("events", "streams", "transactions", "snapshots");
    for (int run = 0; run < 2; run++) {
      try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
        Node node = cluster.node(0);
        get(node.store().ready());
        for (int test = 0; test < 6; test++) {
          for (String table : tables) {
            execute("TRUNCATE shop." + table);
            if (run == 0 && test == 1) {
              awaitProblem(node, "node-unfit", "truncated");
            }
          }
          String id = "Order|%s-%s".formatted(run, test);
          get(node.store().appendAll(AppendToStreams.of(batch(id), batch(id + "b"))));
          if (run == 0
              && test == 0) { // Otherwise it may take the next truncation for this round's.
            awaitProblem(node, "events-missing", "emptied");
          }
          assertThat(append(node, id).orThrow().currentVersion()).isEqualTo(2);
          assertThat(get(node.store().readStream(id)).events()).hasSize(2);
        }
        awaitProblem(node, "events-missing", "emptied");
        assertThat(append(node, "Order|%s-0".formatted(run)).orThrow().currentVersion()).isOne();
        assertThat(get(health(node).problem())).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"DROP TABLE shop.events", "ALTER TABLE shop.events DROP json"})
  void aNodeStopsWhenItsEventsAreRemoved(String mistake) {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      Node node = cluster.node(0);
      appendToAll(node, 1);
      execute(mistake);
      awaitProblem(node, "node-unfit", "events");
      assertUnfit(node, "events", "backup");
    }
  }

  /** No request of an append reads {@code events}, so only a separate check finds a truncation. */
  @Test
  void aWritingNodeLooksForATruncationMoreOftenThanAnIdleOne() {
    try (CqlGate toWriter = CqlGate.start(CASSANDRA.contactPoint());
        CqlGate toIdle = CqlGate.start(CASSANDRA.contactPoint());
        TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, toWriter.contactPoint())) {
      Node writer = cluster.node(0);
      appendToAll(writer, 1);
      try (TestCluster idle = TestCluster.start(CASSANDRA, keyspace, 1, toIdle.contactPoint())) {
        get(idle.store(0).ready());
        AtomicInteger ofWriter = countTruncationChecks(toWriter);
        AtomicInteger ofIdle = countTruncationChecks(toIdle);
        await()
            .until(() ->
                append(writer, STREAMS.get(0)).failure().isEmpty()
                    && ofWriter.get() > 5 * (ofIdle.get() + 1));
      }

      execute("TRUNCATE shop.events");
      long truncated = System.nanoTime();
      AtomicLong acknowledged = new AtomicLong(truncated);
      await()
          .until(() -> {
            var _ =
                writer
                    .store()
                    .appendBatch(batch(STREAMS.get(0)))
                    .thenRun(() -> acknowledged.set(System.nanoTime()));
            return health(writer).recentProblems().containsKey("node-unfit");
          });
      System.out.println(
          "The last acknowledgement came after "
              + Duration.ofNanos(acknowledged.get() - truncated));
      assertUnfit(writer, "truncated");
    }
  }

  private static AtomicInteger countTruncationChecks(CqlGate gate) {
    AtomicInteger checks = new AtomicInteger();
    gate.watch(request -> checks.addAndGet(request.cql().contains("truncated_at") ? 1 : 0));
    return checks;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fitness;

import static io.holdfast.it.fitness.Nodes.STREAMS;
import static io.holdfast.it.fitness.Nodes.append;
import static io.holdfast.it.fitness.Nodes.appendToAll;
import static io.holdfast.it.fitness.Nodes.assertNoAlarm;
import static io.holdfast.it.fitness.Nodes.awaitProblem;
import static io.holdfast.it.fitness.Nodes.batch;
import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.schema.StoreLockTable;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node reconnects, and looks for its last writes. */
@Tag("slow")
@Tag("store")
class LostWritesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String LOST = STREAMS.get(9);

  private final String keyspace = KEYSPACES.empty();

  private static TcpRelay relayTo(InetSocketAddress target) {
    return TcpRelay.start(target, TcpRelay.Connection::plain);
  }

  private TestCluster startBehind(TcpRelay relay) {
    return TestCluster.start(CASSANDRA, keyspace, 1, behind(relay));
  }

  private static String behind(TcpRelay relay) {
    return "datastax-java-driver.basic.contact-points = [\"127.0.0.1:%s\"]".formatted(relay.port());
  }

  private void execute(String cql) {
    CASSANDRA.session().execute(cql.replace("shop", keyspace));
  }

  private void loseEvents() {
    loseEvents(LOST);
  }

  private void loseEvents(String stream) {
    execute(
        "DELETE FROM shop.events WHERE persistence_id = '%s' AND partition_nr = 0"
            .formatted(stream));
  }

  @Test
  void aLossStopsAllNodesUntilTheStoreHasANewId() {
    try (TcpRelay relay = relayTo(CASSANDRA.contactPoint());
        TestCluster writing = startBehind(relay)) {
      appendToAll(writing.node(0), 1);
      try (TestCluster other = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
        get(other.store(0).ready());
        loseEvents();
        relay.cut();
        awaitProblem(writing.node(0), "node-unfit", "has lost writes", LOST);
        awaitProblem(other.node(0), "node-unfit", "has lost writes", LOST);
      }
    }
    try (TestCluster restarted = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      assertThat(failure(restarted.store(0).ready(), UnavailableException.class))
          .hasMessageContainingAll("has lost writes", "Returning to service");
    }
    execute("DELETE FROM shop.settings WHERE name = 'store-id' IF EXISTS");
    try (TestCluster returned = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      append(returned.node(0), STREAMS.get(0)).orThrow();
      assertNoAlarm(returned.node(0));
    }
  }

  @Test
  void theRecordHasEveryLossThatAnyNodeKnows() {
    String ofOther = "Order|100% a;b";
    try (TcpRelay relay = relayTo(CASSANDRA.contactPoint());
        TestCluster reconnecting = startBehind(relay);
        TestCluster other = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      appendToAll(reconnecting.node(0), 1);
      append(other.node(0), ofOther).orThrow();
      List.of(LOST, STREAMS.get(3), ofOther).forEach(this::loseEvents);
      relay.cut();
      for (TestCluster cluster : List.of(reconnecting, other)) {
        await()
            .until(CassandraStorage.of(cluster.node(0).system(), "holdfast").fitness()::isShutOut);
      }
    }
    try (TestCluster restarted = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      assertThat(failure(restarted.store(0).ready(), UnavailableException.class))
          .hasMessageContainingAll(LOST, STREAMS.get(3), ofOther)
          .hasMessageNotContaining(STREAMS.get(0));
    }
  }

  @Test
  void deletionsAreNoLoss() {
    try (TcpRelay relay = relayTo(CASSANDRA.contactPoint());
        TestCluster writing = startBehind(relay);
        TestCluster other = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      appendToAll(writing.node(0), 1);
      get(writing.store(0).deleteStream(STREAMS.get(1), ExpectedVersion.any()));
      get(writing.store(0).truncateStream(STREAMS.get(2), 2));
      get(other.store(0).deleteStream(STREAMS.get(3), ExpectedVersion.any()));
      get(other.store(0).truncateStream(STREAMS.get(4), 2));
      relay.cut();
      await().until(() -> append(writing.node(0), STREAMS.get(0)).failure().isEmpty());
      assertNoAlarm(writing.node(0));
    }
  }

  @Test
  void aLossIsRecordedEvenIfTheFirstAttemptFails() {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        TcpRelay relay = relayTo(gate.address());
        TestCluster cluster = startBehind(relay)) {
      appendToAll(cluster.node(0), 1);
      loseEvents();
      gate.timeOut(request -> request.cql().matches("UPDATE .*lost-writes.*"), CqlGate.Side.BEFORE);
      relay.cut();
      String settings = "SELECT name FROM %s.settings".formatted(keyspace);
      await()
          .untilAsserted(
              () ->
                  assertThat(CASSANDRA.session().execute(settings).all())
                      .anyMatch(row -> String.valueOf(row.getString(0)).startsWith("lost-writes")));
    }
  }

  @Test
  void anIdleJournalLooksForTheWritesOfAnotherMember() {
    try (TcpRelay relay = relayTo(CASSANDRA.contactPoint());
        JournalSystem writing = JournalSystem.start(CASSANDRA, keyspace, Nodes.CLUSTERED);
        JournalSystem idle =
            JournalSystem.start(CASSANDRA, keyspace, Nodes.CLUSTERED + behind(relay))) {
      for (JournalSystem journal : List.of(writing, idle)) {
        Cluster.get(journal.system()).join(Cluster.get(writing.system()).selfAddress());
      }
      writing.store(LOST, 1, "1");
      idle.replay("other");
      loseEvents();
      CassandraStorage storage = CassandraStorage.of(idle.system(), "holdfast");
      await()
          .until(
              () -> {
                storage.agreement().compareMembers();
                return storage.agreement().hasListedMembers();
              });
      relay.cut();
      await()
          .untilAsserted(
              () ->
                  assertThat(storage.fitness().refusal().orElse("fit"))
                      .contains("has lost writes", LOST));
    }
  }

  @Test
  void aNodeThatHasSleptThroughARepairStopsOnlyItself() {
    try (TcpRelay relay = relayTo(CASSANDRA.contactPoint());
        TestCluster sleeping = startBehind(relay)) {
      appendToAll(sleeping.node(0), 1);
      execute(
          "UPDATE shop.store_lock SET generation = uuid() WHERE node_id = %1$s AND writer_id = %1$s"
              .formatted(StoreLockTable.STATE));
      loseEvents();
      relay.cut();
      awaitProblem(sleeping.node(0), "node-unfit", "started again");
      await()
          .until(CassandraStorage.of(sleeping.node(0).system(), "holdfast").fitness()::isShutOut);
    }
    try (TestCluster restarted = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      append(restarted.node(0), STREAMS.get(0)).orThrow();
    }
  }

  @Test
  void anUnreadableStreamBlocksOnlyItself() throws IOException {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        TcpRelay relay = relayTo(gate.address());
        TestCluster cluster = startBehind(relay)) {
      Node node = cluster.node(0);
      appendToAll(node, 1);
      loseEvents();
      gate.holdRequests(CqlRequest.TAIL_READ.of(LOST));
      relay.cut();
      await().until(() -> gate.heldAnswers() > 0);
      append(node, STREAMS.get(0)).orThrow();
      assertNoAlarm(node);

      int held = gate.heldAnswers();
      var overAGap = node.store().tryAppend(batch(LOST));
      await().until(() -> gate.heldAnswers() > held);
      gate.releaseAnswers();
      assertThat(get(overAGap).failure()).isPresent();
      awaitProblem(node, "node-unfit", "has lost writes", LOST);
    }
  }
}

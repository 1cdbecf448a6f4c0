// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fitness;

import static io.holdfast.it.fitness.Nodes.STREAMS;
import static io.holdfast.it.fitness.Nodes.append;
import static io.holdfast.it.fitness.Nodes.appendToAll;
import static io.holdfast.it.fitness.Nodes.assertNoAlarm;
import static io.holdfast.it.fitness.Nodes.assertRefuses;
import static io.holdfast.it.fitness.Nodes.awaitProblem;
import static io.holdfast.it.fitness.Nodes.batch;
import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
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
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  private static void appendToOthers(Node node) {
    STREAMS.subList(0, 9).forEach(stream -> append(node, stream).orThrow());
  }

  @Test
  @Tag("essential")
  void aLostEventStopsOnlyItsStream() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      appendToAll(cluster.node(0), 1);
      appendToAll(cluster.node(0), 2);
      execute(
          "DELETE FROM shop.events WHERE persistence_id = '%s' AND partition_nr = 0 AND seq_nr = 2"
              .formatted(LOST));
      Node joined = cluster.addNode();
      get(joined.store().ready());
      for (Node node : List.of(cluster.node(0), joined)) {
        appendToOthers(node);
        assertRefuses(node, LOST);
      }
    }
    try (TestCluster restarted = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      appendToOthers(restarted.node(0));
      assertRefuses(restarted.node(0), LOST);
    }
  }

  @Test
  void oneLostTransactionStopsOnlyItsStreams() {
    try (TcpRelay relay = relayTo(CASSANDRA.contactPoint());
        TestCluster cluster = startBehind(relay)) {
      Node node = cluster.node(0);
      append(node, "Other|1").orThrow();
      get(
          node.store()
              .appendAll(
                  AppendToStreams.of(
                      STREAMS.stream().map(Nodes::batch).toArray(AppendBatchInput[]::new))));
      STREAMS.forEach(this::loseEvents);
      relay.cut();
      awaitRecord(STREAMS.size());
      assertRefuses(node, LOST);
      append(node, "Other|1").orThrow();
    }
  }

  @Test
  void theRemovedRowOfADeletedStreamStopsOnlyThatStream() {
    try (TcpRelay relay = relayTo(CASSANDRA.contactPoint());
        TestCluster cluster = startBehind(relay)) {
      Node node = cluster.node(0);
      appendToAll(node, 1);
      get(node.store().deleteStream(LOST, ExpectedVersion.any()));
      execute("DELETE FROM shop.streams WHERE persistence_id = '%s'".formatted(LOST));
      relay.cut();
      assertRefuses(node, LOST);
      appendToOthers(node);
    }
  }

  @Test
  void aStoreThatHasGoneBackStopsAllStreamsUntilItHasANewId() {
    try (TcpRelay relay = relayTo(CASSANDRA.contactPoint());
        TestCluster writing = startBehind(relay);
        TestCluster other = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      appendToAll(writing.node(0), 1);
      get(other.store(0).ready());
      goBack();
      relay.cut();
      awaitProblem(writing.node(0), "node-unfit", "has lost writes", LOST);
      await().until(() -> append(other.node(0), "Other|1").failure().isPresent());
      Nodes.assertUnfit(other.node(0), "has lost writes", LOST);

      HoldfastReadJournal queries =
          PersistenceQuery.get(other.node(0).system())
              .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER);
      assertThat(
              get(
                  queries
                      .currentEventsByPersistenceId(STREAMS.get(0), 0, Long.MAX_VALUE)
                      .runWith(Sink.seq(), other.node(0).system())))
          .hasSize(1);
    }
    try (TestCluster restarted = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      assertThat(failure(restarted.store(0).ready(), UnavailableException.class))
          .hasMessageContainingAll("has lost writes", "Returning to service");
    }
    execute("DELETE FROM shop.settings WHERE name = 'store-id' IF EXISTS");
    try (TestCluster returned = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      append(returned.node(0), "Other|2").orThrow();
      assertNoAlarm(returned.node(0));
    }
  }

  /** Removes the last event, and the log rows that were written with it and after it. */
  private void goBack() {
    loseEvents();
    Row last =
        CASSANDRA
            .session()
            .execute(
                "SELECT writer_id, bucket, max(position) FROM %s.commit_log".formatted(keyspace))
            .one();
    execute(
        "DELETE FROM shop.commit_log WHERE writer_id = %s AND bucket = %s AND position >= %s"
            .formatted(last.getUuid(0), last.getObject(1), last.getLong(2) - 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherTenantIsServed(boolean hasGoneBack) {
    String tenants =
        "\ntenant2 = ${holdfast} { cassandra.keyspace = %s }".formatted(KEYSPACES.empty());
    try (TcpRelay relay = relayTo(CASSANDRA.contactPoint());
        TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, behind(relay) + tenants)) {
      Node node = cluster.node(0);
      Node ofOther =
          new Node(node.system(), EventStore.builder(node.system()).config("tenant2").start());
      appendToAll(node, 1);
      appendToAll(ofOther, 1);
      if (hasGoneBack) {
        goBack();
      } else {
        loseEvents();
      }
      relay.cut();
      await().until(() -> Nodes.health(node).recentProblems().toString().contains(LOST));
      await().until(() -> append(ofOther, LOST).failure().isEmpty());
      assertThat(get(Nodes.health(node).problem())).isEmpty();
    }
  }

  @Test
  void theRecordHasEveryLossThatAnyNodeKnows() {
    String ofOther = "Order|100% a;b";
    List<String> lost = List.of(LOST, STREAMS.get(8), ofOther);
    try (TcpRelay relay = relayTo(CASSANDRA.contactPoint());
        TestCluster one = startBehind(relay);
        TestCluster other = startBehind(relay)) {
      appendToAll(one.node(0), 1);
      append(other.node(0), ofOther).orThrow();
      lost.forEach(this::loseEvents);
      relay.cut();
      awaitRecord(3);
    }
    try (TestCluster restarted = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      lost.forEach(stream -> assertRefuses(restarted.node(0), stream));
      append(restarted.node(0), STREAMS.get(0)).orThrow();
    }
  }

  private void awaitRecord(int lines) {
    String settings = "SELECT name, value FROM %s.settings".formatted(keyspace);
    await()
        .untilAsserted(() ->
            assertThat(CASSANDRA.session().execute(settings).all())
                .filteredOn(row -> String.valueOf(row.getString(0)).startsWith("damage-"))
                .anySatisfy(row -> assertThat(row.getString(1)).hasLineCount(lines)));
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
      gate.timeOut(
          request -> request.cql().matches("UPDATE .*\\.settings .* IF .*"), CqlGate.Side.BEFORE);
      relay.cut();
      awaitRecord(1);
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
          .until(() -> {
            storage.agreement().compareMembers();
            return storage.agreement().hasListedMembers();
          });
      relay.cut();
      await()
          .untilAsserted(() ->
              assertThat(new HoldfastHealthCheck(idle.system()).recentProblems())
                  .hasEntrySatisfying("events-missing", text -> assertThat(text).contains(LOST)));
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
      gate.holdRequests(CqlRequest.EPOCH_READ.of(LOST));
      relay.cut();
      await().until(() -> gate.heldAnswers() > 0);
      append(node, STREAMS.get(0)).orThrow();
      assertNoAlarm(node);

      int held = gate.heldAnswers();
      var overAGap = node.store().tryAppend(batch(LOST));
      await().until(() -> gate.heldAnswers() > held);
      gate.releaseAnswers();
      assertThat(get(overAGap).failure()).isPresent();
      assertRefuses(node, LOST);
    }
  }
}

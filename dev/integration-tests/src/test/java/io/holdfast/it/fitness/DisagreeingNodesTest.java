// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fitness;

import static io.holdfast.it.fitness.Nodes.STREAMS;
import static io.holdfast.it.fitness.Nodes.append;
import static io.holdfast.it.fitness.Nodes.appendToAll;
import static io.holdfast.it.fitness.Nodes.assertNoAlarm;
import static io.holdfast.it.fitness.Nodes.assertUnfit;
import static io.holdfast.it.fitness.Nodes.hosted;
import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.protocol.StreamActors;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.fitness.Check;
import io.holdfast.internal.fitness.Fitness;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A rollout brings a node with other settings. */
@Tag("slow")
@Tag("store")
class DisagreeingNodesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private final String keyspace = KEYSPACES.empty();

  @Test
  @Tag("essential")
  void aNodeOfAnotherKeyspaceSharesNoStreamEvenAsTheOldest() {
    String other = KEYSPACES.empty();
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      Node first = cluster.node(0);
      get(first.store().ready());
      Node wrong = cluster.addNode("holdfast.cassandra.keyspace = " + other);
      CompletionStage<StreamReply.ToGetInfo> early =
          StreamActors.start(wrong.system())
              .entityRef(STREAMS.get(0))
              .ask(
                  to -> new StreamCommand.GetInfo(ReadConsistency.LINEARIZABLE, to),
                  Patience.LIMIT);

      assertUnfit(wrong, "holdfast.cassandra.keyspace", keyspace, other);
      assertThat(get(early)).isInstanceOf(StreamReply.Unavailable.class);
      assertThat(failure(wrong.store().ready(), UnavailableException.class))
          .hasMessageContaining(other);
      appendToAll(first, 1);
      assertThat(hosted(wrong)).isEmpty();
      assertNoAlarm(first);

      cluster.leave(first);
      Node next = cluster.addNode();
      await()
          .ignoreExceptionsInstanceOf(UnavailableException.class)
          .until(() -> !get(next.store().getStreamVersions(STREAMS)).isEmpty());
      appendToAll(next, 2);
      assertThat(hosted(wrong)).isEmpty();
      assertUnfit(wrong, other);
      assertNoAlarm(next);
    }
  }

  /** The old node finds its row, and has deleted it when the new node's read arrives. */
  @Test
  void aCorrectNodeIsAdmittedWhileTheOldOneStops() throws IOException {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      Node old = cluster.node(0);
      get(old.store().ready());
      // As with a member of release 37a8bd50, only the row can show that both have one Cassandra.
      gate.refuse(request -> request.cql().contains("broadcast_address, gossip_generation"));
      gate.holdRequests(request -> request.cql().startsWith("SELECT node_id, address, writetime"));
      Node joining = cluster.addNode(gate.contactPoint());
      CompletionStage<?> ready = joining.store().ready();
      await().until(() -> gate.heldAnswers() >= 2); // The search for other clusters reads it, too.

      cluster.leave(old);
      gate.releaseAnswers();
      get(ready);
      appendToAll(joining, 1);
      assertNoAlarm(joining);
    }
  }

  @Test
  void aRefusedNodeGivesUpTheShardsOfTheApplicationAndServesTheOtherTenant() {
    String tenant = "tenant = ${holdfast} { cassandra.keyspace = %s }".formatted(KEYSPACES.empty());
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, tenant)) {
      Node healthy = cluster.node(0);
      get(withStoreOfTenant(healthy).store().ready());
      Node wrong =
          cluster.addNode("tenant.event-store.number-of-shards = 7, pekko.cluster.roles = [alone]");
      ShardedActors carts = new ShardedActors("Cart", "tenant").startOn(healthy).startOn(wrong);
      ShardedActors bills = new ShardedActors("Bill", "tenant").startOn(healthy);
      ShardedActors notes = new ShardedActors("Note", "holdfast", "alone").startOn(wrong);
      await().until(() -> carts.regions(healthy) == 2);
      carts.persistInAll(healthy, 1);

      assertUnfit(withStoreOfTenant(wrong), "number-of-shards is '7' here");
      bills.startOn(wrong).awaitEndOn(wrong);
      carts.awaitEndOn(wrong);
      carts.persistInAll(healthy, 2);
      bills.persistInAll(healthy, 1);

      notes.persistInAll(wrong, 1); // No other node could take these.
      appendToAll(wrong, 1);
      assertThat(hosted(wrong)).isNotEmpty();
      assertNoAlarm(healthy);
    }
  }

  @Test
  void aNodeThatHasGivenUpItsShardsLeavesTheSubscriptionsOfAllStoresToOthers() {
    String tenant = "tenant = ${holdfast} { cassandra.keyspace = %s }".formatted(KEYSPACES.empty());
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, tenant)) {
      Node healthy = cluster.node(0);
      get(withStoreOfTenant(healthy).store().ready());
      Node wrong = cluster.addNode("tenant.cassandra.keyspace = " + KEYSPACES.empty());
      ShardedActors carts = new ShardedActors("Cart", "holdfast").startOn(healthy).startOn(wrong);
      await().until(() -> carts.regions(healthy) == 2);
      Set<Node> handling = ConcurrentHashMap.newKeySet();
      for (Node node : List.of(healthy, wrong)) {
        DurableSubscription.named("carts")
            .instances(4)
            .start(
                node.store(),
                event -> {
                  handling.add(node);
                  return carts.persistOnce(
                      node,
                      event.event().streamId().replace("|", "-") + "-" + event.event().version());
                });
      }
      AtomicInteger versions = new AtomicInteger();
      await()
          .until(() -> {
            appendToAll(healthy, versions.incrementAndGet());
            return handling.contains(wrong);
          });

      assertThat(append(withStoreOfTenant(wrong), "Order|1").failure()).isPresent();
      carts.awaitEndOn(wrong);
      appendToAll(healthy, versions.incrementAndGet());
      await().until(() -> carts.withEvents() == Nodes.STREAMS.size() * versions.get());
    }
  }

  private static Node withStoreOfTenant(Node node) {
    return new Node(node.system(), EventStore.builder(node.system()).config("tenant").start());
  }

  @Test
  void aNodeThatPlacesStreamsDifferentlySharesNone() {
    try (TestCluster cluster =
        TestCluster.start(CASSANDRA, keyspace, 1, "pekko.cluster.roles = [a]")) {
      appendToAll(cluster.node(0), 1);
      Map.of("number-of-shards", "7", "entity-type", "other", "role", "a")
          .forEach((name, value) -> {
            Node wrong =
                cluster.addNode(
                    "holdfast.event-store.%s = %s\n%s"
                        .formatted(
                            name,
                            value,
                            "pekko.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout = 1500 ms"));
            assertUnfit(wrong, "%s is '%s' here".formatted(name, value));
          });
      appendToAll(cluster.node(0), 2);
    }
  }

  /** A node may start its subscriptions before it has joined the cluster, and is refused. */
  @Test
  void anUnfitNodeLeavesItsSubscriptionsToTheOthers() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 2, "")) {
      Map<String, Node> handled = new ConcurrentHashMap<>();
      for (Node node : List.of(cluster.node(0), cluster.node(1))) {
        get(
            DurableSubscription.named("all")
                .instances(4)
                .start(
                    node.store(),
                    event -> completedFuture(handled.put(event.event().streamId(), node)))
                .started());
      }
      Node unfit = cluster.node(1);
      Fitness fitness = CassandraStorage.of(unfit.system(), "holdfast").fitness();
      Map<Integer, String> streamOfInstance = new HashMap<>();
      for (int i = 0; streamOfInstance.size() < 4; i++) {
        streamOfInstance.put(InstanceSlices.instanceOf("Order|" + i, 4), "Order|" + i);
      }
      Callable<Boolean> handlesEvents =
          () -> {
            streamOfInstance.values().forEach(stream -> append(cluster.node(0), stream));
            return handled.containsValue(unfit);
          };
      await().until(handlesEvents);

      fitness.find(Check.OTHER_VALUES, Set.of(), Optional.of("it may differ"));
      await().until(() -> !handlesEvents.call());
      fitness.find(Check.OTHER_VALUES, Set.of(), Optional.empty());
      await().until(handlesEvents);

      fitness.shutOut(Check.OTHER_VALUES, "it differs");
      await().until(() -> !handlesEvents.call() && hosted(unfit).isEmpty());
    }
  }

  @Test
  void journalsOfDifferentStoresGoOnAndReportIt() {
    String other = KEYSPACES.empty();
    try (JournalSystem one = JournalSystem.start(CASSANDRA, keyspace, Nodes.CLUSTERED);
        JournalSystem two = JournalSystem.start(CASSANDRA, other, Nodes.CLUSTERED)) {
      for (JournalSystem journal : List.of(one, two)) {
        Cluster.get(journal.system()).join(Cluster.get(one.system()).selfAddress());
        journal.store("a", 1, "1");
      }
      for (JournalSystem journal : List.of(one, two)) {
        HoldfastHealthCheck check = new HoldfastHealthCheck(journal.system());
        await()
            .untilAsserted(() ->
                assertThat(check.recentProblems().get("stores-differ")).contains(keyspace, other));
        assertThat(get(check.problem())).isEmpty();
        journal.store("a", 2, "2");
      }
    }
  }

  @Test
  void aNodeJoinsAMemberThatCannotWriteItsRow() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      appendToAll(cluster.node(0), 1);
      Nodes.unlist(CASSANDRA.session(), keyspace);
      Node joining = cluster.addNode();
      appendToAll(joining, 2);
      assertNoAlarm(joining);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.it.fixtures.Stages.get;
import static io.holdfast.testkit.StreamAssert.assertStream;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Chained calls of typed streams on a node of a cluster. */
class ClusterExampleTest {
  sealed interface OrderEvent {}

  record OrderPlaced(String item, int quantity) implements OrderEvent {}

  record OrderShipped(String carrier) implements OrderEvent {}

  static class Orders {
    static CompletionStage<Void> placeAndShip(ActorSystem<?> system) { // a node of a cluster
      EventStore store = EventStore.of(system, OrderEvent.class);
      TypedStreams<OrderEvent> orders = store.streams("Order", OrderEvent.class);

      return orders
          .append("17", 0, new OrderPlaced("book", 2)) // 0: the stream must be new
          .thenCompose(
              placed -> orders.append("17", placed.currentVersion(), new OrderShipped("bike")))
          .thenCompose(shipped -> orders.read("17"))
          .thenAccept(order ->
              order
                  .events()
                  .forEach(event -> System.out.println(event.version() + " " + event.payload())));
    }
  }

  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  @Test
  void placesAndShipsAnOrder() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, "")) {
      get(Orders.placeAndShip(cluster.node(0).system()));
      assertStream(cluster.store(0), "Order|17")
          .hasVersion(2)
          .hasEventTypes("OrderPlaced", "OrderShipped");
    }
  }
}

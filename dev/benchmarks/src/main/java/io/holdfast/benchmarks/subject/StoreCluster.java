// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.serialization.EventSerializer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The nodes of one cluster, which all host streams. They are actor systems in this JVM and
 * communicate over TCP, as separate processes do.
 */
public final class StoreCluster implements AutoCloseable {
  private final List<WriterSystem> nodes = new ArrayList<>();
  private final List<EventStore> stores = new ArrayList<>();

  private StoreCluster() {}

  public static StoreCluster start(
      Contact cassandra, String keyspace, int nodes, EventSerializer events)
      throws InterruptedException {
    return start(cassandra, keyspace, nodes, events, "");
  }

  /**
   * Starts the nodes, and returns when all are members and can append.
   *
   * @param more settings of each node
   */
  public static StoreCluster start(
      Contact cassandra, String keyspace, int nodes, EventSerializer events, String more)
      throws InterruptedException {
    StoreCluster cluster = new StoreCluster();
    // Streams stay in memory between the rounds, as the entities do with which they are compared.
    String settings = WriterSystem.CLUSTER + "\nholdfast.event-store.passivate-after = 0\n" + more;
    for (int i = 0; i < nodes; i++) {
      cluster.nodes.add(HoldfastNode.start(cassandra, keyspace, settings));
      cluster.nodes.get(i).join(cluster.nodes.get(0));
    }
    cluster.nodes.forEach(
        node -> cluster.stores.add(EventStore.builder(node.system()).serializer(events).start()));
    cluster.stores.forEach(store -> Blocking.await(store.ready()));
    return cluster;
  }

  /** The event store of the node that sends the load. */
  public EventStore store() {
    return stores.get(0);
  }

  public EventStore store(int node) {
    return stores.get(node);
  }

  /** The node that sends the load. */
  WriterSystem node() {
    return nodes.get(0);
  }

  public ActorSystem<?> system() {
    return nodes.get(0).system();
  }

  public ActorSystem<?> system(int node) {
    return nodes.get(node).system();
  }

  Measurement.Recorder recorder(Duration window) {
    return nodes.get(0).recorder(window);
  }

  @Override
  public void close() {
    nodes.forEach(WriterSystem::close);
  }
}

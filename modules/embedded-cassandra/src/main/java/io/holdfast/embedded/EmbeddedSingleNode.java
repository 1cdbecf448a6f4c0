// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.SingleNode;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;

/**
 * Starts a {@link SingleNode} on its own embedded Cassandra, which keeps its data in a folder. For
 * development: that Cassandra has one replica and no authentication. Needs {@code holdfast-plugin}.
 *
 * <pre>{@code
 * try (SingleNode node = EmbeddedSingleNode.start("data", "shop", OrderEvent.class)) {
 *   await(node.store().streams("Order", OrderEvent.class).append("17", new OrderPlaced("book", 2)));
 * }
 * }</pre>
 *
 * <p>Cassandra shuts down after the node's event store, and {@link SingleNode#close} waits for
 * both. An acknowledged event is on disk, even if the JVM is killed.
 */
public final class EmbeddedSingleNode {
  private static final String STOPS_WITH_JVM =
      "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook";

  private EmbeddedSingleNode() {}

  /**
   * Like {@link SingleNode#start}, with a folder instead of contact points. Blocks and fails like
   * {@link #start(String, Function)}.
   */
  public static SingleNode start(String folder, String keyspace, Class<?>... eventTypes) {
    requireNonNull(keyspace, "keyspace");
    requireNonNull(eventTypes, "eventTypes");
    return start(folder, contactPoint -> SingleNode.start(contactPoint, keyspace, eventTypes));
  }

  /**
   * Starts Cassandra and then a node, and blocks until both are ready. After a failure, nothing is
   * left running.
   *
   * @param folder see {@link EmbeddedCassandra#startForDevelopment}
   * @param node gets Cassandra's address, and starts the node with {@link SingleNode#builder}
   * @throws IllegalArgumentException if the folder's name is blank, or is an address
   * @throws EmbeddedCassandraException if Cassandra cannot start: for example, another program uses
   *     the folder, or there is no {@linkplain EmbeddedCassandraBuilder#javaHome suitable Java}
   */
  public static SingleNode start(String folder, Function<String, SingleNode> node) {
    requireNonNull(node, "node");
    EmbeddedCassandra cassandra = EmbeddedCassandra.startForDevelopment(folder);
    try {
      InetSocketAddress address = cassandra.contactPoint();
      SingleNode started = node.apply(address.getHostString() + ":" + address.getPort());
      CompletableFuture<Void> ended = new CompletableFuture<>();
      Runnable end =
          () -> {
            ended.complete(null);
            cassandra.close();
          };
      started.system().classicSystem().registerOnTermination(end);
      // Pekko can be set to shut down without terminating the actor system.
      CoordinatedShutdown.get(started.system())
          .addTask(
              CoordinatedShutdown.PhaseActorSystemTerminate(),
              "release-embedded-cassandra",
              () -> {
                ended.complete(null);
                return CompletableFuture.completedFuture(Done.getInstance());
              });
      // At the JVM's end, all shutdown hooks run at once, and the node's orderly stop still writes.
      if (started.system().settings().config().getBoolean(STOPS_WITH_JVM)) {
        EmbeddedCassandra.keepAllUntil(ended);
      }
      return started;
    } catch (Throwable e) { // Kotlin and Scala throw undeclared exceptions.
      cassandra.close();
      throw e;
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import io.holdfast.embedded.EmbeddedCassandraException.Reason;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * A cluster of several nodes on consecutive loopback addresses.
 *
 * <p>Thread-safe. Its methods block like those of its nodes. Each node can be stopped, killed,
 * paused and restarted individually; {@link #awaitAllUp} then waits until all nodes see each other
 * again.
 */
public final class EmbeddedCassandraCluster implements AutoCloseable {

  private static final long POLL_MILLIS = 200;

  private final List<EmbeddedCassandra> nodes;

  EmbeddedCassandraCluster(List<EmbeddedCassandra> nodes) {
    this.nodes = List.copyOf(nodes);
  }

  /** Configures a cluster to start. */
  public static EmbeddedCassandraClusterBuilder builder() {
    return new EmbeddedCassandraClusterBuilder();
  }

  /** The nodes, in the order of their addresses. */
  public List<EmbeddedCassandra> nodes() {
    return nodes;
  }

  /** The node at this position, from 0. */
  public EmbeddedCassandra node(int index) {
    return nodes.get(index);
  }

  /** The addresses where the nodes listen for CQL, in order. */
  public List<InetSocketAddress> contactPoints() {
    return nodes.stream().map(EmbeddedCassandra::contactPoint).toList();
  }

  /** The name of the first node's data center, which a driver needs as its local one. */
  public String datacenter() {
    return nodes.get(0).datacenter();
  }

  /**
   * Blocks until every node reaches every other node, which means that a query that needs all
   * replicas succeeds on each of them.
   *
   * @throws EmbeddedCassandraException if this takes longer than the timeout
   */
  public void awaitAllUp(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (EmbeddedCassandra node : nodes) {
      while (!node.reachesAllNodes()) {
        if (System.nanoTime() > deadline) {
          throw new EmbeddedCassandraException(
              Reason.TIMEOUT,
              node
                  + " does not reach all nodes within "
                  + timeout
                  + ". Is one stopped or paused? See the log "
                  + node.logFile());
        }
        pause(node);
      }
    }
  }

  private static void pause(EmbeddedCassandra node) {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new EmbeddedCassandraException(
          Reason.INTERRUPTED, "Interrupted while waiting for the neighbours of " + node, e);
    }
  }

  /** Closes all nodes. */
  @Override
  public void close() {
    nodes.parallelStream().forEach(EmbeddedCassandra::close);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/** Adds a node to a running cluster. */
public final class JoiningNode {
  private JoiningNode() {}

  /**
   * Starts the node, and blocks until it has copied its data from the others and answers a query.
   *
   * @param node has the cluster's name and ports
   */
  public static EmbeddedCassandra bootstrap(
      EmbeddedCassandraCluster cluster, EmbeddedCassandraBuilder node, String address) {
    List<InetAddress> ring = new ArrayList<>();
    cluster.contactPoints().forEach(other -> ring.add(other.getAddress()));
    InetAddress own = NodeSettings.loopback(address);
    ring.add(own);
    return EmbeddedCassandra.start(
        node.setting("auto_bootstrap", "true")
            .jvmOption("-Dcassandra.consistent.rangemovement=true")
            .settings(own, new Ring(ring.size() - 1, ring), null));
  }
}

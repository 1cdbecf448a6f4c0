// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import static java.util.stream.Collectors.toSet;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Metadata;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.Consistency;
import io.holdfast.internal.cassandra.session.Replication;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** Selects the Cassandra nodes that take part in the requests of a store. */
final class QuorumNodes {
  private QuorumNodes() {}

  /**
   * The nodes that coordinate requests, and those whose answers can count towards a quorum. The
   * configured replication counts until the keyspace exists; without one, all data centres do.
   */
  static List<Node> of(CqlSession session, CassandraSettings settings) {
    Metadata metadata = session.getMetadata();
    Collection<Node> nodes = metadata.getNodes().values();
    if (settings.consistency() == Consistency.LOCAL_QUORUM) {
      Set<String> local =
          nodes.stream()
              .filter(node -> node.getDistance() == NodeDistance.LOCAL)
              .map(QuorumNodes::datacenter)
              .collect(toSet());
      return nodes.stream().filter(node -> local.contains(datacenter(node))).toList();
    }
    Replication replication =
        Replication.of(
            metadata
                .getKeyspace(CqlIdentifier.fromInternal(settings.keyspace()))
                .map(KeyspaceMetadata::getReplication)
                .orElse(settings.replication()));
    return nodes.stream()
        .filter(node -> coordinates(node) || replication.hasReplicasIn(datacenter(node)))
        .toList();
  }

  /** Whether the driver connects to the node. By default it ignores remote data centres. */
  static boolean coordinates(Node node) {
    return node.getDistance() != NodeDistance.IGNORED;
  }

  private static String datacenter(Node node) {
    return String.valueOf(node.getDatacenter());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.NodeState;
import io.holdfast.internal.cassandra.session.Replication;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;

/**
 * Waits until a change of the schema has reached all data centres that have replicas.
 *
 * <p>The driver's own check leaves out each node that it does not know to be up. It has no
 * connections to other data centres, so it leaves out their nodes. A replica there fails a request
 * for a table that it does not know yet.
 */
final class SchemaAgreement {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final String SELECT = "SELECT data_center, schema_version FROM system.";

  private final AllReplicas replicas;

  SchemaAgreement(AllReplicas replicas) {
    this.replicas = replicas;
  }

  /** Blocks. Throws a {@link StorageException} if the nodes do not agree in time. */
  void await() {
    Replication replication = replicas.replication();
    long began = System.nanoTime();
    for (var versions = read(replication); versions.size() > 1; versions = read(replication)) {
      if (System.nanoTime() - began > TIMEOUT.toNanos()) {
        throw new StorageException(
            "The Cassandra nodes do not agree on the schema after %s s: %s. Run the command again when `nodetool describecluster` shows one version"
                .formatted(TIMEOUT.toSeconds(), versions),
            Effect.UNKNOWN);
      }
      try {
        Thread.sleep(INTERVAL.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CancellationException("interrupted");
      }
    }
  }

  /**
   * The data centres that have each version. Each connected node is asked for its own version,
   * because the others may not have heard of the change that it has made.
   */
  private Map<UUID, Set<String>> read(Replication replication) {
    List<Row> nodes = new ArrayList<>(replicas.execute(SELECT + "peers_v2"));
    for (Node node : replicas.session().getMetadata().getNodes().values()) {
      if (node.getDistance() == NodeDistance.LOCAL && node.getState() == NodeState.UP) {
        nodes.addAll(replicas.execute(SimpleStatement.newInstance(SELECT + "local").setNode(node)));
      }
    }
    return nodes.stream()
        .filter(node -> !node.isNull(0) && !node.isNull(1))
        .filter(node -> replication.replicas(node.getString(0)) > 0)
        .collect(
            Collectors.groupingBy(
                node -> node.getUuid(1),
                Collectors.mapping(
                    node -> node.getString(0), Collectors.toCollection(TreeSet::new))));
  }
}

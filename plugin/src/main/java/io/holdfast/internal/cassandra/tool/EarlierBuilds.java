// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.tool;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.typesafe.config.Config;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.cassandra.log.WritersTable;
import io.holdfast.internal.cassandra.schema.NodesTable;
import io.holdfast.internal.cassandra.schema.NodesTable.NodeRow;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.session.Failures;
import io.holdfast.internal.cassandra.table.TableStatement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Looks for running nodes of builds that do not support the latest schema version. Methods block.
 *
 * <p>Builds before version 9 leave nothing in the keyspace until they write, so an empty search
 * proves nothing. It counts only with one of two complete lists on which every entry belongs to a
 * node that has recorded its version: the members of the nodes' cluster, or, while no recording
 * node is in a cluster, the Java clients of Cassandra. Nodes outside the cluster show in {@link
 * #idleOutsider}.
 */
public final class EarlierBuilds implements AutoCloseable {
  private final KeyspaceSession keyspace;
  private final CqlSession session;

  /**
   * Connects. No table or column may be missing.
   *
   * @param store the path of the store's sections in the configuration
   */
  public EarlierBuilds(Config config, String store) {
    this.keyspace = KeyspaceSession.open(config, store);
    this.session = keyspace.session();
  }

  /** The writers of earlier builds that have not ended. Some may have died. */
  public List<WriterRow> writers() {
    return scan(WritersTable.SCAN).stream()
        .filter(row -> WritersTable.schemaVersion(row) < Schema.VERSION)
        .flatMap(row -> WritersTable.listed(row).stream())
        .filter(writer -> writer.entry().end().isEmpty())
        .toList();
  }

  /** A sentence for each running process that is, or may be, a node of an earlier build. */
  public SortedSet<String> processes() {
    List<NodeRow> nodes = scan(NodesTable.SCAN).stream().map(NodesTable::node).toList();
    SortedSet<String> found = new TreeSet<>();
    Set<String> members = new HashSet<>();
    for (NodeRow node : nodes) {
      members.addAll(node.members());
      if (node.schemaVersion() < Schema.VERSION) {
        found.add(
            "node %s supports only version %s".formatted(node.address(), node.schemaVersion()));
      }
    }
    if (members.isEmpty()) {
      found.addAll(otherClients());
    }
    nodes.forEach(node -> members.remove(node.address()));
    members.forEach(
        member -> found.add("cluster member %s has recorded no version".formatted(member)));
    return found;
  }

  /** A sentence if a client without a record is, or may be, an idle node. May take 40 s. */
  public Optional<String> idleOutsider() {
    try {
      return !otherClients().isEmpty() && new FormerProbe(keyspace).isSent()
          ? Optional.of(
              "an idle node of an earlier build, outside the cluster, reads this keyspace")
          : Optional.empty();
    } catch (DriverException e) {
      return Optional.of("idle nodes outside the cluster cannot be looked for: " + e.getMessage());
    }
  }

  private List<String> otherClients() {
    Set<String> known = new HashSet<>(Set.of(NodesTable.clientIdOf(session)));
    scan(NodesTable.SCAN).forEach(row -> known.add(NodesTable.node(row).clientId()));
    return session.getMetadata().getNodes().values().stream()
        .flatMap(server -> otherClients(server, known).stream())
        .toList();
  }

  private List<String> otherClients(Node server, Set<String> known) {
    SimpleStatement query =
        SimpleStatement.newInstance("SELECT address, client_options FROM system_views.clients")
            .setExecutionProfileName(keyspace.settings().driverProfile())
            .setNode(server);
    List<String> others = new ArrayList<>();
    try {
      for (Row row : session.execute(query)) {
        Map<String, String> options =
            requireNonNull(
                row.getMap("client_options", String.class, String.class), "client_options");
        if (options.getOrDefault("DRIVER_NAME", "").contains("Java")
            && !known.contains(options.get(NodesTable.CLIENT_ID))) {
          others.add(
              "a Java program at %s is connected to Cassandra, and has recorded no version"
                  .formatted(
                      requireNonNull(row.getInetAddress("address"), "address").getHostAddress()));
        }
      }
    } catch (DriverException e) {
      others.add(
          "the clients of Cassandra at %s cannot be listed: %s"
              .formatted(server.getEndPoint(), e.getMessage()));
    }
    return others;
  }

  private List<Row> scan(TableStatement statement) {
    try {
      return session.execute(keyspace.statements().get(statement).bind()).all();
    } catch (DriverException e) {
      throw Failures.translate("look for nodes of earlier builds", e, Failures.Sent.PLAIN);
    }
  }

  /** Does not wait for the driver's threads. */
  @Override
  public void close() {
    session.closeAsync();
  }
}

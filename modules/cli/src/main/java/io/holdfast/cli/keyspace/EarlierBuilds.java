// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import com.typesafe.config.Config;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.cassandra.log.WritersTable;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.schema.NodesTable;
import io.holdfast.internal.cassandra.schema.NodesTable.NodeRow;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.SchemaVersion;
import io.holdfast.internal.cassandra.startup.NodeQuery;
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
 * Looks for running nodes of builds that do not support the latest schema version. {@code schema
 * migrate} does not raise the version while it finds one. Methods block.
 *
 * <p>A node that has written is among the {@link #writers}. The trace of an idle node depends on
 * the version that its build supports:
 *
 * <ul>
 *   <li>From 9 on, each node stores a <em>record</em> with its version and the members of its Pekko
 *       cluster.
 *   <li>An earlier node has no record, but the record of another node may name it as a member.
 *   <li>Outside such a cluster, a node of version 7 or 8 is an {@link #idleOutsider}, which {@link
 *       FormerProbe} detects.
 *   <li>Below 7, it leaves no trace. So any unknown Java client of Cassandra may be such a node.
 * </ul>
 *
 * <p>The keyspace's version says which builds can have opened it, and so which searches are needed.
 */
public final class EarlierBuilds implements AutoCloseable {
  private final KeyspaceSession keyspace;
  private final CqlSession session;
  private final SchemaVersion keyspaceVersion;

  /**
   * Connects. No table or column may be missing.
   *
   * @param store the path of the store's sections in the configuration
   */
  public EarlierBuilds(Config config, String store) {
    this.keyspace = KeyspaceSession.open(config, store);
    this.session = keyspace.session();
    this.keyspaceVersion = SchemaVersion.of(keyspace.stored());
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
    // Without a list of members, only its connection shows an idle node below version 7.
    if (members.isEmpty() && !keyspaceVersion.showsIdleNodes()) {
      found.addAll(otherClients());
    }
    Set<String> unrecordedMembers = new HashSet<>(members);
    nodes.forEach(node -> unrecordedMembers.remove(node.address()));
    unrecordedMembers.forEach(
        member -> found.add("cluster member %s has recorded no version".formatted(member)));
    return found;
  }

  /** A sentence if a client without a record is, or may be, an idle node. May take 40 s. */
  public Optional<String> idleOutsider() {
    if (keyspaceVersion.recordsNodes()) {
      return Optional.empty();
    }
    try {
      // Such a node sends a query every 20–25 s that later builds never send. Watching for it is
      // slow, and needless if all clients are known.
      return !otherClients().isEmpty() && new FormerProbe(keyspace).isSent()
          ? Optional.of(
              "an idle node of an earlier build, outside the cluster, reads this keyspace")
          : Optional.empty();
    } catch (UnauthorizedException e) {
      return Optional.of(
          ("idle nodes outside the cluster cannot be looked for: %s. This needs SELECT on"
                  + " system.prepared_statements, and ALTER on the keyspace")
              .formatted(e.getMessage()));
    } catch (DriverException e) {
      return Optional.of("idle nodes outside the cluster cannot be looked for: " + e.getMessage());
    }
  }

  /**
   * A sentence for each Java client of Cassandra that is neither this session nor a recorded node.
   */
  private List<String> otherClients() {
    Set<String> known = new HashSet<>(List.of(NodesTable.clientIdOf(session)));
    scan(NodesTable.SCAN).forEach(row -> known.add(NodesTable.node(row).clientId()));
    List<String> others = new ArrayList<>();
    try {
      for (NodeQuery.Cells row :
          keyspace.askEachServer("SELECT address, client_options FROM system_views.clients")) {
        Map<String, String> options =
            requireNonNull(row.maps().apply("client_options"), "client_options");
        if (options.getOrDefault("DRIVER_NAME", "").contains("Java")
            && !known.contains(options.get(NodesTable.CLIENT_ID))) {
          others.add(
              "a Java program at %s is connected to Cassandra, and has recorded no version"
                  .formatted(
                      requireNonNull(row.addresses().apply("address"), "address")
                          .getHostAddress()));
        }
      }
    } catch (DriverException e) {
      others.add("the clients of Cassandra cannot be listed: " + e.getMessage());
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.cassandra.schema.NodesTable;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.DriverCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A session with each Cassandra node that nodes of the store can be connected to: those of its data
 * centre, or with {@code consistency = quorum} those of all. The driver's usual policy connects
 * only to the tool's own data centre. Methods block, and throw the driver's exceptions.
 */
final class EveryServer implements AutoCloseable {
  private static final String POLICY = "basic.load-balancing-policy";

  private final CqlSession session;
  private final String profile;
  private final Optional<String> datacenter;

  private EveryServer(CqlSession session, String profile, Optional<String> datacenter) {
    this.session = session;
    this.profile = profile;
    this.datacenter = datacenter;
  }

  static EveryServer connect(KeyspaceSession keyspace) {
    CassandraSettings settings = keyspace.settings();
    Optional<String> datacenter = new DriverCheck(keyspace.session(), settings).run();
    String all = "datastax-java-driver." + POLICY;
    String ours = "datastax-java-driver.profiles.%s.%s".formatted(settings.driverProfile(), POLICY);
    // Without a local data centre, this policy takes all nodes for local ones.
    Config config =
        ConfigFactory.parseMap(Map.of(all + ".class", "BasicLoadBalancingPolicy"))
            .withFallback(
                keyspace.config().withoutPath(ours).withoutPath(all + ".local-datacenter"));
    return new EveryServer(
        KeyspaceSession.connect(config, settings), settings.driverProfile(), datacenter);
  }

  /** The rows that all these nodes have in a table of their own. */
  List<Row> read(String query) {
    SimpleStatement statement = SimpleStatement.newInstance(query).setExecutionProfileName(profile);
    List<Row> rows = new ArrayList<>();
    for (Node server : session.getMetadata().getNodes().values()) {
      if (datacenter.isEmpty() || datacenter.get().equals(server.getDatacenter())) {
        rows.addAll(session.execute(statement.setNode(server)).all());
      }
    }
    return rows;
  }

  String clientId() {
    return NodesTable.clientIdOf(session);
  }

  /** Waits, so that the next search does not find this session among the clients. */
  @Override
  public void close() {
    session.close();
  }
}

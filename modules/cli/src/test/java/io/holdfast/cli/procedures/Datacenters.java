// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.procedures;

import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.holdfast.cli.Nodetool;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.test.Patience;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The data centres "west" and "east", with one Cassandra node each. They check passwords and
 * permissions, and keep no hints: only a repair brings a missed row to the other side.
 */
final class Datacenters implements AutoCloseable {
  static final String ADMINISTRATOR = "administrator";
  static final String NODE = "shop_node";
  static final String OPERATOR = "shop_operator";
  static final String PASSWORD = "secret";

  static final String IN_BOTH =
      " WITH replication = {'class': 'NetworkTopologyStrategy', 'west': 1, 'east': 1}";
  private static final String LOGIN = " WITH LOGIN = true AND PASSWORD = '" + PASSWORD + "'";

  final Nodetool nodetool = new Nodetool();
  private final EmbeddedCassandraCluster cluster = start();

  /** The first node, because only the others can be replaced. */
  final EmbeddedCassandra east = cluster.node(0);

  final EmbeddedCassandra west = cluster.node(1);

  private EmbeddedCassandraCluster start() {
    var builder =
        EmbeddedCassandraCluster.builder()
            .datacenters("east", "west")
            .heap("512m")
            .setting("authenticator", "PasswordAuthenticator")
            .setting("authorizer", "CassandraAuthorizer")
            .setting("permissions_validity", "0ms")
            .setting("hinted_handoff_enabled", "false")
            // These only save time. A node that is stopped in an orderly way flushes its schema.
            .jvmOption("-Dcassandra.auth_bcrypt_gensalt_log2_rounds=4")
            .jvmOption("-Dcassandra.test.flush_local_schema_changes=false")
            .jvmOption("-XX:TieredStopAtLevel=1")
            .jvmOption("-XX:ReservedCodeCacheSize=240m");
    nodetool.jvmOptions().forEach(builder::jvmOption);
    return builder.start();
  }

  /** Cassandra's own superuser cannot log in while one of two data centres is down. */
  void createAdministrator() {
    awaitBothUp();
    try (CqlSession session =
        await()
            .ignoreExceptionsInstanceOf(DriverException.class)
            .until(() -> connect("cassandra", "cassandra"), opened -> true)) {
      execute(session, "ALTER KEYSPACE system_auth" + IN_BOTH);
      execute(session, "CREATE ROLE " + ADMINISTRATOR + LOGIN + " AND SUPERUSER = true");
    }
  }

  /** Creates a role without any rights, in the place of an earlier one. */
  void createRole(String name) {
    cql("DROP ROLE IF EXISTS " + name + "; CREATE ROLE " + name + LOGIN);
  }

  List<EmbeddedCassandra> running() {
    return cluster.nodes().stream().filter(EmbeddedCassandra::isRunning).toList();
  }

  /** The cluster's own wait needs a login without a password. */
  void awaitBothUp() {
    for (EmbeddedCassandra node : cluster.nodes()) {
      await()
          .until(() ->
              ((List<?>) nodetool.get(node, "LiveNodes")).size() == 2
                  && ((Map<?, ?>) nodetool.get(node, "TokenToEndpointMap")).size() == 2
                  && ((List<?>) nodetool.get(node, "JoiningNodes")).isEmpty());
    }
  }

  /** The schema versions of the running nodes. */
  Set<Object> schemaVersions() throws Exception {
    Set<Object> versions = new HashSet<>();
    for (EmbeddedCassandra node : running()) {
      versions.add(nodetool.get(node, "SchemaVersion"));
    }
    return versions;
  }

  void awaitOneSchema() {
    await().until(this::schemaVersions, versions -> versions.size() == 1);
  }

  /** Runs statements in "east" as {@code cqlsh} does, and returns the rows of the last one. */
  List<Row> cql(String script) {
    try (CqlSession session = connect(ADMINISTRATOR, PASSWORD)) {
      return execute(session, script);
    }
  }

  private List<Row> execute(CqlSession session, String script) {
    ConsistencyLevel level = ConsistencyLevel.ONE;
    List<Row> rows = List.of();
    for (String part : script.replaceAll("(?m) -- .*$", "").split(";", -1)) {
      String statement = part.strip();
      if (statement.startsWith("CONSISTENCY ")) {
        level = DefaultConsistencyLevel.valueOf(statement.substring("CONSISTENCY ".length()));
      } else if (!statement.isEmpty()) {
        rows =
            session
                .execute(SimpleStatement.newInstance(statement).setConsistencyLevel(level))
                .all();
        if (statement.matches("(ALTER|DROP) KEYSPACE .*")) {
          awaitOneSchema();
        }
      }
    }
    return rows;
  }

  CqlSession connect(String role, String password) {
    return connect(east, role, password);
  }

  CqlSession connect(EmbeddedCassandra node, String role, String password) {
    return CqlSession.builder()
        .addContactPoint(node.contactPoint())
        .withLocalDatacenter(node.datacenter())
        .withAuthCredentials(role, password)
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Patience.LIMIT)
                .withDuration(DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, Patience.LIMIT)
                .withDuration(DefaultDriverOption.CONTROL_CONNECTION_TIMEOUT, Patience.LIMIT)
                .withBoolean(DefaultDriverOption.METADATA_SCHEMA_ENABLED, false)
                .withInt(DefaultDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD, 0)
                .withInt(DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 0)
                .build())
        .build();
  }

  /** The configuration of Holdfast's nodes in a data centre, as HOCON. */
  static String config(EmbeddedCassandra site, String role) {
    return """
    datastax-java-driver {
      basic.contact-points = ["%s"]
      basic.load-balancing-policy.local-datacenter = %s
      advanced.auth-provider { class = PlainTextAuthProvider, username = %s, password = %s }
    }
    holdfast {
      cassandra { keyspace = shop, partition-size = 10 }
      cassandra.schema.create = %s
      cassandra.schema.replication { class = NetworkTopologyStrategy, replication_factor = 1 }
      journal.max-batch-size = 10
    }
    """
        .formatted(address(site), site.datacenter(), role, PASSWORD, role.equals(ADMINISTRATOR));
  }

  static String address(EmbeddedCassandra node) {
    return node.contactPoint().getAddress().getHostAddress() + ":" + node.contactPoint().getPort();
  }

  @Override
  public void close() {
    cluster.close();
  }
}

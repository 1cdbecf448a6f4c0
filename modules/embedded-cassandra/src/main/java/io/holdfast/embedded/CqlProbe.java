// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.auth.AuthenticationException;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.config.OptionsMap;
import com.datastax.oss.driver.api.core.config.TypedDriverOption;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;

/**
 * Checks whether a node answers CQL.
 *
 * <p>The driver is configured only here. The application's own driver settings (credentials,
 * encryption, profiles) do not apply to this node.
 */
final class CqlProbe {

  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  private final InetSocketAddress contactPoint;
  private final String datacenter;

  CqlProbe(InetSocketAddress contactPoint, String datacenter) {
    this.contactPoint = contactPoint;
    this.datacenter = datacenter;
  }

  /** Whether the node answers a query. Blocks for a few seconds if it does not. */
  boolean answers() {
    return listens() && runs(ConsistencyLevel.ONE, "SELECT release_version FROM system.local");
  }

  /**
   * Whether the node reaches every node of its cluster, which means that all replicas answer it.
   */
  boolean reachesAllNodes() {
    // This replicated table exists in every cluster. A scan of it needs all token ranges.
    return runs(ConsistencyLevel.ALL, "SELECT * FROM system_distributed.view_build_status");
  }

  /**
   * Whether the port is open. This check is cheap, while a driver session for each attempt is not.
   */
  private boolean listens() {
    try (Socket socket = new Socket()) {
      socket.connect(contactPoint, CONNECT_TIMEOUT_MILLIS);
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  /** Whether this node, as the coordinator, runs the query or demands credentials. */
  private boolean runs(ConsistencyLevel consistency, String query) {
    try (CqlSession session =
        CqlSession.builder()
            .withConfigLoader(DriverConfigLoader.fromMap(options()))
            .withLocalDatacenter(datacenter)
            .addContactPoint(contactPoint)
            .build()) {
      SimpleStatement statement =
          SimpleStatement.newInstance(query)
              .setConsistencyLevel(consistency)
              .setNode(thisNode(session));
      session.execute(statement).all();
      return true;
    } catch (AllNodesFailedException failed) {
      // A node that asks for credentials is up. Only the application has them.
      return failed.getAllErrors().values().stream()
          .flatMap(List::stream)
          .anyMatch(AuthenticationException.class::isInstance);
    } catch (DriverException | IllegalStateException notYet) {
      return false;
    }
  }

  private Node thisNode(CqlSession session) {
    return session.getMetadata().getNodes().values().stream()
        .filter(node -> node.getEndPoint().resolve().equals(contactPoint))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("Not listed: " + contactPoint));
  }

  private static OptionsMap options() {
    OptionsMap options = OptionsMap.driverDefaults();
    options.put(TypedDriverOption.REQUEST_TIMEOUT, REQUEST_TIMEOUT);
    options.put(TypedDriverOption.CONTROL_CONNECTION_TIMEOUT, REQUEST_TIMEOUT);
    options.put(TypedDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, REQUEST_TIMEOUT);
    options.put(TypedDriverOption.METADATA_SCHEMA_ENABLED, false);
    options.put(TypedDriverOption.NETTY_IO_SIZE, 1);
    options.put(TypedDriverOption.NETTY_ADMIN_SIZE, 1);
    options.put(TypedDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD, 0);
    options.put(TypedDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 0);
    return options;
  }
}

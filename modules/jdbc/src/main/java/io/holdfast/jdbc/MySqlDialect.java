// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;

/**
 * MySQL. The server must end the transaction of an unresponsive node, but has no timeout for idle
 * transactions. So this dialect sets the timeout for idle sessions, which has the same effect.
 */
final class MySqlDialect extends InnoDbDialect {
  private final long beganNanos = System.nanoTime();

  MySqlDialect(Connection connection, DatabaseFacts facts) {
    super(connection, facts, "wait_timeout");
  }

  /** MySQL waits for at least a second, so a statement's own timeout may come first. */
  @Override
  void waitForNoLock() throws SQLException {
    execute("SET innodb_lock_wait_timeout = 1, lock_wait_timeout = 1");
  }

  /** All waits for row locks on the server. If the count is unchanged, no statement has waited. */
  @Override
  long unpreventedLockWaits() throws SQLException {
    return status(connection(), "Innodb_row_lock_waits");
  }

  /**
   * Closes the connection, and kills its session from another one, because the server does not
   * notice a closed connection while it runs a statement. After a failover or a restart, another
   * session may have the same id, so nothing is killed then.
   */
  @Override
  void abort(Connection own, DataSource others) throws SQLException {
    free(own); // First, so that the pool has room for the other connection.
    try (Connection other = others.getConnection()) {
      if (!hasServerRestarted(other) && reachesSameServer(other)) {
        run(other, "KILL " + session().id());
      }
    }
  }

  private boolean hasServerRestarted(Connection other) throws SQLException {
    long uptimeSeconds = status(other, "Uptime");
    return uptimeSeconds < Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds();
  }

  private boolean reachesSameServer(Connection other) throws SQLException {
    return run(other, "SELECT " + SERVER).equals(List.of(session().server()));
  }
}

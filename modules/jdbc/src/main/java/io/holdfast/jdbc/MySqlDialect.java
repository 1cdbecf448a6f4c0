// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;

/** MySQL. It has no limit for idle transactions, but that for idle sessions does the same. */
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

  @Override
  long unpreventedLockWaits() throws SQLException {
    return status(connection(), "Innodb_row_lock_waits");
  }

  /**
   * The server does not notice a closed connection while it runs a statement. After a fail-over or
   * a restart, another session may have the same number.
   */
  @Override
  void abort(Connection own, DataSource others) throws SQLException {
    free(own);
    try (Connection other = others.getConnection()) {
      long uptime = status(other, "Uptime");
      if (uptime >= Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds()
          && run(other, "SELECT " + SERVER).equals(List.of(session().server()))) {
        run(other, "KILL " + session().id());
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/** MariaDB. Its driver ends the session of an aborted connection. */
final class MariaDbDialect extends InnoDbDialect {
  MariaDbDialect(Connection connection, DatabaseFacts facts) {
    super(connection, facts, "idle_transaction_timeout");
  }

  @Override
  void waitForNoLock() throws SQLException {
    execute("SET innodb_lock_wait_timeout = 0, lock_wait_timeout = 0");
  }
}

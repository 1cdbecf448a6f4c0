// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Transactions without a framework. */
final class PlainTransactions {
  private PlainTransactions() {}

  static void run(DataSource dataSource, TransactionRunner.Participant participant)
      throws Exception {
    try (Connection connection = dataSource.getConnection()) {
      boolean autoCommit = connection.getAutoCommit();
      if (autoCommit) {
        connection.setAutoCommit(false);
      } else {
        connection.commit(); // The pool's own statements may have begun a transaction.
      }
      try {
        participant.work(connection);
        participant.beforeCommit();
        connection.commit();
      } finally {
        try {
          connection.rollback();
          connection.setAutoCommit(autoCommit);
        } catch (SQLException ignored) {
          // The connection is broken, and the first failure says more than this one.
        } finally {
          participant.afterCompletion();
        }
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;

/** Statements in a transaction that a {@link JdbcReadModel} begins and ends. */
@FunctionalInterface
public interface JdbcWork {
  /**
   * Runs the statements.
   *
   * @throws Exception rolls the transaction back
   */
  void run(Connection connection) throws Exception;
}

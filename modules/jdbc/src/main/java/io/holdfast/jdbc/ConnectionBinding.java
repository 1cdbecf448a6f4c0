// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;
import javax.sql.DataSource;

/**
 * Lets a framework use the transactions of a {@link JdbcReadModel}. The framework is not notified
 * of their commits; to let it run the transactions itself, use a {@link TransactionRunner}.
 */
@FunctionalInterface
public interface ConnectionBinding {
  /**
   * Runs the application's work on this thread, while the framework treats the connection as the
   * data source's own.
   */
  void run(DataSource dataSource, Connection connection, JdbcWork work) throws Exception;
}

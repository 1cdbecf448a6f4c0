// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;
import javax.sql.DataSource;

/**
 * Lets a framework use the transactions of a {@link JdbcReadModel}.
 *
 * @deprecated The framework does not learn of commits and rollbacks. Use a {@link
 *     TransactionRunner}.
 */
@Deprecated
@FunctionalInterface
public interface ConnectionBinding {
  /**
   * Runs the application's work on this thread, while the framework treats the connection as the
   * data source's own.
   */
  void run(DataSource dataSource, Connection connection, JdbcWork work) throws Exception;
}

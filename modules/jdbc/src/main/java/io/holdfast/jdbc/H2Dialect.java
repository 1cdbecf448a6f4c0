// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/** H2. */
final class H2Dialect extends Dialect {
  private static final String UNFIT_COLUMNS =
      """
      SELECT 'ALTER TABLE ' || name || ' ALTER ' || LOWER(column_name) || ' SET DATA TYPE '
        || CASE WHEN LOWER(column_name) = text_column THEN 'TEXT' ELSE 'VARCHAR_CASESENSITIVE(255)' END
      FROM information_schema.columns JOIN (%s) ledger ON LOWER(table_name) = name
      WHERE table_schema = CURRENT_SCHEMA
        AND (LOWER(column_name) IN ('read_model', 'stream_key') AND UPPER(data_type) = 'VARCHAR_IGNORECASE'
          OR LOWER(column_name) = text_column AND character_maximum_length <= %s)"""
          .formatted(LedgerSchema.TABLES_AS_ROWS, LedgerSchema.MIN_TEXT_LENGTH);

  private volatile String session = "";
  private String formerTimeout = "";

  H2Dialect(Connection connection) {
    super(connection);
  }

  @Override
  void begin(String name, Limits limits) throws SQLException {
    session = run(connection, "SELECT SESSION_ID()").get(0);
    formerTimeout = run(connection, "SELECT LOCK_TIMEOUT()").get(0);
    run(connection, "SET LOCK_TIMEOUT ?", Limits.millis(limits.lock()));
  }

  @Override
  void end() throws SQLException {
    if (!formerTimeout.isEmpty()) {
      run(connection, "SET LOCK_TIMEOUT ?", formerTimeout);
    }
  }

  @Override
  List<String> repairs() throws SQLException {
    return run(connection, UNFIT_COLUMNS);
  }

  /** Its driver ignores {@link Connection#abort}. Closing the connection then rolls back. */
  @Override
  void abort(Connection own, DataSource others) throws SQLException {
    try (Connection other = others.getConnection()) {
      run(other, "SELECT CANCEL_SESSION(?)", session);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/** H2. Its lock timeout belongs to the session, so each transaction sets it and puts it back. */
final class H2Dialect extends Dialect {
  /**
   * Yields an {@code ALTER} for each key column that ignores case, and each too short text column.
   * The joined rows {@code ledger} have each table's {@code name} and {@code text_column}.
   */
  private static final String UNFIT_COLUMNS =
      """
      SELECT 'ALTER TABLE ' || name || ' ALTER ' || LOWER(column_name) || ' SET DATA TYPE '
        || CASE WHEN LOWER(column_name) = text_column THEN 'TEXT' ELSE 'VARCHAR_CASESENSITIVE(255)' END
      FROM information_schema.columns JOIN (%s) ledger ON LOWER(table_name) = name
      WHERE table_schema = ?
        AND (LOWER(column_name) IN ('read_model', 'stream_key') AND UPPER(data_type) = 'VARCHAR_IGNORECASE'
          OR LOWER(column_name) = text_column AND character_maximum_length <= %s)\
      """
          .formatted(LedgerSchema.TABLES_AS_ROWS, LedgerSchema.MIN_TEXT_LENGTH);

  private static final String SCHEMA =
      "SELECT table_schema FROM information_schema.tables WHERE table_schema = CURRENT_SCHEMA AND LOWER(table_name) = 'holdfast_offsets'";

  private static final String SET_TIMEOUT = "SET LOCK_TIMEOUT ?";

  /** Lets another connection cancel this one's statement. */
  private volatile String sessionId = "";

  /** The session's lock timeout before the transaction; empty until it is read. */
  private volatile String formerTimeout = "";

  /** Guarded by this object, so that no limit is set after an abort has reset it. */
  @GuardedBy("this")
  private boolean isAborted;

  H2Dialect(Connection connection, DatabaseFacts facts) {
    super(connection, facts, /* joinsStatements= */ false);
  }

  @Override
  void begin(String name, WaitLimits limits) throws SQLException {
    sessionId = run(connection(), "SELECT SESSION_ID()").get(0);
    formerTimeout = run(connection(), "SELECT LOCK_TIMEOUT()").get(0);
    limitLockWaits(WaitLimits.millis(limits.lock()));
    findSchema(SCHEMA, /* quote= */ "\"");
  }

  @Override
  void waitForNoLock() throws SQLException {
    limitLockWaits(/* millis= */ 1);
  }

  private void limitLockWaits(int millis) throws SQLException {
    try (PreparedStatement statement = connection().prepareStatement(SET_TIMEOUT)) {
      statement.setInt(1, millis);
      synchronized (this) {
        if (!isAborted) {
          statement.execute();
        }
      }
    }
  }

  @Override
  void end() throws SQLException {
    resetTimeout(connection());
  }

  private void resetTimeout(Connection own) throws SQLException {
    if (!formerTimeout.isEmpty()) {
      run(own, SET_TIMEOUT, formerTimeout);
    }
  }

  @Override
  List<String> repairs() throws SQLException {
    return column(UNFIT_COLUMNS, facts.schema().orElse(""));
  }

  /**
   * H2's driver ignores {@link Connection#abort}, so another connection cancels the statement.
   * Closing {@code own} then rolls back. Its pool lends it again, so its timeout must be reset.
   */
  @Override
  void abort(Connection own, DataSource others) throws SQLException {
    synchronized (this) {
      isAborted = true;
    }
    try (Connection other = others.getConnection()) {
      run(other, "SELECT CANCEL_SESSION(?)", sessionId);
    } finally {
      resetTimeout(own);
    }
  }
}

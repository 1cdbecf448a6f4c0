// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** MariaDB. The server itself ends the transaction of a silent node. */
final class MariaDbDialect extends Dialect {
  private static final String BEGIN =
      """
      SET @holdfast_rows = @@innodb_lock_wait_timeout, @holdfast_tables = @@lock_wait_timeout,
        @holdfast_idle = @@idle_transaction_timeout,
        innodb_lock_wait_timeout = ?, lock_wait_timeout = ?, idle_transaction_timeout = ?""";

  private static final String END =
      """
      SET innodb_lock_wait_timeout = @holdfast_rows, lock_wait_timeout = @holdfast_tables,
        idle_transaction_timeout = @holdfast_idle""";

  private static final String UNFIT_TABLES =
      """
      SELECT CONCAT('ALTER TABLE ', name, ' ENGINE = InnoDB, CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_bin',
        IF(text_column = '', '', CONCAT(', MODIFY ', text_column, ' LONGTEXT NOT NULL')))
      FROM (%1$s) ledger
      WHERE name IN (SELECT table_name FROM information_schema.tables
          WHERE table_schema = DATABASE() AND engine <> 'InnoDB')
        OR name IN (SELECT table_name FROM information_schema.columns WHERE table_schema = DATABASE()
          AND (column_name IN ('read_model', 'stream_key') AND collation_name RLIKE '_ci$'
            OR column_name IN ('feed_offset', 'versions', 'encoded_stream_id')
              AND character_maximum_length <= %2$s))
      UNION ALL
      SELECT CONCAT('ALTER TABLE ', name, ' ADD PRIMARY KEY (', key_columns, ')') FROM (%1$s) ledger
      WHERE name NOT IN (SELECT table_name FROM information_schema.statistics
        WHERE table_schema = DATABASE() AND non_unique = 0)"""
          .formatted(LedgerSchema.TABLES_AS_ROWS, LedgerSchema.MIN_TEXT_LENGTH);

  /** Earlier releases gave the tables their keys and InnoDB, but no collation and no long types. */
  private static final String FOREIGN_TABLES =
      """
      SELECT name FROM (%s) ledger
      WHERE name NOT IN (SELECT table_name FROM information_schema.tables
          WHERE table_schema = DATABASE() AND engine = 'InnoDB')
        OR name NOT IN (SELECT table_name FROM information_schema.statistics
          WHERE table_schema = DATABASE() AND non_unique = 0)"""
          .formatted(LedgerSchema.TABLES_AS_ROWS);

  private boolean hasBegun;

  MariaDbDialect(Connection connection) {
    super(connection);
  }

  /**
   * At its default level, a query misses rows that were committed after the transaction's first
   * query, and no error shows that. Gap locks would also make instances wait for each other.
   */
  @Override
  boolean needsReadCommitted() throws SQLException {
    return connection().getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ;
  }

  @Override
  void begin(String name, Limits limits) throws SQLException {
    int lock = Limits.seconds(limits.lock());
    run(connection(), BEGIN, lock, lock, Limits.seconds(limits.silence()));
    hasBegun = true;
  }

  @Override
  void end() throws SQLException {
    if (hasBegun) {
      run(connection(), END);
    }
  }

  @Override
  void waitForNoLock() throws SQLException {
    run(connection(), "SET innodb_lock_wait_timeout = 0, lock_wait_timeout = 0");
  }

  @Override
  Optional<String> signOfLife() {
    return Optional.of("DO 0");
  }

  @Override
  List<String> upgrades() throws SQLException {
    return run(connection(), FOREIGN_TABLES).isEmpty() ? repairs() : List.of();
  }

  @Override
  List<String> repairs() throws SQLException {
    return run(connection(), UNFIT_TABLES);
  }
}

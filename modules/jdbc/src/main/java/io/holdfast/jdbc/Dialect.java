// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;

/**
 * The steps of one transaction that standard JDBC lacks. This class itself serves unknown
 * databases, which keep their own limits and whose tables are not checked.
 */
class Dialect {
  final Pipeline pipeline;

  Dialect(Connection connection) {
    this(new Pipeline(connection, false));
  }

  Dialect(Pipeline pipeline) {
    this.pipeline = pipeline;
  }

  /**
   * @param wholeTables identifies the tables that this node has last found outside a restore
   */
  static Dialect of(Connection connection, AtomicReference<String> wholeTables)
      throws SQLException {
    DatabaseMetaData database = connection.getMetaData();
    return switch (database.getDatabaseProductName()) {
      case "PostgreSQL" -> new PostgresDialect(connection, wholeTables);
      case "H2" -> new H2Dialect(connection);
      default ->
          // MySQL's driver gives its own name to each server.
          database.getDatabaseProductVersion().contains("MariaDB")
              ? new MariaDbDialect(connection)
              : new Dialect(connection);
    };
  }

  final Connection connection() throws SQLException {
    return pipeline.connection();
  }

  /** Whether a transaction must lower its isolation level to see what its locks have waited for. */
  boolean needsReadCommitted() throws SQLException {
    return false;
  }

  /** Bounds the waits. It is the first statement of a transaction of the named read model. */
  void begin(String name, Limits limits) throws SQLException {}

  /** Undoes the settings of {@link #begin} that outlast the transaction. */
  void end() throws SQLException {}

  /** Lets the remaining statements fail soon if they wait for another instance in a cycle. */
  void noticeDeadlocksEarly() throws SQLException {}

  /** Lets the remaining statements fail if they would wait for a lock. */
  void waitForNoLock() throws SQLException {}

  /** A statement without an effect; empty if no transaction is ended for its silence. */
  Optional<String> signOfLife() {
    return Optional.empty();
  }

  /** The {@link #repairs}, if an earlier release has created the tables with these faults. */
  List<String> upgrades() throws SQLException {
    return List.of();
  }

  /** The statements that the ledger's tables need before they can work. */
  List<String> repairs() throws SQLException {
    return List.of();
  }

  /** Whether a restore may still be filling the tables of the ledger or of the application. */
  boolean isBeingRestored() throws SQLException {
    return false;
  }

  /** Whether a tool for restores is connected to the database. */
  boolean hasRestoreSession() throws SQLException {
    return false;
  }

  /**
   * Describes the sessions that have long held offsets of a read model, and ends those of silent
   * nodes.
   */
  List<String> confrontHolders(String name, Limits limits) throws SQLException {
    return List.of();
  }

  /** Ends the transaction from another thread, also if a framework runs a statement in it. */
  void abort(Connection own, DataSource others) throws SQLException {
    own.abort(Runnable::run);
  }

  /** The first column of a statement's rows; empty if it is no query. */
  static List<String> run(Connection connection, String sql, Object... values) throws SQLException {
    List<String> found = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      if (statement.execute()) {
        try (ResultSet rows = statement.getResultSet()) {
          while (rows.next()) {
            found.add(rows.getString(1));
          }
        }
      }
    }
    return found;
  }
}

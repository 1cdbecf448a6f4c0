// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.jdbc.RestoreRule.Tables;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * The steps of one transaction that standard JDBC lacks. This class itself serves unknown
 * databases, which keep their own limits and whose tables are not checked.
 *
 * <p>Each {@link Transaction} gets a new dialect from {@link #of}, calls {@link #begin} first, and
 * {@link #end} after its commit or rollback. The methods that subclasses override have three tasks:
 *
 * <ul>
 *   <li>They bound the waits for locks, and end the transaction of an <em>unresponsive</em> node:
 *       one that has frozen or lost its network while it holds locks.
 *   <li>They check the definitions of Holdfast's tables: {@link #repairs} and {@link #upgrades}.
 *   <li>They detect the restore of a backup, for the {@link RestoreRule}. The <em>stamp</em> is a
 *       set of numbers from the catalog that change when the tables are created anew. The <em>first
 *       table</em> is the one that a dump of MariaDB or MySQL replaces before all others.
 * </ul>
 */
class Dialect {
  /** Sends the transaction's statements in order. It may hold one back, to share a round trip. */
  final Pipeline pipeline;

  /** The knowledge that outlasts this transaction, such as the schema of Holdfast's tables. */
  final DatabaseFacts facts;

  /**
   * @param joinsStatements whether the driver takes several statements in one string
   */
  Dialect(Connection connection, DatabaseFacts facts, boolean joinsStatements) {
    this.pipeline = new Pipeline(connection, joinsStatements, facts::qualify);
    this.facts = facts;
  }

  static Dialect of(Connection connection, DatabaseFacts facts) throws SQLException {
    DatabaseMetaData database = connection.getMetaData();
    String product = database.getDatabaseProductName();
    if (product.equals("PostgreSQL")) {
      return new PostgresDialect(connection, facts);
    } else if (product.equals("H2")) {
      return new H2Dialect(connection, facts);
    }
    // MySQL's driver gives its own name to each server that speaks its protocol.
    String version = database.getDatabaseProductVersion();
    if (version.contains("MariaDB")) {
      return new MariaDbDialect(connection, facts);
    }
    return product.equals("MySQL") && !version.contains("TiDB") && !version.contains("Vitess")
        ? new MySqlDialect(connection, facts)
        : new Dialect(connection, facts, /* joinsStatements= */ false);
  }

  /** The connection, after the pipeline has sent all statements that it has held back. */
  final Connection connection() throws SQLException {
    return pipeline.connection();
  }

  /** The isolation level of the session, if JDBC must lower it to "read committed" for a while. */
  Optional<Integer> levelToReplace(WaitLimits limits) throws SQLException {
    return limits.readsCommitted()
        ? Optional.of(connection().getTransactionIsolation())
            .filter(level -> level != Connection.TRANSACTION_READ_COMMITTED)
        : Optional.empty();
  }

  /**
   * Looks for the schema of Holdfast's tables, unless the {@link #facts} have it already.
   *
   * @param query returns the schema's name, if it finds the tables
   * @param quote the character with which this database quotes names
   */
  final void findSchema(String query, String quote) throws SQLException {
    if (facts.schema().isEmpty()) {
      column(query).forEach(name -> facts.foundTablesIn(name, quote));
    }
  }

  // Waits for locks, and unresponsive nodes

  /** Bounds the waits. It is the first statement of a transaction of the named read model. */
  void begin(String name, WaitLimits limits) throws SQLException {}

  /** Undoes the settings of {@link #begin} that outlast the transaction. */
  void end() throws SQLException {}

  /** Lets the remaining statements fail soon if they wait for another instance in a cycle. */
  void noticeDeadlocksEarly() throws SQLException {}

  /** Lets the remaining statements fail if they would wait for a lock. */
  void waitForNoLock() throws SQLException {}

  /**
   * The server's count of waits for locks, for a database in which {@link #waitForNoLock} cannot
   * prevent them all. If a statement times out while the count stays the same, it is slow itself.
   */
  long unpreventedLockWaits() throws SQLException {
    return 0;
  }

  /**
   * A statement without an effect, which is sent while a handler pauses, so that the database does
   * not take the node for unresponsive. Empty if the database ends no transaction for being idle.
   */
  Optional<String> signOfLife() {
    return Optional.empty();
  }

  /**
   * Describes the sessions that have long held offsets of a read model, and ends those of
   * unresponsive nodes.
   */
  List<String> confrontHolders(String name, WaitLimits limits) throws SQLException {
    return List.of();
  }

  /** Ends the open transactions of a read model on another node, if the database allows that. */
  void endTransactionsOf(String name, String node) throws SQLException {}

  /**
   * Ends the transaction from another thread, also if a framework runs a statement in it.
   *
   * @param own the transaction's connection
   * @param others lends a second connection, from which a subclass stops the running statement
   */
  void abort(Connection own, DataSource others) throws SQLException {
    own.abort(Runnable::run);
  }

  /** Aborts a connection, so that its pool has room for the next one. */
  static void free(Connection own) {
    try (own) {
      own.abort(Runnable::run);
    } catch (SQLException ignored) {
      // A pool reports that the connection is broken.
    }
  }

  // The definitions of the tables

  /** The statements that would mend faults of Holdfast's tables, such as a missing key. */
  List<String> repairs() throws SQLException {
    return List.of();
  }

  /** The {@link #repairs} that Holdfast runs itself, because an earlier release made the faults. */
  List<String> upgrades() throws SQLException {
    return List.of();
  }

  // Restores

  /** Reads the identity of Holdfast's tables, with their present stamp, from the catalog. */
  Tables tables() throws SQLException {
    return Tables.UNSTAMPED;
  }

  /** Whether the server has started after the tables were created. That ends every restore. */
  boolean areOlderThanServer(Tables tables) throws SQLException {
    return false;
  }

  /** Whether {@link LedgerSchema#FIRST_TABLE} would help, and is not there. */
  boolean lacksFirstTable() throws SQLException {
    return false;
  }

  /** Keeps a restore from dropping the first table until the transaction has ended. */
  void holdFirstTable() throws SQLException {}

  /** The part of the {@link RestoreRule}'s stamp that the first table stores; may be empty. */
  Map<String, Long> stampInFirstTable() throws SQLException {
    return Map.of();
  }

  void storeInFirstTable(Map<String, Long> stamp) throws SQLException {}

  /** Whether a tool for restores is connected to the database. */
  boolean hasRestoreSession() throws SQLException {
    return false;
  }

  // Statements for subclasses and for the ledger

  /** Runs a statement in this transaction. */
  final void execute(String sql) throws SQLException {
    pipeline.update(sql, List.of());
  }

  /** Runs a query in this transaction, and returns the first column of its rows. */
  final List<String> column(String query, Object... values) throws SQLException {
    List<String> found = new ArrayList<>();
    pipeline.query(query, List.of(values), row -> found.add(row.getString(1)));
    return found;
  }

  /** Like {@link #column}, but on any connection, past the pipeline. Empty if it is no query. */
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

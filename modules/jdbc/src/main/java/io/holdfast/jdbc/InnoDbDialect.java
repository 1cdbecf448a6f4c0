// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.util.Objects.requireNonNull;

import io.holdfast.jdbc.RestoreRule.Tables;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One transaction of a read model, as far as MariaDB and MySQL agree: it bounds the waits, checks
 * the definitions of the ledger's tables, and detects the restore of a dump.
 *
 * <p>The server itself ends the transaction of an unresponsive node. Neither database has timeouts
 * for one transaction, so those of the session are changed and put back.
 *
 * <p>The {@link RestoreRule} notices a restore by the <em>stamp</em>: a map with each table's
 * creation time under the key {@code #name}, and with the server. The read model stores a copy of
 * the stamp in ordinary rows. A restore brings the old copy into new tables, so the two differ.
 *
 * <p>A dump replaces the tables in the order of their names, so it may reach the application's
 * tables before those of the ledger. The <em>first table</em>, {@code 0_holdfast}, sorts before
 * them, and so shows that a restore has begun. With the application's table {@code accounts}:
 *
 * <ol>
 *   <li>The restore drops {@code 0_holdfast}. That waits for the transactions in flight, which have
 *       called {@link #holdFirstTable}.
 *   <li>It replaces {@code accounts}, while {@code holdfast_offsets} still has the newer offsets.
 *       No event may be applied now.
 *   <li>The next transaction finds a new creation time of {@code 0_holdfast}, and the rule lets it
 *       fail until the restore has ended.
 * </ol>
 */
abstract class InnoDbDialect extends Dialect {
  /** Identifies a server. The id alone would not: the nodes of a Galera cluster may share it. */
  static final String SERVER = "CRC32(CONCAT(@@global.server_id, '/', @@hostname))";

  /** Lacks the name of its last variable, which is {@link #idleVariable}. */
  private static final String SESSION =
      "SELECT CONNECTION_ID(), "
          + SERVER
          + ", DATABASE(), @@innodb_lock_wait_timeout, @@lock_wait_timeout, @@";

  private static final String SCHEMA =
      "SELECT table_schema FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = 'holdfast_offsets'";

  private static final String CREATION_TIMES =
      """
      SELECT table_name, UNIX_TIMESTAMP(create_time) FROM information_schema.tables WHERE table_schema = ?
        AND table_name IN ('%s', 'holdfast_offsets', 'holdfast_streams', 'holdfast_batches', 'holdfast_parked')\
      """
          .formatted(LedgerSchema.FIRST_TABLE);

  /**
   * Selects an {@code ALTER TABLE} for each table of the ledger that has another engine than
   * InnoDB, a key column that ignores case, or a text column that is too short. Selects another for
   * each table without a unique key. All three parameters are the schema.
   */
  private static final String REPAIR_STATEMENTS =
      """
      SELECT CONCAT('ALTER TABLE ', name, ' ENGINE = InnoDB, CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_bin',
        IF(text_column = '', '', CONCAT(', MODIFY ', text_column, ' LONGTEXT NOT NULL')))
      FROM (%1$s) ledger
      WHERE name IN (SELECT table_name FROM information_schema.tables
          WHERE table_schema = ? AND engine <> 'InnoDB')
        OR name IN (SELECT table_name FROM information_schema.columns WHERE table_schema = ?
          AND (column_name IN ('read_model', 'stream_key') AND collation_name RLIKE '_ci$'
            OR column_name IN ('feed_offset', 'versions', 'encoded_stream_id')
              AND character_maximum_length <= %2$s))
      UNION ALL
      SELECT CONCAT('ALTER TABLE ', name, ' ADD PRIMARY KEY (', key_columns, ')') FROM (%1$s) ledger
      WHERE name NOT IN (SELECT table_name FROM information_schema.statistics
        WHERE table_schema = ? AND non_unique = 0)\
      """
          .formatted(LedgerSchema.TABLES_AS_ROWS, LedgerSchema.MIN_TEXT_LENGTH);

  /** Tables that no release has created, and no upgrade alters: they lack InnoDB or a key. */
  private static final String FOREIGN_TABLES =
      """
      SELECT name FROM (%s) ledger
      WHERE name NOT IN (SELECT table_name FROM information_schema.tables
          WHERE table_schema = ? AND engine = 'InnoDB')
        OR name NOT IN (SELECT table_name FROM information_schema.statistics
          WHERE table_schema = ? AND non_unique = 0)\
      """
          .formatted(LedgerSchema.TABLES_AS_ROWS);

  /**
   * The session before the transaction.
   *
   * @param limits the SQL statement with which {@link InnoDbDialect#end} puts its timeouts back
   */
  record Session(long id, String server, String schema, String limits) {}

  /**
   * The setting for how long the server waits for an unresponsive node, one that sends no
   * statement.
   */
  private final String idleVariable;

  private volatile @Nullable Session session;

  InnoDbDialect(Connection connection, DatabaseFacts facts, String idleVariable) {
    super(connection, facts, /* joinsStatements= */ false);
    this.idleVariable = idleVariable;
  }

  final Session session() {
    return requireNonNull(session);
  }

  private String schema() {
    return facts.schema().orElse(session().schema);
  }

  /**
   * Returns the session's isolation level if the transaction must use "read committed" instead. At
   * the default level, "repeatable read", a query misses rows that were committed after the
   * transaction's first query, and no error shows that. Gap locks would also make instances wait
   * for each other.
   */
  @Override
  final Optional<Integer> levelToReplace(WaitLimits limits) throws SQLException {
    int level = connection().getTransactionIsolation();
    facts.isSerializable = level == Connection.TRANSACTION_SERIALIZABLE;
    boolean needsReadCommitted =
        level == Connection.TRANSACTION_REPEATABLE_READ || limits.readsCommitted();
    return needsReadCommitted && level != Connection.TRANSACTION_READ_COMMITTED
        ? Optional.of(level)
        : Optional.empty();
  }

  @Override
  final void begin(String name, WaitLimits limits) throws SQLException {
    pipeline.query(SESSION + idleVariable, List.of(), this::rememberSession);
    int lock = WaitLimits.seconds(limits.lock());
    execute(setTimeoutsSql(lock, lock, WaitLimits.seconds(limits.idle())));
    findSchema(SCHEMA, /* quote= */ "`"); // Records it in the facts, unless they have it.
  }

  private void rememberSession(ResultSet row) throws SQLException {
    long id = row.getLong(1);
    String server = row.getString(2);
    String schema = String.valueOf(row.getString(3));
    long rowLock = row.getLong(4);
    long tableLock = row.getLong(5);
    long idle = row.getLong(6);
    session = new Session(id, server, schema, setTimeoutsSql(rowLock, tableLock, idle));
  }

  private String setTimeoutsSql(long rowLock, long tableLock, long idle) {
    return "SET innodb_lock_wait_timeout = %s, lock_wait_timeout = %s, %s = %s"
        .formatted(rowLock, tableLock, idleVariable, idle);
  }

  @Override
  final void end() throws SQLException {
    if (session != null) {
      execute(session().limits);
    }
  }

  @Override
  final Optional<String> signOfLife() {
    return Optional.of("DO 0");
  }

  /** The {@link #repairs}, but only if an earlier release has created the faulty tables. */
  @Override
  final List<String> upgrades() throws SQLException {
    boolean areCreatedByHoldfast = column(FOREIGN_TABLES, schema(), schema()).isEmpty();
    return areCreatedByHoldfast ? repairs() : List.of();
  }

  @Override
  final List<String> repairs() throws SQLException {
    return column(REPAIR_STATEMENTS, schema(), schema(), schema());
  }

  @Override
  final Tables tables() throws SQLException {
    Map<String, Long> stamp = new HashMap<>();
    pipeline.query(
        CREATION_TIMES,
        List.of(schema()),
        row -> stamp.put(HoldfastStreamsKeys.ofTable(row.getString(1)), row.getLong(2)));
    stamp.values().removeIf(time -> time == 0); // JDBC reads a creation time of NULL as 0.
    stamp.put(HoldfastStreamsKeys.SERVER, Long.valueOf(session().server));
    return new Tables(/* token= */ "", stamp); // Only PostgreSQL has a token.
  }

  @Override
  final boolean lacksFirstTable() throws SQLException {
    return !tables().stamp().containsKey(HoldfastStreamsKeys.FIRST_TABLE);
  }

  /** A warning if these are tables of MariaDB or MySQL, and lack the first one. */
  static Optional<String> missingGuard(Tables tables) {
    return tables.stamp().containsKey(HoldfastStreamsKeys.SERVER)
            && !tables.stamp().containsKey(HoldfastStreamsKeys.FIRST_TABLE)
        ? Optional.of(
            "the table %s is missing or may not be read, so events can be lost or applied twice while a dump is loaded. It needs the same grants as holdfast_offsets. To add it, run: %s"
                .formatted(LedgerSchema.FIRST_TABLE, LedgerSchema.CREATE_FIRST_TABLE))
        : Optional.empty();
  }

  @Override
  final void holdFirstTable() throws SQLException {
    Tables lastAccepted = facts.restores.trust().tables();
    if (lastAccepted.stamp().containsKey(HoldfastStreamsKeys.FIRST_TABLE)) {
      // Even a query without rows holds the table's metadata lock until the transaction ends.
      execute("SELECT 1 FROM " + LedgerSchema.FIRST_TABLE + " WHERE 1 = 0");
    }
  }

  /**
   * The first table stores a copy of its own part of the stamp. The main copy is in {@code
   * holdfast_streams}, which is empty for a moment when a dump reaches it.
   */
  @Override
  final Map<String, Long> stampInFirstTable() throws SQLException {
    Map<String, Long> stamp = new HashMap<>();
    if (!lacksFirstTable()) {
      pipeline.query(
          "SELECT server_hash, created_at FROM " + LedgerSchema.FIRST_TABLE,
          List.of(),
          row ->
              stamp.putAll(
                  Map.of(
                      HoldfastStreamsKeys.SERVER,
                      row.getLong(1),
                      HoldfastStreamsKeys.FIRST_TABLE,
                      row.getLong(2))));
    }
    return stamp;
  }

  @Override
  final void storeInFirstTable(Map<String, Long> stamp) throws SQLException {
    Long created = stamp.get(HoldfastStreamsKeys.FIRST_TABLE);
    if (created != null) {
      Long server = requireNonNull(stamp.get(HoldfastStreamsKeys.SERVER));
      pipeline.update(
          "INSERT INTO %s VALUES (1, ?, ?) ON DUPLICATE KEY UPDATE server_hash = ?, created_at = ?"
              .formatted(LedgerSchema.FIRST_TABLE),
          List.of(server, created, server, created));
    }
  }

  /**
   * MariaDB takes the creation times from files. So copying the files, or changing their owner,
   * changes the stamp without a restore. This check accepts such tables once the server has started
   * on them.
   */
  @Override
  final boolean areOlderThanServer(Tables tables) throws SQLException {
    long now = Long.parseLong(column("SELECT UNIX_TIMESTAMP()").get(0));
    long started = now - status(connection(), "Uptime");
    return tables.stamp().entrySet().stream()
        .allMatch(
            part -> part.getKey().equals(HoldfastStreamsKeys.SERVER) || part.getValue() <= started);
  }

  static long status(Connection connection, String variable) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SHOW GLOBAL STATUS LIKE '" + variable + "'")) {
      return row.next() ? row.getLong(2) : 0;
    }
  }
}

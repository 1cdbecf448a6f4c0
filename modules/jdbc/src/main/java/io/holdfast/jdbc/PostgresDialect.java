// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.util.Objects.requireNonNull;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;

/**
 * PostgreSQL. All settings end with the transaction.
 *
 * <p>Its own timeout for idle transactions misses a node that freezes in the middle of a batch of
 * statements. So the node that waits for an offset ends a silent holder.
 *
 * <p>A restore creates new tables. A node uses them only after it has found them whole: they have
 * their keys, and no {@code pg_restore} is connected, whose jobs may fill other tables after them.
 * So a transaction needs to check only that the tables are still the same.
 */
final class PostgresDialect extends Dialect {
  private static final String IDENTITY = "%s || '/' || extract(epoch FROM %s)";

  /**
   * A shared advisory lock marks the transactions of a read model, and no other one is ended. It
   * also shows a first transaction, whose offset nobody else can see yet.
   */
  private static final String BEGIN =
      """
      SELECT %s, set_config('lock_timeout', ?, true),
        pg_try_advisory_xact_lock_shared(to_regclass('holdfast_offsets')::oid::int, ?)"""
          .formatted(IDENTITY.formatted("pg_backend_pid()", "now()"));

  /** {@code pg_restore} drops all keys first, and adds them when it has filled all tables. */
  private static final String MISSING_KEYS =
      """
      SELECT 'ALTER TABLE ' || name || ' ADD PRIMARY KEY (' || key_columns || ')' FROM (%s) tables
      WHERE NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass(name) AND indisunique)"""
          .formatted(LedgerSchema.TABLES_AS_ROWS);

  /** Identifies the tables. Another server may have given its tables the same number. */
  static final String TABLES =
      "concat(to_regclass('holdfast_offsets')::oid, '/', extract(epoch FROM pg_postmaster_start_time()))";

  private static final String RESTORE_SESSIONS =
      "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'pg_restore'";

  private static final String WHOLE_TABLES =
      "SELECT %1$s WHERE NOT EXISTS (%2$s) AND (%1$s = ? OR NOT EXISTS (%3$s))"
          .formatted(TABLES, MISSING_KEYS, RESTORE_SESSIONS);

  private static final String SHORT_TEXTS =
      """
      SELECT 'ALTER TABLE ' || name || ' ALTER ' || attname || ' TYPE TEXT' FROM (%s) tables
      JOIN pg_attribute ON attrelid = to_regclass(name) AND attname = text_column
      WHERE atttypmod BETWEEN 0 AND %s"""
          .formatted(LedgerSchema.TABLES_AS_ROWS, LedgerSchema.MIN_TEXT_LENGTH);

  private static final String HOLDERS =
      """
      WITH marked AS (SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2
        AND classid = to_regclass('holdfast_offsets') AND objid = ?::oid)
      SELECT concat('session ', pid, ' of ', usename, '@', host(client_addr), ' (', state, ')',
        CASE WHEN pid IN (TABLE marked) AND usename = session_user AND wait_event_type = 'Client'
          AND clock_timestamp() - greatest(state_change, query_start) > ? * interval '1 ms'
        THEN CASE WHEN pg_terminate_backend(pid) THEN ', now ended because its node is silent' END END)
      FROM pg_stat_activity
      WHERE datname = current_database() AND backend_xid IS NOT NULL
        AND (pid IN (TABLE marked) OR backend_xid IN (SELECT xmax FROM holdfast_offsets WHERE read_model = ?))
        AND (xact_start IS NULL OR clock_timestamp() - xact_start > ? * interval '1 ms')""";

  /** PostgreSQL itself looks for each deadlock only after a second. */
  private static final int DEADLOCK_MILLIS = 200;

  private final AtomicReference<String> wholeTables;
  private volatile String identity = "";

  PostgresDialect(Connection connection, AtomicReference<String> wholeTables) {
    super(new Pipeline(connection, true));
    this.wholeTables = wholeTables;
  }

  /** The value of {@link #TABLES} when they were last found whole. */
  String wholeTables() {
    return requireNonNull(wholeTables.get());
  }

  @Override
  void begin(String name, Limits limits) throws SQLException {
    pipeline.queryLater(
        BEGIN,
        List.of(Limits.millis(limits.lock()) + "ms", name.hashCode()),
        row -> identity = row.getString(1));
  }

  @Override
  void noticeDeadlocksEarly() throws SQLException {
    limitLockWaits(DEADLOCK_MILLIS);
  }

  @Override
  void waitForNoLock() throws SQLException {
    limitLockWaits(1);
  }

  private void limitLockWaits(int millis) throws SQLException {
    pipeline.updateLater("SET LOCAL lock_timeout = " + millis, List.of(), rows -> {});
  }

  @Override
  Optional<String> signOfLife() {
    return Optional.of("SELECT 1");
  }

  @Override
  List<String> repairs() throws SQLException {
    List<String> repairs = new ArrayList<>(run(connection(), MISSING_KEYS));
    repairs.addAll(run(connection(), SHORT_TEXTS));
    return repairs;
  }

  @Override
  boolean isBeingRestored() throws SQLException {
    List<String> whole = run(connection(), WHOLE_TABLES, wholeTables());
    whole.forEach(wholeTables::set);
    return whole.isEmpty();
  }

  @Override
  boolean hasRestoreSession() throws SQLException {
    return !run(connection(), RESTORE_SESSIONS).isEmpty();
  }

  @Override
  List<String> confrontHolders(String name, Limits limits) throws SQLException {
    return run(
        connection(),
        HOLDERS,
        name.hashCode(),
        Limits.millis(limits.silence()),
        name,
        Limits.millis(limits.lock()));
  }

  /** The server does not notice a closed connection while it runs a statement. */
  @Override
  void abort(Connection own, DataSource others) throws SQLException {
    try (own) {
      super.abort(own, others);
    } catch (SQLException ignored) {
      // A pool reports that the connection is broken, and has room for the next one.
    }
    try (Connection other = others.getConnection()) {
      run(
          other,
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE %s = ?"
              .formatted(IDENTITY.formatted("pid", "xact_start")),
          identity);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.jdbc.RestoreRule.Tables;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;

/**
 * One transaction of a read model on PostgreSQL: it bounds the waits for locks, replaces offsets,
 * and checks Holdfast's tables. All settings end with the transaction. The {@code pipeline} sends
 * the statements of its {@code …Later} methods together with the next one, and {@code facts}
 * outlast the transaction.
 *
 * <p>PostgreSQL's own timeout for idle transactions misses a node that freezes in the middle of a
 * batch of statements. So a node that takes an instance over ends the transactions of the nodes
 * whose streams have failed over, with {@link #endTransactionsOf}. Without a failover, it ends an
 * idle holder of its offset. With the default {@link WaitLimits}:
 *
 * <ol>
 *   <li>Node A locks an offset, and freezes. Node B takes its work over.
 *   <li>B waits 5 s for the lock, fails, and calls {@link #confrontHolders}. It repeats this.
 *   <li>When the server has waited 30 s for A, that call ends A's session, which frees the lock.
 * </ol>
 *
 * <p>The {@link RestoreRule} notices by a <em>stamp</em> that a restore has created the tables
 * anew. Here it is the OID of {@code holdfast_offsets}, which is the same on a standby. The
 * <em>token</em> adds the server's start time. A node remembers the token of the tables that it has
 * checked, and {@link #replaceOffset} can require that it is still the same.
 *
 * <p>At the level "serializable", each read locks a page or a table, and conflicts with the writes
 * of other read models there. The check of {@code ON CONFLICT} takes no such lock. So at that level
 * it replaces the reads of the tables that each batch writes.
 */
final class PostgresDialect extends Dialect {
  /** Identifies a transaction by its server process and start time, since a process runs many. */
  private static final String PID_AND_START = "%s || '/' || extract(epoch FROM %s)";

  /**
   * Takes a shared advisory lock, by which {@link #HOLDERS} knows the transactions of this read
   * model. The lock also shows a first transaction, whose offset nobody else can see yet. A second
   * one names the read model together with the node, for {@link #END_TRANSACTIONS}.
   */
  private static final String BEGIN =
      """
      SELECT %s, set_config('lock_timeout', ?, true),
        pg_try_advisory_xact_lock_shared(to_regclass('holdfast_offsets')::oid::int, ?),
        current_setting('default_transaction_isolation') = 'serializable',
        pg_try_advisory_xact_lock_shared(to_regclass('holdfast_offsets')::oid::int, ?)\
      """
          .formatted(PID_AND_START.formatted("pg_backend_pid()", "now()"));

  // Columns of the answer to BEGIN.
  private static final int IDENTITY_COLUMN = 1;
  private static final int IS_SERIALIZABLE_COLUMN = 4;

  /**
   * Selects a statement that adds the key, for each table without one. {@code pg_restore} drops all
   * keys first, and adds them when it has filled all tables.
   */
  private static final String MISSING_KEYS =
      """
      SELECT 'ALTER TABLE ' || name || ' ADD PRIMARY KEY (' || key_columns || ')' FROM (%s) tables
      WHERE NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass(name) AND indisunique)\
      """
          .formatted(LedgerSchema.TABLES_AS_ROWS);

  /** The OID with the server's start time, because another server may have used the same OID. */
  private static final String TOKEN =
      "concat(to_regclass('holdfast_offsets')::oid, '/', extract(epoch FROM pg_postmaster_start_time()))";

  private static final String RESTORE_SESSIONS =
      "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'pg_restore'";

  /** Selects the token, which differs while keys are missing, and the stamp. */
  private static final String TABLES =
      "SELECT %s || CASE WHEN EXISTS (%s) THEN ' without keys' ELSE '' END, to_regclass('holdfast_offsets')::oid"
          .formatted(TOKEN, MISSING_KEYS);

  private static final String SCHEMA =
      "SELECT nspname FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE pg_class.oid = to_regclass('holdfast_offsets')";

  /** Checks for a restore or a restart within the update of an offset, without another query. */
  private static final String IN_TRUSTED_TABLES = " AND " + TOKEN + " = ?";

  private static final String REPLACE_OFFSET =
      "UPDATE holdfast_offsets SET feed_offset = ? WHERE read_model = ? AND instance_nr = ? AND feed_offset = ?";

  /**
   * Does the same as {@link #REPLACE_OFFSET} without a read, for the level "serializable". It
   * counts 1 if the offset was replaced. If the row is missing, it inserts an empty offset and
   * counts 0, so its transaction is rolled back.
   */
  private static final String UPSERT_OFFSET =
      """
      WITH changed AS (
        INSERT INTO holdfast_offsets AS former (read_model, instance_nr, feed_offset) VALUES (?, ?, '')
        ON CONFLICT (read_model, instance_nr) DO UPDATE SET feed_offset = ? WHERE former.feed_offset = ?
        RETURNING feed_offset)
      SELECT COUNT(*) FROM changed WHERE feed_offset <> ''\
      """;

  /** Selects a statement that widens the column, for each column of strings that is too short. */
  private static final String SHORT_TEXTS =
      """
      SELECT 'ALTER TABLE ' || name || ' ALTER ' || attname || ' TYPE TEXT' FROM (%s) tables
      JOIN pg_attribute ON attrelid = to_regclass(name) AND attname = text_column
      WHERE atttypmod BETWEEN 0 AND %s\
      """
          .formatted(LedgerSchema.TABLES_AS_ROWS, LedgerSchema.MIN_TEXT_LENGTH);

  /**
   * Describes the sessions that have long held offsets, and ends this read model's idle ones. A
   * holder has the advisory lock of {@link #BEGIN} ({@code ours}), or has locked an offset's row
   * ({@code xmax}). It is ended only if it has that advisory lock, has the same user, and waits for
   * its client.
   *
   * <p>{@code pg_locks} shows an advisory lock's two keys as {@code classid} and {@code objid},
   * with {@code objsubid = 2}. A transaction has a {@code backend_xid} once it has written.
   * PostgreSQL may hide the {@code xact_start} of other users, whose sessions are then listed at
   * any age.
   *
   * <p>The parameters are the hash of the read model's name, the idle timeout, the name, and the
   * age from which a transaction is listed.
   */
  private static final String HOLDERS =
      """
      WITH ours AS (SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2
        AND classid = to_regclass('holdfast_offsets') AND objid = ?::oid)
      SELECT concat('session ', pid, ' of ', usename, '@', host(client_addr), ' (', state, ')',
        CASE WHEN pid IN (TABLE ours) AND usename = session_user AND wait_event_type = 'Client'
          AND clock_timestamp() - greatest(state_change, query_start) > ? * interval '1 ms'
        THEN CASE WHEN pg_terminate_backend(pid) THEN ', now ended because its node is unresponsive' END END)
      FROM pg_stat_activity
      WHERE datname = current_database() AND backend_xid IS NOT NULL
        AND (pid IN (TABLE ours) OR backend_xid IN (SELECT xmax FROM holdfast_offsets WHERE read_model = ?))
        AND (xact_start IS NULL OR clock_timestamp() - xact_start > ? * interval '1 ms')\
      """;

  /** Ends this user's other sessions that have the second advisory lock of {@link #BEGIN}. */
  private static final String END_TRANSACTIONS =
      """
      SELECT pg_terminate_backend(pid) FROM pg_locks JOIN pg_stat_activity USING (pid)
      WHERE locktype = 'advisory' AND objsubid = 2
        AND classid = to_regclass('holdfast_offsets') AND objid = ?::oid
        AND datname = current_database() AND usename = session_user AND pid <> pg_backend_pid()\
      """;

  /** PostgreSQL itself looks for each deadlock only after a second. */
  private static final int DEADLOCK_MILLIS = 200;

  /** This transaction's {@link #PID_AND_START}, by which {@link #abort} finds it. */
  private volatile String identity = "";

  /**
   * Whether this transaction probably runs at the level "serializable". The answer to {@link
   * #BEGIN} comes too late, so the previous session's level counts. This affects only speed.
   */
  private boolean avoidsReads;

  PostgresDialect(Connection connection, DatabaseFacts facts) {
    super(connection, facts, /* joinsStatements= */ true);
  }

  /**
   * JDBC must not set the isolation level: the driver would change the session, which PgBouncer
   * gives to others. {@link #begin} sets it for one transaction instead.
   */
  @Override
  Optional<Integer> levelToReplace(WaitLimits limits) {
    return Optional.empty();
  }

  @Override
  void begin(String name, WaitLimits limits) throws SQLException {
    avoidsReads = facts.isSerializable && !limits.readsCommitted();
    if (limits.readsCommitted()) {
      pipeline.updateLater("SET TRANSACTION ISOLATION LEVEL READ COMMITTED", List.of(), rows -> {});
    }
    findSchema(SCHEMA, /* quote= */ "\""); // Records it in the facts, unless they have it.
    pipeline.queryLater(
        BEGIN,
        List.of(
            WaitLimits.millis(limits.lock()) + "ms", name.hashCode(), lockKey(name, facts.node())),
        row -> {
          identity = row.getString(IDENTITY_COLUMN);
          facts.isSerializable = row.getBoolean(IS_SERIALIZABLE_COLUMN);
        });
  }

  /**
   * Replaces an offset if it is the expected one. The outcome comes with the next statement.
   *
   * @param checksTables whether the tables must be those that the node trusts
   * @param outcome learns whether the offset was replaced
   */
  void replaceOffset(String name, OffsetChange change, boolean checksTables, Ledger.Outcome outcome)
      throws SQLException {
    String before = change.before().orElseThrow();
    String condition = checksTables ? IN_TRUSTED_TABLES : "";
    if (avoidsReads) {
      pipeline.queryLater(
          UPSERT_OFFSET + condition,
          withTokenIf(checksTables, List.of(name, change.instance(), change.after(), before)),
          row -> outcome.accept(row.getInt(1) == 1));
    } else {
      pipeline.updateLater(
          REPLACE_OFFSET + condition,
          withTokenIf(checksTables, List.of(change.after(), name, change.instance(), before)),
          rows -> outcome.accept(rows == 1));
    }
  }

  /** Adds the parameter of {@link #IN_TRUSTED_TABLES}. */
  private List<Object> withTokenIf(boolean checksTables, List<Object> values) {
    List<Object> all = new ArrayList<>(values);
    if (checksTables) {
      all.add(facts.restores.trust().tables().token());
    }
    return all;
  }

  @Override
  void noticeDeadlocksEarly() throws SQLException {
    limitLockWaits(DEADLOCK_MILLIS);
  }

  @Override
  void waitForNoLock() throws SQLException {
    limitLockWaits(1); // 0 would mean no limit.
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
    List<String> repairs = new ArrayList<>(column(MISSING_KEYS));
    repairs.addAll(column(SHORT_TEXTS));
    return repairs;
  }

  @Override
  Tables tables() throws SQLException {
    List<Tables> found = new ArrayList<>();
    pipeline.query(
        TABLES,
        List.of(),
        row -> {
          String token = row.getString(1);
          Map<String, Long> stamp = Map.of(HoldfastStreamsKeys.OFFSETS_TABLE, row.getLong(2));
          found.add(new Tables(token, stamp));
        });
    return found.get(0);
  }

  @Override
  boolean hasRestoreSession() throws SQLException {
    return !column(RESTORE_SESSIONS).isEmpty();
  }

  @Override
  List<String> confrontHolders(String name, WaitLimits limits) throws SQLException {
    return column(
        HOLDERS,
        name.hashCode(),
        WaitLimits.millis(limits.idle()),
        name,
        WaitLimits.millis(limits.lock()));
  }

  @Override
  void endTransactionsOf(String name, String node) throws SQLException {
    column(END_TRANSACTIONS, lockKey(name, node));
  }

  /** {@code String.hashCode} would give similar addresses the same key. */
  private static int lockKey(String name, String node) {
    return UUID.nameUUIDFromBytes((name + " " + node).getBytes(UTF_8)).hashCode();
  }

  /** The server does not notice a closed connection while it runs a statement. */
  @Override
  void abort(Connection own, DataSource others) throws SQLException {
    free(own); // Aborts it, so that the pool has room for the other one.
    try (Connection other = others.getConnection()) {
      run(
          other,
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE %s = ?"
              .formatted(PID_AND_START.formatted("pid", "xact_start")),
          identity);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.eventstore.subscription.ParkEventException;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Reads what a database says about a failure. Each test looks at all causes, because frameworks
 * wrap the exceptions of the driver. Error codes are those of MariaDB and MySQL, whose SQLSTATEs
 * say less.
 */
final class SqlFailures {
  /** The SQLSTATE of a handler's forbidden commit. It recurs at every event, so it is an outage. */
  static final String ENDS_THE_TRANSACTION = "2D000";

  /** A failure of optimistic locking, as a {@link TransactionRunner} reports it. */
  private static final String STALE_ROW = "40V01";

  /** A deadlock, a serialization failure, and the lock timeouts of PostgreSQL and H2. */
  private static final Pattern CONFLICT = Pattern.compile("40001|40P01|55P03|HYT00");

  /** A serialization failure, a deadlock or a stale row. Unlike a conflict, no lock timeout. */
  private static final Pattern RACE = Pattern.compile("40001|40P01|" + STALE_ROW);

  /** The driver has prepared a statement in another session, or another client has in this one. */
  private static final Pattern OTHER_SESSION = Pattern.compile("26000|42P05");

  private static final Pattern MISSING_TABLE = Pattern.compile("42P01|42S0[234]|3[DF]000");

  /** Causes outside the events. A migration or a restore may yet add a missing object. */
  private static final Pattern ENVIRONMENT =
      Pattern.compile(
          "(08|28|53|57|58|70)..." // the connection, the login, resources, an operator, files
              + "|XX00[12]" // corrupted data or index
              + "|25006" // a read-only server
              + "|2D000" // see ENDS_THE_TRANSACTION
              + "|40003" // a statement of unknown outcome
              + "|42703|42S22" // a missing column
              + "|42501|42883|42704|42P10" // a missing right, function, type or key
              + "|900(22|79|96|97)"); // H2: a missing function, schema or right; read-only

  /**
   * In this order: full disks and tables, and lack of memory (1021–1114); a read-only server (1290,
   * 1836); missing rights (1044–1370), routines (1305) or databases (1049); and a table that was
   * replaced (1412).
   */
  private static final Set<Integer> ENVIRONMENT_CODES =
      Set.of(1021, 1030, 1037, 1041, 1114, 1290, 1836, 1044, 1142, 1143, 1370, 1305, 1049, 1412);

  private static final String QUERY_CANCELLED = "57014";
  private static final String MARIADB_INTERRUPTED = "70100";
  private static final int LOCK_WAIT_TIMEOUT = 1205;
  private static final int LOCK_NOWAIT = 3572;
  private static final int QUERY_TIMEOUT = 3024;
  private static final int DUPLICATE_ENTRY = 1062;
  private static final Set<Integer> INTERRUPTED_OR_TIMED_OUT = Set.of(1317, 1969);
  private static final Set<Integer> FOREIGN_KEY_CODES = Set.of(1451, 1452);
  private static final Pattern FOREIGN_KEY = Pattern.compile("23503|23506");
  private static final Pattern UNIQUE_KEY = Pattern.compile("23505|23P01");

  private SqlFailures() {}

  /** Whether another transaction was in the way. */
  static boolean isConflict(Throwable failure) {
    return any(
        failure,
        sql ->
            has(sql, CONFLICT)
                || mariaDbCode(sql) == LOCK_WAIT_TIMEOUT
                || mariaDbCode(sql) == LOCK_NOWAIT);
  }

  /**
   * Whether another transaction was first, so that a retry may succeed at once. That excludes a
   * lock timeout, to which MySQL's driver gives the same state, and a failure for which the handler
   * has asked to park the event.
   */
  static boolean isLostRace(Throwable failure) {
    return any(failure, sql -> has(sql, RACE) && sql.getErrorCode() != LOCK_WAIT_TIMEOUT)
        && causes(failure).stream().noneMatch(ParkEventException.class::isInstance);
  }

  static boolean isOfAnotherSession(Throwable failure) {
    return any(failure, sql -> has(sql, OTHER_SESSION));
  }

  static boolean isMissingTable(Throwable failure) {
    return any(failure, sql -> has(sql, MISSING_TABLE));
  }

  /** Whether the driver has stopped waiting for the server. */
  static boolean isUnanswered(Throwable failure) {
    return any(
        failure, sql -> causes(sql).stream().anyMatch(SocketTimeoutException.class::isInstance));
  }

  /** Whether a statement has timed out or was cancelled, and its session has lived on. */
  static boolean isCancelled(Throwable failure) {
    return any(failure, SqlFailures::isCancellation);
  }

  private static boolean isCancellation(SQLException failure) {
    return QUERY_CANCELLED.equals(failure.getSQLState())
        || (MARIADB_INTERRUPTED.equals(failure.getSQLState())
            && INTERRUPTED_OR_TIMED_OUT.contains(failure.getErrorCode()))
        || mariaDbCode(failure) == QUERY_TIMEOUT
        // MySQL's driver gives these no state.
        || failure.getClass().getSimpleName().matches("MySQL(Timeout|StatementCancelled)Exception");
  }

  /** Whether the database names a cause outside the events, although its connection may work. */
  static boolean isOutage(Throwable failure) {
    return isConflict(failure)
        || isMissingTable(failure)
        || isOfAnotherSession(failure)
        || any(
            failure,
            sql ->
                (has(sql, ENVIRONMENT) && !isCancellation(sql))
                    || ENVIRONMENT_CODES.contains(mariaDbCode(sql))
                    || sql instanceof SQLNonTransientConnectionException
                    || sql instanceof SQLRecoverableException
                    // An exhausted pool. Some drivers give this type to all states unknown to them.
                    || (sql instanceof SQLTransientException
                        && sql.getSQLState() == null
                        && !isCancellation(sql)));
  }

  /** Whether PostgreSQL refuses statements, because an earlier one has failed. */
  static boolean isAborted(Throwable failure) {
    return any(failure, sql -> "25P02".equals(sql.getSQLState()));
  }

  static boolean violatesForeignKey(Throwable failure) {
    return any(
        failure, sql -> has(sql, FOREIGN_KEY) || FOREIGN_KEY_CODES.contains(mariaDbCode(sql)));
  }

  /** Includes PostgreSQL's exclusion constraints. */
  static boolean violatesUniqueKey(Throwable failure) {
    return any(failure, sql -> has(sql, UNIQUE_KEY) || mariaDbCode(sql) == DUPLICATE_ENTRY);
  }

  private static boolean has(SQLException failure, Pattern states) {
    return failure.getSQLState() != null && states.matcher(failure.getSQLState()).matches();
  }

  /** 0 unless the SQLSTATE is one that MariaDB gives to many errors. */
  private static int mariaDbCode(SQLException failure) {
    String state = String.valueOf(failure.getSQLState());
    return Set.of("HY000", "42000", "23000").contains(state) ? failure.getErrorCode() : 0;
  }

  private static boolean any(Throwable failure, Predicate<SQLException> test) {
    return causes(failure).stream()
        .anyMatch(next -> next instanceof SQLException sql && test.test(sql));
  }

  private static Set<Throwable> causes(Throwable failure) {
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Throwable next = failure;
    while (next != null && seen.add(next)) {
      next = next.getCause();
    }
    return seen;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.subscription.HandlerCalls;
import io.holdfast.internal.subscription.LedgerHandler.DatabaseException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Runs transactions, and decides whose fault a failure is. Only the application's code and the
 * commit can fail because of an event. Every other failure is a {@link DatabaseException}.
 * Thread-safe.
 */
final class Database {
  /**
   * The classes of SQLSTATE that an event can cause: no data, cardinality, bad data, a constraint,
   * a trigger, a check option, a value above a limit, and errors that procedures raise. A missing
   * table or right would fail all events alike.
   */
  private static final Pattern ABOUT_DATA = Pattern.compile("(02|21|22|23|27|44|45|54|P0)...");

  private static final int VALIDATION_SECONDS = 5;

  interface Transaction<T> {
    T run(Ledger ledger) throws Exception;
  }

  /** Carries a failure that counts against the events out of its transaction. */
  private static final class BlamedException extends Exception {
    private static final long serialVersionUID = 1L;
    private final Exception failure;

    BlamedException(Exception failure) {
      super(null, failure);
      this.failure = failure;
    }
  }

  private final Definition definition;
  private final ConnectionBinding binding;

  /** False again after a failure, because the database may have been replaced. */
  private volatile boolean hasTables;

  Database(Definition definition, ConnectionBinding binding) {
    this.definition = definition;
    this.binding = binding;
  }

  /** Runs a transaction with the isolation level of the data source. */
  <T> T transaction(Transaction<T> work) throws Exception {
    return connected(ledger -> commit(ledger, work));
  }

  /**
   * Runs a transaction while no instance has one. It sees all that they committed while it waited.
   */
  <T> T exclusively(Transaction<T> work) throws Exception {
    return connected(
        ledger -> {
          Connection connection = ledger.connection();
          int isolation = connection.getTransactionIsolation();
          connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
          try {
            return commit(
                ledger,
                same -> {
                  ledger.lockOffsets();
                  return work.run(ledger);
                });
          } finally {
            tidy(connection, used -> used.setTransactionIsolation(isolation));
          }
        });
  }

  private <T> T connected(Transaction<T> work) throws Exception {
    try (Connection connection = definition.dataSource().getConnection()) {
      return work.run(new Ledger(connection, LedgerSchema.key(definition.name())));
    } catch (BlamedException e) {
      throw e.failure;
    } catch (DatabaseException e) {
      throw e;
    } catch (Exception e) {
      hasTables = false;
      throw new DatabaseException(e.toString(), e);
    }
  }

  private <T> T commit(Ledger ledger, Transaction<T> work) throws Exception {
    Connection connection = ledger.connection();
    boolean autoCommit = connection.getAutoCommit();
    connection.setAutoCommit(false);
    try {
      if (!hasTables) {
        LedgerSchema.require(connection, definition.createsTables());
        hasTables = true;
      }
      T result = work.run(ledger);
      blaming(connection, Connection::commit); // It checks deferred constraints.
      return result;
    } finally {
      tidy(
          connection,
          used -> {
            used.rollback();
            used.setAutoCommit(autoCommit);
          });
    }
  }

  private static void tidy(Connection connection, JdbcWork work) throws SQLException {
    try {
      work.run(connection);
    } catch (Exception broken) {
      connection.close(); // The first failure says more than this one.
    }
  }

  /** Runs the application's code within a transaction. */
  void run(Connection connection, JdbcWork work) throws Exception {
    try (Cancellation cancellation = new Cancellation(connection)) {
      HandlerCalls.whenGivenUp(cancellation::cancel);
      binding.run(definition.dataSource(), guarded(connection, cancellation), work);
    }
  }

  /** Like {@link #run}, for code that may fail because of an event. */
  void call(Ledger ledger, JdbcWork work) throws Exception {
    blaming(ledger.connection(), connection -> run(connection, work));
  }

  private static void blaming(Connection connection, JdbcWork work) throws Exception {
    try {
      work.run(connection);
    } catch (Exception e) {
      throw mayBeAboutData(e) && isAlive(connection) ? new BlamedException(e) : e;
    }
  }

  /** Frameworks wrap the exceptions of the driver. */
  private static boolean mayBeAboutData(Exception failure) {
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    boolean isSql = false;
    for (Throwable next = failure; next != null && seen.add(next); next = next.getCause()) {
      if (next instanceof SQLException sql) {
        isSql = true;
        if (sql.getSQLState() != null) {
          return ABOUT_DATA.matcher(sql.getSQLState()).matches();
        }
      }
    }
    return !isSql;
  }

  static boolean isAlive(Connection connection) throws SQLException {
    return connection.isValid(VALIDATION_SECONDS);
  }

  /** A handler that ended the transaction would separate its effects from the offset. */
  private static Connection guarded(Connection connection, Cancellation cancellation) {
    return (Connection)
        Proxy.newProxyInstance(
            Database.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> {
              String called = method.getName();
              if (called.equals("commit")
                  || (called.equals("rollback") && arguments == null)
                  || (called.equals("setAutoCommit") && arguments[0].equals(true))) {
                throw new SQLException(
                    "%s is not allowed: the read model ends the transaction. Return to commit, or throw to roll back"
                        .formatted(called),
                    "2D000");
              }
              try {
                return switch (called) {
                  case "close" -> null;
                  case "equals" -> proxy == arguments[0];
                  default -> {
                    Object result = method.invoke(connection, arguments);
                    if (result instanceof Statement statement) {
                      cancellation.add(statement);
                    }
                    yield result;
                  }
                };
              } catch (InvocationTargetException e) {
                throw requireNonNull(e.getCause());
              }
            });
  }
}

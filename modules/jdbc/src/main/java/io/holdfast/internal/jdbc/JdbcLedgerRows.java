// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.jdbc;

import io.holdfast.eventstore.Blocking;
import io.holdfast.internal.subscription.handler.HandlerCalls;
import io.holdfast.internal.subscription.handler.LedgerRows;
import io.holdfast.internal.subscription.names.SubscriptionNames;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Deletes and renames the rows of read models in Holdfast's tables. Thread-safe. */
public record JdbcLedgerRows(Connections connections) implements LedgerRows {
  private static final List<String> TABLES =
      List.of("holdfast_offsets", "holdfast_batches", "holdfast_streams", "holdfast_parked");

  /** These set the isolation level of one transaction with the standard statement. */
  private static final Set<String> WITH_OWN_LEVEL = Set.of("PostgreSQL", "MariaDB", "MySQL");

  /** The states of a missing table or right. */
  private static final String NO_ACCESS = "42";

  private static final int LOCK_SECONDS = 60;
  private static final int CHANGE_SECONDS = 3_600;

  public interface Connections {
    Connection open() throws SQLException;
  }

  private interface Work<T> {
    T run(Connection connection) throws SQLException;
  }

  @Override
  public CompletionStage<Boolean> has(String name) {
    return transaction(
        connection -> {
          try {
            return !instancesOf(connection, name, "").isEmpty();
          } catch (SQLException e) {
            if (String.valueOf(e.getSQLState()).startsWith(NO_ACCESS)) {
              throw SubscriptionNames.rejected(
                  name,
                  "Holdfast's tables cannot be read. Name the read model's database, with a user that has its grants: "
                      + e.getMessage());
            }
            throw e;
          }
        });
  }

  @Override
  public CompletionStage<Void> delete(Held subscription) {
    return transaction(
            connection -> {
              Set<Integer> locked = instancesOf(connection, subscription.name(), " FOR UPDATE");
              lockAbsentAndConfirm(connection, subscription, locked);
              deleteRows(connection, subscription.name());
              return true;
            })
        .thenAccept(done -> {});
  }

  @Override
  public CompletionStage<Void> rename(Held subscription, String to) {
    String from = subscription.name();
    return transaction(
            connection -> {
              Set<Integer> locked = instancesOf(connection, from, " FOR UPDATE");
              if (!instancesOf(connection, to, "").isEmpty()) {
                return false; // An earlier call has moved them.
              } else if (locked.isEmpty()) {
                throw SubscriptionNames.rejected(
                    from, "this database has none of its offsets. Name the right one");
              }
              lockAbsentAndConfirm(connection, subscription, locked);
              deleteRows(connection, to); // A name without offsets may have left a stamp.
              for (String table : TABLES) {
                update(
                    connection,
                    "UPDATE %s SET read_model = ? WHERE read_model = ?".formatted(table),
                    LedgerKeys.of(to),
                    LedgerKeys.of(from));
              }
              return true;
            })
        .thenAccept(done -> {});
  }

  private static void deleteRows(Connection connection, String name) throws SQLException {
    for (String table : TABLES) {
      update(
          connection, "DELETE FROM %s WHERE read_model = ?".formatted(table), LedgerKeys.of(name));
    }
  }

  /**
   * Keeps out the instances that have no row to lock yet: inserts their rows, so that their own
   * first insert cannot succeed. The offset "n/" means "where the subscription began".
   */
  private static void lockAbsentAndConfirm(
      Connection connection, Held subscription, Set<Integer> locked) throws SQLException {
    for (int instance = 0; instance < subscription.instances(); instance++) {
      if (!locked.contains(instance)) {
        update(
            connection,
            "INSERT INTO holdfast_offsets (read_model, instance_nr, feed_offset) VALUES (?, ?, ?)",
            LedgerKeys.of(subscription.name()),
            instance,
            subscription.instances() + "/");
      }
    }
    Blocking.await(subscription.confirm().get());
  }

  private static Set<Integer> instancesOf(Connection connection, String name, String lock)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT instance_nr FROM holdfast_offsets WHERE read_model = ? ORDER BY instance_nr"
                + lock)) {
      query.setQueryTimeout(LOCK_SECONDS);
      query.setString(1, LedgerKeys.of(name));
      Set<Integer> found = new HashSet<>();
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          found.add(rows.getInt(1));
        }
      }
      return found;
    }
  }

  private static void update(Connection connection, String sql, Object... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setQueryTimeout(CHANGE_SECONDS);
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      statement.executeUpdate();
    }
  }

  private <T> CompletionStage<T> transaction(Work<T> work) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (Connection connection = connections.open()) {
            return commit(connection, work);
          } catch (SQLException e) {
            throw new CompletionException(e);
          }
        },
        HandlerCalls.threads());
  }

  private static <T> T commit(Connection connection, Work<T> work) throws SQLException {
    boolean autoCommit = connection.getAutoCommit();
    if (autoCommit) {
      connection.setAutoCommit(false);
    } else {
      connection.commit(); // The pool's own statements may have begun a transaction.
    }
    try {
      // Otherwise MariaDB and MySQL would lock the rows of all read models that they scan.
      if (WITH_OWN_LEVEL.contains(connection.getMetaData().getDatabaseProductName())) {
        update(connection, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
      }
      T result = work.run(connection);
      connection.commit();
      return result;
    } catch (SQLException | RuntimeException e) {
      connection.rollback();
      throw e;
    } finally {
      connection.setAutoCommit(autoCommit);
    }
  }
}

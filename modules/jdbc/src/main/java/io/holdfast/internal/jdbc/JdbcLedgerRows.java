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

/**
 * Deletes and renames the rows that a read model has in Holdfast's SQL tables, its <em>ledger</em>.
 * The application's own tables stay as they are. Thread-safe.
 *
 * <p>{@link SubscriptionNames} calls this, for {@code JdbcReadModel} and for the command-line tool.
 * Before a change, it has stored a <em>retirement</em> in Cassandra, which stops the read model's
 * <em>instances</em>: the workers that share its streams, each with one row in {@code
 * holdfast_offsets}. A slow instance may still be in a transaction. So each change is one
 * transaction with these steps, here for a read model with 2 instances:
 *
 * <ol>
 *   <li>Lock the offsets that exist, say that of instance 0. This waits for its transaction.
 *   <li>Insert an offset for instance 1, which has stored none yet. A missing row cannot be locked,
 *       but now that instance's own first insert has to wait.
 *   <li>Confirm that the retirement is still in Cassandra, and roll back if not. Another caller may
 *       have finished the deletion meanwhile, and the rows may be those of a new read model with
 *       this name.
 *   <li>Delete or rename the rows in all four tables.
 * </ol>
 */
public record JdbcLedgerRows(Connections connections) implements LedgerRows {
  private static final List<String> TABLES =
      List.of("holdfast_offsets", "holdfast_batches", "holdfast_streams", "holdfast_parked");

  /** These set the isolation level of one transaction with the standard statement. */
  private static final Set<String> PRODUCTS_WITH_SET_TRANSACTION =
      Set.of("PostgreSQL", "MariaDB", "MySQL");

  /** The SQLSTATEs of a missing table and of a missing grant begin with this. */
  private static final String NO_ACCESS = "42";

  private static final String INSTANCES =
      "SELECT instance_nr FROM holdfast_offsets WHERE read_model = ? ORDER BY instance_nr";

  private static final int QUERY_TIMEOUT_SECONDS = 60;
  private static final int UPDATE_TIMEOUT_SECONDS = 3_600;

  public interface Connections {
    Connection open() throws SQLException;
  }

  private interface Work<T> {
    T run(Connection connection) throws SQLException;
  }

  @Override
  public CompletionStage<Boolean> has(String name) {
    return transaction(connection -> {
      try {
        return hasOffsets(connection, name);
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
              Set<Integer> locked = lockOffsets(connection, subscription.name());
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
              Set<Integer> locked = lockOffsets(connection, from);
              if (hasOffsets(connection, to)) {
                return false; // An earlier call has moved them.
              } else if (locked.isEmpty()) {
                throw SubscriptionNames.rejected(
                    from, "this database has none of its offsets. Name the right one");
              }
              lockAbsentAndConfirm(connection, subscription, locked);
              // Even a name without offsets may have rows in holdfast_streams: those with which
              // RestoreRule detects a restore. Their keys would collide with the renamed ones.
              deleteRows(connection, to);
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
   * Steps 2 and 3. An offset has the form "instances/place". The inserted ones, such as "2/", have
   * no place, which means "where the subscription began". So they are still right after a renaming.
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

  private static boolean hasOffsets(Connection connection, String name) throws SQLException {
    return !queryInstances(connection, INSTANCES, name).isEmpty();
  }

  /** Step 1. Returns the numbers of the instances that have an offset. */
  private static Set<Integer> lockOffsets(Connection connection, String name) throws SQLException {
    return queryInstances(connection, INSTANCES + " FOR UPDATE", name);
  }

  private static Set<Integer> queryInstances(Connection connection, String sql, String name)
      throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(sql)) {
      query.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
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
      statement.setQueryTimeout(UPDATE_TIMEOUT_SECONDS);
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      statement.executeUpdate();
    }
  }

  /** Runs the work with a connection of its own, on a thread that may block. */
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
      if (PRODUCTS_WITH_SET_TRANSACTION.contains(
          connection.getMetaData().getDatabaseProductName())) {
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.it.fixtures.OrderCounts;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** A transactional handler, and its database in memory. */
final class Counts implements AutoCloseable {

  /** Its stages are complete when they are returned. */
  final TransactionalFeedHandler handler;

  private final Connection connection;

  Counts() {
    String url = "jdbc:h2:mem:" + UUID.randomUUID();
    try {
      connection = DriverManager.getConnection(url);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    handler = new OrderCounts(url, Runnable::run);
    execute(OrderCounts.TABLES);
  }

  Map<String, Long> byStream() {
    Map<String, Long> counts = new HashMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT stream, events FROM order_counts")) {
      while (rows.next()) {
        counts.put(rows.getString(1), rows.getLong(2));
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    return counts;
  }

  void clear() {
    execute("BEGIN; DELETE FROM order_counts; DELETE FROM handled; DELETE FROM offsets; COMMIT");
  }

  private void execute(String sql) {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}

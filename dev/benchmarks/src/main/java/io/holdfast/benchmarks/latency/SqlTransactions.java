// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.harness.Figures;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Stores the events of {@link TransactionBenchmark} with plain SQL, because pekko-persistence-jdbc
 * has no transactions over several entities. It raises each stream's version, and inserts an event.
 * It encrypts nothing.
 */
final class SqlTransactions implements WarmWorker.Calls {
  private static final int CONNECTIONS = 16;
  private static final int EVENT_BYTES = 256;
  private static final String APPEND =
      "WITH raised AS (INSERT INTO tx_streams VALUES (?, 1) ON CONFLICT (id)"
          + " DO UPDATE SET version = tx_streams.version + 1 RETURNING id, version)"
          + " INSERT INTO tx_events SELECT id, version, ? FROM raised";

  private final Executor threads = Executors.newFixedThreadPool(CONNECTIONS);
  private final Queue<Connection> idle = new ConcurrentLinkedQueue<>();

  SqlTransactions(String url) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement schema = connection.createStatement()) {
      schema.execute("CREATE TABLE IF NOT EXISTS tx_streams (id text PRIMARY KEY, version bigint)");
      schema.execute(
          "CREATE TABLE IF NOT EXISTS tx_events (id text, version bigint, payload bytea, PRIMARY KEY (id, version))");
    }
    for (int i = 0; i < CONNECTIONS; i++) {
      Connection connection = DriverManager.getConnection(url);
      connection.setAutoCommit(false);
      idle.add(connection);
    }
  }

  @Override
  public Figures measure(LatencyCase load, Duration window) throws Exception {
    return TransactionBenchmark.run(
        load, window, client -> commit(TransactionBenchmark.streamsOf(load, client)));
  }

  CompletionStage<?> commit(List<String> streams) {
    return CompletableFuture.runAsync(() -> append(streams), threads);
  }

  private void append(List<String> streams) {
    Connection connection = idle.remove();
    try (PreparedStatement append = connection.prepareStatement(APPEND)) {
      for (String stream : new TreeSet<>(streams)) { // The order prevents deadlocks.
        append.setString(1, stream);
        append.setBytes(2, new byte[EVENT_BYTES]);
        append.addBatch();
      }
      append.executeBatch();
      connection.commit();
    } catch (SQLException e) {
      throw new IllegalStateException("a transaction failed", e);
    } finally {
      idle.add(connection);
    }
  }
}

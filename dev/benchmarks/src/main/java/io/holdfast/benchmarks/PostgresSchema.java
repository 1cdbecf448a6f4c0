// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** A new schema of PostgreSQL with the tables of pekko-persistence-jdbc. Closing drops it. */
final class PostgresSchema implements JobStore.Database, AutoCloseable {
  private static final String TABLES = "/schema/postgres/postgres-create-schema.sql";

  private final String name = "holdfast_benchmark_" + System.currentTimeMillis();
  private final Connection connection;

  PostgresSchema(String url) throws IOException, SQLException {
    connection = DriverManager.getConnection(url);
    try (InputStream script = requireNonNull(PostgresSchema.class.getResourceAsStream(TABLES))) {
      execute(String.format(Locale.ROOT, "CREATE SCHEMA %1$s; SET search_path = %1$s", name));
      String statements = new String(script.readAllBytes(), StandardCharsets.UTF_8);
      // One of them refuses to run in a request with others.
      for (String statement : statements.replace("public.", "").split(";", -1)) {
        execute(statement);
      }
    }
  }

  String name() {
    return name;
  }

  /** The offset of the last event. */
  long lastOffset() throws SQLException {
    return number("SELECT coalesce(max(ordering), 0) FROM event_journal");
  }

  /** Without the statistics of {@code ANALYZE}, queries by tag are several times slower. */
  @Override
  public Duration settle() throws SQLException {
    long start = System.nanoTime();
    execute("VACUUM ANALYZE event_journal, event_tag");
    execute("CHECKPOINT");
    return Duration.ofNanos(System.nanoTime() - start);
  }

  @Override
  public long bytesOnDisk() throws SQLException {
    return number(
        "SELECT pg_total_relation_size('event_journal') + pg_total_relation_size('event_tag')");
  }

  @Override
  public List<Long> processes() {
    return List.of();
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private long number(String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  @Override
  public void close() {
    try (connection) {
      execute("DROP SCHEMA %s CASCADE".formatted(name));
    } catch (SQLException e) {
      throw new IllegalStateException("the schema %s is left; drop it".formatted(name), e);
    }
  }
}

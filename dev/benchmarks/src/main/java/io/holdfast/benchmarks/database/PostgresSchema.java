// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/** A schema of PostgreSQL with the tables of pekko-persistence-jdbc. */
public final class PostgresSchema implements Database, AutoCloseable {
  private static final String TABLES = "/schema/postgres/postgres-create-schema.sql";

  private final String name;
  private final boolean isKept;
  private final Connection connection;

  /** Creates a new schema. Closing drops it. */
  public PostgresSchema(String url) throws IOException, SQLException {
    this(url, "holdfast_benchmark_" + System.currentTimeMillis(), false);
  }

  /** Opens or creates a schema that stays for later nodes. */
  public static PostgresSchema kept(String url, String name) throws IOException, SQLException {
    return new PostgresSchema(url, name, true);
  }

  private PostgresSchema(String url, String name, boolean isKept) throws IOException, SQLException {
    this.name = name;
    this.isKept = isKept;
    connection = DriverManager.getConnection(url);
    execute("SET search_path = " + name);
    if (!isKept || number("SELECT count(current_schema())") == 0) {
      create();
    }
  }

  private void create() throws IOException, SQLException {
    try (InputStream script = requireNonNull(PostgresSchema.class.getResourceAsStream(TABLES))) {
      execute("CREATE SCHEMA " + name);
      String statements = new String(script.readAllBytes(), StandardCharsets.UTF_8);
      // One of them refuses to run in a request with others.
      for (String statement : statements.replace("public.", "").split(";", -1)) {
        execute(statement);
      }
    }
  }

  public String name() {
    return name;
  }

  /** A statement in this schema, which the caller must close. */
  public PreparedStatement prepare(String sql) throws SQLException {
    return connection.prepareStatement(sql);
  }

  /** The offset of the last event. */
  public long lastOffset() throws SQLException {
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
      if (!isKept) {
        execute("DROP SCHEMA %s CASCADE".formatted(name));
      }
    } catch (SQLException e) {
      throw new IllegalStateException("the schema %s is left; drop it".formatted(name), e);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.session.Replication;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.reserved.SettingsKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code settings}: the values on which all nodes must agree, such as the schema version.
 * That row always exists, so {@link #probe} reads it as a health check. Another row has the time of
 * the last scan for expired deletions, and the table's CQL comment records the replication.
 */
public final class SettingsTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "settings",
          """
          CREATE TABLE IF NOT EXISTS %s.settings (
            name text PRIMARY KEY,
            value text)
          WITH read_repair = 'BLOCKING'\
          """);

  private static final TableStatement SELECT =
      DEFINITION.statement("SELECT value, now() AS server_time FROM %s.settings WHERE name = ?");

  private static final TableStatement SELECT_WITH_TIME =
      DEFINITION.statement("SELECT value, writetime(value) FROM %s.settings WHERE name = ?");

  private static final TableStatement REPLACE =
      DEFINITION.statement("UPDATE %s.settings SET value = ? WHERE name = ? IF value = ?");

  private static final String REPLICATION_PREFIX = "replication: ";

  private final Requests requests;
  private final Statements statements;

  public SettingsTable(Requests requests, Statements statements) {
    this.requests = requests;
    this.statements = statements;
  }

  /**
   * Reads a setting, and returns the time of the Cassandra node that has answered.
   *
   * @param timeout {@code null} for that of other requests
   */
  public CompletionStage<Instant> probe(@Nullable Duration timeout) {
    return readVersion(timeout)
        .thenApply(row -> requireNonNull(row.getUuid(1), "now()"))
        .thenApply(now -> Instant.ofEpochMilli(Uuids.unixTimestamp(now)));
  }

  /** When the feed was last turned on, by Cassandra's clock; empty if it is off. */
  public CompletionStage<Optional<Instant>> feedSince() {
    return readWithTime(Schema.FEED)
        .thenApply(found ->
            found
                .filter(row -> "on".equals(row.getString(0)))
                .map(row -> Instant.ofEpochMilli(row.getLong(1) / 1_000)));
  }

  /** The value, and its write time. */
  CompletionStage<Optional<Row>> readWithTime(String name) {
    return requests
        .send(statements.get(SELECT_WITH_TIME).bind(name), "read a setting")
        .thenApply(read -> Optional.ofNullable(read.one()));
  }

  /** Whether a return to service has replaced this id of the store. */
  public CompletionStage<Boolean> isFormerId(String storeId) {
    return requests
        .send(statements.get(SELECT).bind(SettingsKeys.FORMER_ID + storeId), "read a setting")
        .thenApply(read -> read.one() != null);
  }

  /** Whether the caller is the one node that scans for expired deletions in this interval. */
  public CompletionStage<Boolean> takeExpiryScan(Instant now, Duration interval) {
    return read(SettingsKeys.EXPIRY_SCAN)
        .thenCompose(last ->
            last.isPresent() && Instant.parse(last.get()).plus(interval).isAfter(now)
                ? completedFuture(false)
                : replace(SettingsKeys.EXPIRY_SCAN, last.orElse(null), now.toString()));
  }

  CompletionStage<Optional<String>> read(String name) {
    return requests
        .send(statements.get(SELECT).bind(name), "read a setting")
        .thenApply(read -> Optional.ofNullable(read.one()).map(row -> row.getString(0)));
  }

  /** Returns false if another node has changed the value. Null stands for none. */
  CompletionStage<Boolean> replace(String name, @Nullable String before, @Nullable String after) {
    return requests
        .send(statements.get(REPLACE).bind(after, name, before), "change the setting %s", name)
        .thenApply(AsyncResultSet::wasApplied);
  }

  private CompletionStage<Row> readVersion(@Nullable Duration timeout) {
    return requests
        .send(
            statements.get(SELECT).bind(Schema.SCHEMA_VERSION).setTimeout(timeout),
            "read a setting")
        .thenApply(read -> {
          Row row = read.one();
          if (row == null) {
            throw new StorageException(
                "the table 'settings' has no schema version any more: rows were deleted",
                Effect.NONE);
          }
          return row;
        });
  }

  public static String selectAll(String keyspace) {
    return "SELECT name, value FROM %s.settings".formatted(keyspace);
  }

  /** The statement that stores a setting unless it is stored already. */
  public static String insert(String keyspace, String name, String value) {
    return "INSERT INTO %s.settings (name, value) VALUES ('%s', '%s') IF NOT EXISTS"
        .formatted(keyspace, name, quoted(value));
  }

  /** The query for one value. */
  static String select(String keyspace, String name) {
    return "SELECT value FROM %s.settings WHERE name = '%s'".formatted(keyspace, name);
  }

  /** The statement that stores a row for which any node's value is as good as another's. */
  static String put(String keyspace, String name, String value) {
    return "INSERT INTO %s.settings (name, value) VALUES ('%s', '%s') USING TTL 0"
        .formatted(keyspace, name, quoted(value));
  }

  static String delete(String keyspace, String name) {
    return "DELETE FROM %s.settings WHERE name = '%s' IF EXISTS".formatted(keyspace, name);
  }

  /** The statement with which people change a setting on purpose. */
  public static String change(String keyspace, String name, String from, String to) {
    return "UPDATE %s.settings SET value = '%s' WHERE name = '%s' IF value = '%s'"
        .formatted(keyspace, quoted(to), name, quoted(from));
  }

  /**
   * The statement that records under which replication the data is complete. After a change, only
   * an operator knows whether the data was repaired. The record is a comment, because every
   * Cassandra node has the schema, while a quorum of new replicas might lack a row.
   */
  static String recordReplication(String keyspace, Replication replication) {
    return "ALTER TABLE %s.settings WITH %s".formatted(keyspace, comment(replication));
  }

  /** The option of the table that records the replication. */
  static String comment(Replication replication) {
    return "comment = '%s%s'".formatted(REPLICATION_PREFIX, quoted(replication.toString()));
  }

  /** The replication that the table's comment records; empty if there is none. */
  static Optional<Replication> recordedReplication(@Nullable String comment) {
    return comment != null && comment.startsWith(REPLICATION_PREFIX)
        ? Optional.of(Replication.parse(comment.substring(REPLICATION_PREFIX.length())))
        : Optional.empty();
  }

  private static String quoted(String value) {
    return value.replace("'", "''");
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.session.Requests;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code writers}: a list that only grows. Each writer appends itself with a conditional
 * insert, so the numbers have no gaps and no two writers have the same number.
 */
public final class WritersTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "writers",
          """
          CREATE TABLE IF NOT EXISTS %s.writers (
            bucket bigint,
            number bigint,
            writer_id timeuuid,
            address text,
            started_at timestamp,
            heartbeat timestamp,
            retired_at timestamp,
            log_end bigint,
            schema_version int,
            PRIMARY KEY (bucket, number))
          WITH read_repair = 'BLOCKING'""",
          "schema_version int");

  /** Creates the row, or completes a row of which only a part is left. */
  private static final TableStatement INSERT =
      DEFINITION.statement(
          "UPDATE %s.writers SET writer_id = ?, address = ?, started_at = ?, schema_version = ?"
              + " WHERE bucket = ? AND number = ? IF writer_id = null");

  private static final TableStatement SELECT_FROM =
      DEFINITION.statement(
          "SELECT number, writer_id, started_at, heartbeat, log_end, retired_at, address, schema_version"
              + " FROM %s.writers WHERE bucket = ? AND number >= ?");
  private static final TableStatement SELECT_ONE =
      DEFINITION.statement(
          "SELECT number, writer_id, started_at, heartbeat, log_end, retired_at, address, schema_version"
              + " FROM %s.writers WHERE bucket = ? AND number = ?");
  public static final TableStatement SCAN =
      DEFINITION.scan(
          "SELECT bucket, number, writer_id, started_at, heartbeat, log_end, retired_at, address, schema_version"
              + " FROM %s.writers");
  private static final TableStatement UPDATE_HEARTBEAT =
      DEFINITION.statement(
          "UPDATE %s.writers SET heartbeat = ? WHERE bucket = ? AND number = ? IF writer_id = ?");
  private static final TableStatement RETIRE =
      DEFINITION.statement(
          "UPDATE %s.writers SET retired_at = ?, log_end = ? WHERE bucket = ? AND number = ?"
              + " IF writer_id = ? AND log_end = null");

  static final long BUCKET_SIZE = 10_000;

  private final Requests requests;
  private final Statements statements;
  private final String address;
  private final int schemaVersion;

  /**
   * @param address the address of this actor system, for people
   * @param schemaVersion the latest one that this build supports
   */
  public WritersTable(Requests requests, Statements statements, String address, int schemaVersion) {
    this.requests = requests;
    this.statements = statements;
    this.address = address;
    this.schemaVersion = schemaVersion;
  }

  public CompletionStage<UUID> enter(UUID writer, long number, Instant now) {
    return send(
            "register writer " + writer,
            INSERT,
            writer,
            address,
            now,
            schemaVersion,
            number / BUCKET_SIZE,
            number)
        .thenApply(
            result ->
                result.wasApplied()
                    ? writer
                    : requireNonNull(entryFound(result), "the writer that is there"));
  }

  /**
   * The writer whose entry was found by a conditional update that was not applied, if there is an
   * entry.
   */
  private static @Nullable UUID entryFound(AsyncResultSet refused) {
    Row found = requireNonNull(refused.one(), "row");
    return found.getColumnDefinitions().contains("writer_id") ? found.getUuid("writer_id") : null;
  }

  public CompletionStage<Boolean> heartbeat(UUID writer, long number, Instant now) {
    return send(
            "write the heartbeat of writer " + number,
            UPDATE_HEARTBEAT,
            now,
            number / BUCKET_SIZE,
            number,
            writer)
        .thenApply(AsyncResultSet::wasApplied);
  }

  public CompletionStage<Boolean> retire(UUID writer, long number, long end, Instant now) {
    return send("retire writer " + number, RETIRE, now, end, number / BUCKET_SIZE, number, writer)
        .thenApply(result -> result.wasApplied() || writer.equals(entryFound(result)));
  }

  /** The entries of the first page from that number on, up to the first gap. */
  public CompletionStage<List<RegisteredWriter>> read(long from) {
    return send("read the list of writers", SELECT_FROM, from / BUCKET_SIZE, from)
        .thenApply(
            page -> {
              List<RegisteredWriter> writers = new ArrayList<>();
              for (Row row : page.currentPage()) {
                if (row.getLong("number") != from + writers.size() || !isEntry(row)) {
                  break;
                }
                writers.add(writer(row));
              }
              return writers;
            });
  }

  public CompletionStage<Optional<RegisteredWriter>> readOne(long number) {
    return send(
            "read entry " + number + " of the list of writers",
            SELECT_ONE,
            number / BUCKET_SIZE,
            number)
        .thenApply(page -> Optional.ofNullable(page.one()).flatMap(WritersTable::entry));
  }

  static Optional<RegisteredWriter> entry(Row row) {
    return isEntry(row) ? Optional.of(writer(row)) : Optional.empty();
  }

  /** The latest schema version that the writer's build supports; 0 if it records none. */
  public static int schemaVersion(Row row) {
    return row.getInt("schema_version");
  }

  /** The entry with its address and times; empty for a row that is no entry. */
  public static Optional<WriterRow> listed(Row row) {
    return entry(row)
        .map(
            entry ->
                new WriterRow(
                    entry,
                    requireNonNullElse(row.getString("address"), ""),
                    requireNonNull(row.getInstant("started_at"), "started_at"),
                    row.getInstant("retired_at")));
  }

  /**
   * Whether the row is an entry. A row that has only a heartbeat is not: an earlier build wrote the
   * heartbeat after the row had been deleted. The list ends before such a row, and the next writer
   * completes the row.
   */
  private static boolean isEntry(Row row) {
    return !row.isNull("writer_id");
  }

  private static RegisteredWriter writer(Row row) {
    Instant started = requireNonNull(row.getInstant("started_at"), "started_at");
    Instant heartbeat = row.getInstant("heartbeat");
    return new RegisteredWriter(
        row.getLong("number"),
        requireNonNull(row.getUuid("writer_id"), "writer_id"),
        // The heartbeat may be left from an earlier entry.
        heartbeat == null || heartbeat.isBefore(started) ? started : heartbeat,
        row.isNull("log_end") ? OptionalLong.empty() : OptionalLong.of(row.getLong("log_end")));
  }

  private CompletionStage<AsyncResultSet> send(
      String operation, TableStatement statement, @Nullable Object... values) {
    return requests.send(statements.get(statement).bind(values), "%s", operation);
  }
}

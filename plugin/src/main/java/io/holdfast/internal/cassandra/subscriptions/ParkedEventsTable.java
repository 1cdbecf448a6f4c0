// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.subscriptions;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.retries.TooManyTombstonesException;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.errors.StorageException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The table {@code parked_events}, with a partition for each instance that a subscription had at
 * its first start. Here, {@code instance} always means that partition, also after a rescaling.
 */
public final class ParkedEventsTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "parked_events",
          """
          CREATE TABLE IF NOT EXISTS %s.parked_events (
            name text,
            instance int,
            stream_id text,
            version bigint,
            generation timeuuid,
            feed_offset text,
            attempts int,
            error text,
            parked_at timestamp,
            part_offset text,
            PRIMARY KEY ((name, instance), stream_id, version, generation))
          WITH read_repair = 'BLOCKING'\
          """,
          "part_offset text");

  // The timestamps are fixed, so that neither a clock nor a retry can bring back a removed row.
  private static final TableStatement INSERT =
      DEFINITION.statement(
          "INSERT INTO %s.parked_events (name, instance, stream_id, version, generation,"
              + " feed_offset, attempts, error, parked_at) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)"
              + " USING TIMESTAMP 1");
  private static final TableStatement DELETE =
      DEFINITION.statement(
          "DELETE FROM %s.parked_events USING TIMESTAMP 2 WHERE name = ? AND instance = ?"
              + " AND stream_id = ? AND version = ? AND generation = ?");
  private static final String SELECT_ROWS =
      "SELECT stream_id, version, generation, feed_offset, attempts, error, parked_at, part_offset"
          + " FROM %s.parked_events WHERE name = ? AND instance = ?";
  private static final TableStatement SELECT = DEFINITION.statement(SELECT_ROWS);
  private static final TableStatement SELECT_RANGE =
      DEFINITION.statement(SELECT_ROWS + " AND stream_id = ? AND version >= ? AND version <= ?");
  private static final String READING = "read the parked events of";

  private final Requests requests;
  private final Statements statements;

  public ParkedEventsTable(Requests requests, Statements statements) {
    this.requests = requests;
    this.statements = statements;
  }

  public CompletionStage<Void> insert(String name, ParkedRow event) {
    return send(
            "park an event of",
            INSERT,
            name,
            event.instance(),
            event.streamId(),
            event.version(),
            event.generation(),
            event.offset(),
            event.attempts(),
            event.error(),
            event.parkedAt())
        .thenApply(stored -> null);
  }

  /** All parked events, in the order of streams and versions. */
  public CompletionStage<List<ParkedRow>> read(String name, int instance) {
    return pages(name, instance, send(READING, SELECT, name, instance), Integer.MAX_VALUE);
  }

  /** The first rows in that order; fewer than {@code limit} only if there are no more. */
  public CompletionStage<List<ParkedRow>> readFirst(String name, int instance, int limit) {
    var select = statements.get(SELECT).bind(name, instance).setPageSize(limit);
    return pages(
        name, instance, requests.send(select, "%s subscription '%s'", READING, name), limit);
  }

  /** The parked events of one stream in a range of versions, both inclusive. */
  public CompletionStage<List<ParkedRow>> read(
      String name, int instance, String streamId, long fromVersion, long toVersion) {
    var firstPage = send(READING, SELECT_RANGE, name, instance, streamId, fromVersion, toVersion);
    return pages(name, instance, firstPage, Integer.MAX_VALUE);
  }

  private CompletionStage<List<ParkedRow>> pages(
      String name, int instance, CompletionStage<AsyncResultSet> firstPage, int limit) {
    return firstPage
        .thenCompose(page -> readOn(name, instance, page, new ArrayList<>(), limit))
        .exceptionallyCompose(failure ->
            failedFuture(
                Failures.isTooManyTombstones(failure) ? tooManyRemoved(name, failure) : failure));
  }

  private static StorageException tooManyRemoved(String name, Throwable failure) {
    return new TooManyTombstonesException(
        ("so many parked events of subscription '%s' were removed lately that Cassandra does not read the others (tombstone_failure_threshold)."
                + " Set gc_grace_seconds of the table parked_events to 86400, and try again a day after they were removed")
            .formatted(name),
        failure);
  }

  private CompletionStage<List<ParkedRow>> readOn(
      String name, int instance, AsyncResultSet page, List<ParkedRow> found, int limit) {
    for (Row row : page.currentPage()) {
      if (isWhole(row) && found.size() < limit) {
        found.add(parked(instance, row));
      }
    }
    return page.hasMorePages() && found.size() < limit
        ? requests
            .nextPage(page, "read the parked events of subscription '%s'", name)
            .thenCompose(next -> readOn(name, instance, next, found, limit))
        : completedFuture(found);
  }

  /**
   * Only a row that never reached a quorum can lack columns: earlier builds counted rows without
   * selecting columns, and their read repair may have spread a part of it.
   */
  private static boolean isWhole(Row row) {
    return !row.isNull("feed_offset") && !row.isNull("error") && !row.isNull("parked_at");
  }

  private static ParkedRow parked(int instance, Row row) {
    String partOffset = row.getString("part_offset"); // Only in rows from before schema version 8.
    return new ParkedRow(
        instance,
        requireNonNull(row.getString("stream_id"), "stream_id"),
        row.getLong("version"),
        requireNonNull(row.getUuid("generation"), "generation"),
        partOffset == null || partOffset.isEmpty()
            ? requireNonNull(row.getString("feed_offset"), "feed_offset")
            : partOffset,
        row.getInt("attempts"),
        requireNonNull(row.getString("error"), "error"),
        requireNonNull(row.getInstant("parked_at"), "parked_at"));
  }

  public CompletionStage<Void> delete(String name, ParkedRow event) {
    Object[] key = {name, event.instance(), event.streamId(), event.version(), event.generation()};
    return send("remove a parked event of", DELETE, key).thenApply(deleted -> null);
  }

  private CompletionStage<AsyncResultSet> send(
      String operation, TableStatement statement, Object... values) {
    Object subscription = values[0]; // Each statement binds the name first.
    return requests.send(
        statements.get(statement).bind(values), "%s subscription '%s'", operation, subscription);
  }

  /**
   * An event that a durable subscription could not handle and has parked.
   *
   * @param generation a new id each time that the event is parked; not the subscription's
   * @param offset the offset after the event, as a string
   * @param attempts how often the event was passed to the handler
   */
  public record ParkedRow(
      int instance,
      String streamId,
      long version,
      UUID generation,
      String offset,
      int attempts,
      String error,
      Instant parkedAt) {}
}

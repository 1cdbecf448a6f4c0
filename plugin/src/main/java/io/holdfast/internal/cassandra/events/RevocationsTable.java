// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static io.holdfast.internal.cassandra.events.RevocationsKeys.inboxOf;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.fence.Revocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The CQL for the table {@code revocations}, through which a writer learns that it is losing a
 * stream. Before writer B takes a stream from A, it puts a revocation into A's partition, its
 * <em>inbox</em>. A reads its inbox before it acknowledges a write, and almost always finds it
 * empty.
 *
 * <p>Readers also need to know whether a stream is being taken over. But nobody empties a dead
 * writer's inbox, which may get a row for each of its streams. So each revocation is copied to a
 * small partition for that writer and stream, which readers use instead. The column {@code
 * writer_id} is the key of both kinds of partition: the writer's id for an inbox, and a hash of
 * writer and stream ({@code inboxOf}) for the copies.
 *
 * <p>A revocation's map {@code streams} gives the revoked epoch for each persistence id. The writer
 * loses its ownership of the stream in that epoch and all earlier ones.
 */
public final class RevocationsTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "revocations",
          """
          CREATE TABLE IF NOT EXISTS %s.revocations (
            writer_id timeuuid,
            revocation_id timeuuid,
            streams frozen<map<text, bigint>>,
            PRIMARY KEY (writer_id, revocation_id))
          WITH read_repair = 'BLOCKING' AND gc_grace_seconds = 10800\
          """);

  // Each row is written once and deleted once, by writers whose clocks may differ. Fixed timestamps
  // order the two.
  private static final TableStatement INSERT =
      DEFINITION.statement(
          "INSERT INTO %s.revocations (writer_id, revocation_id, streams) VALUES (?, ?, ?)"
              + " USING TTL ? AND TIMESTAMP 1");
  private static final TableStatement DELETE =
      DEFINITION.statement(
          "DELETE FROM %s.revocations USING TIMESTAMP 2 WHERE writer_id = ? AND revocation_id = ?");
  private static final TableStatement SELECT =
      DEFINITION.statement("SELECT revocation_id, streams FROM %s.revocations WHERE writer_id = ?");

  private static final TableStatement SELECT_SEVERAL =
      DEFINITION.statement(
          "SELECT revocation_id, streams FROM %s.revocations WHERE writer_id IN ? LIMIT ?");

  private static final int TTL_SECONDS = Math.toIntExact(Revocation.RETENTION.toSeconds());

  private static final int PAGE_ROWS = 1_000;

  private final Requests requests;
  private final Statements statements;

  public RevocationsTable(Requests requests, Statements statements) {
    this.requests = requests;
    this.statements = statements;
  }

  /** Writes the readers' copies of a revocation, one per stream. */
  public CompletionStage<Void> insertCopies(UUID owner, Map<String, Long> streams) {
    return Stages.all(
        streams.entrySet(),
        stream -> insert(inboxOf(owner, stream.getKey()), Map.ofEntries(stream)));
  }

  /** The statement for a revocation without streams, which stops the writer altogether. */
  public static SimpleStatement notice(CassandraSettings settings, UUID writer) {
    return INSERT
        .with(settings)
        .setPositionalValues(List.of(writer, Uuids.timeBased(), Map.of(), TTL_SECONDS));
  }

  /** Writes a revocation to one partition. For an inbox, the key is the writer's id. */
  public CompletionStage<Void> insert(UUID key, Map<String, Long> streams) {
    return requests
        .send(
            statements.get(INSERT).bind(key, Uuids.timeBased(), streams, TTL_SECONDS),
            "revoke streams of writer %s",
            key)
        .thenApply(stored -> null);
  }

  /** Reads the copies for one stream of a writer. */
  public CompletionStage<List<Revocation>> read(UUID writer, String persistenceId) {
    return read(inboxOf(writer, persistenceId));
  }

  /**
   * Reads the copies for several streams. With a limit that is not above the size of a page,
   * Cassandra reads them in parallel. If the limit is reached, they are read again page by page.
   *
   * @param writers for each persistence id, the writer that may be losing the stream
   */
  public CompletionStage<List<Revocation>> read(Map<String, UUID> writers) {
    List<UUID> keys = new ArrayList<>(writers.size());
    writers.forEach((persistenceId, writer) -> keys.add(inboxOf(writer, persistenceId)));
    return readCopies(keys, PAGE_ROWS);
  }

  private CompletionStage<List<Revocation>> readCopies(List<UUID> keys, int limit) {
    return requests
        .readAll(
            statements.get(SELECT_SEVERAL).bind(keys, limit).setPageSize(PAGE_ROWS),
            () -> "read the revocations of %s streams".formatted(keys.size()))
        .thenCompose(rows ->
            rows.size() < limit
                ? completedFuture(rows.stream().map(RevocationsTable::revocation).toList())
                : readCopies(keys, Integer.MAX_VALUE));
  }

  /** Reads a whole partition. For an inbox, the key is the writer's id. */
  public CompletionStage<List<Revocation>> read(UUID key) {
    var select = statements.get(SELECT).bind(key).setPageSize(PAGE_ROWS);
    return requests
        .readPage(select, "read the revocations of writer %s", key)
        .thenCompose(page -> collectPages(key, page, List.of()));
  }

  private CompletionStage<List<Revocation>> collectPages(
      UUID key, AsyncResultSet page, List<Revocation> before) {
    if (page.remaining() == 0 && !page.hasMorePages()) {
      return completedFuture(before);
    }
    List<Revocation> all = new ArrayList<>(before);
    page.currentPage().forEach(row -> all.add(revocation(row)));
    return page.hasMorePages()
        ? requests
            .nextPage(page, "read the revocations of writer %s", key)
            .thenCompose(next -> collectPages(key, next, all))
        : completedFuture(all);
  }

  private static Revocation revocation(Row row) {
    UUID id = requireNonNull(row.getUuid("revocation_id"), "revocation_id");
    return new Revocation(
        id, requireNonNull(row.getMap("streams", String.class, Long.class), "streams"));
  }

  public CompletionStage<Void> delete(UUID writer, UUID revocation) {
    return requests
        .send(
            statements.get(DELETE).bind(writer, revocation),
            "delete a revocation of writer %s",
            writer)
        .thenApply(deleted -> null);
  }
}

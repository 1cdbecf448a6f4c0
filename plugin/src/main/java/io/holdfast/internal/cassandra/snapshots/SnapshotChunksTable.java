// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.snapshots;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Reservation;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code snapshot_chunks}, with a partition for each large snapshot. Each save has a new
 * id, so the write times are fixed: a deletion (2) hides even a late insert (1).
 */
public final class SnapshotChunksTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "snapshot_chunks",
          """
          CREATE TABLE IF NOT EXISTS %s.snapshot_chunks (
            snapshot_id timeuuid,
            chunk_nr int,
            payload blob,
            PRIMARY KEY (snapshot_id, chunk_nr))
          WITH read_repair = 'BLOCKING'\
          """);

  private static final TableStatement INSERT =
      DEFINITION.statement(
          "INSERT INTO %s.snapshot_chunks (snapshot_id, chunk_nr, payload) VALUES (?, ?, ?)"
              + " USING TIMESTAMP 1");
  private static final TableStatement SELECT =
      DEFINITION.statement(
          "SELECT payload FROM %s.snapshot_chunks WHERE snapshot_id = ? AND chunk_nr = ?");

  /** Lists a snapshot's chunks, without their large payloads. */
  public static final TableStatement SCAN =
      DEFINITION.scan("SELECT chunk_nr FROM %s.snapshot_chunks WHERE snapshot_id = ?");

  /** The snapshots that have chunks. */
  public static final TableStatement SCAN_IDS =
      DEFINITION.scan(
          "SELECT DISTINCT snapshot_id FROM %s.snapshot_chunks WHERE token(snapshot_id) > ?"
              + " AND token(snapshot_id) <= ?");

  private static final TableStatement DELETE =
      DEFINITION.statement(
          "DELETE FROM %s.snapshot_chunks USING TIMESTAMP 2 WHERE snapshot_id = ?");

  /** The most requests of one operation that are in flight at a time. */
  private static final int PARALLEL = 4;

  /** Chunks count twice, because they are copied when they are joined for the serializer. */
  static final long COPIES = 2;

  private final Requests requests;
  private final Statements statements;

  public SnapshotChunksTable(Requests requests, Statements statements) {
    this.requests = requests;
    this.statements = statements;
  }

  CompletionStage<Void> insert(
      String persistenceId, UUID id, int chunks, ByteString bytes, int chunkSize) {
    return forEach(
            chunks,
            chunk -> {
              int from = chunk * chunkSize;
              ByteString slice = bytes.slice(from, Math.min(from + chunkSize, bytes.size()));
              BoundStatement insert = statements.get(INSERT).bind(id, chunk, slice.asByteBuffer());
              return send("save a snapshot of", persistenceId, insert);
            })
        .whenComplete((done, failure) -> {
          if (failure != null) {
            // Nothing refers to these chunks. If their deletion fails, they do no harm.
            delete(persistenceId, id);
          }
        });
  }

  /**
   * All chunks joined; empty if one is missing.
   *
   * @param room the load's reserved memory. It grows once the first, largest chunk shows the size
   */
  CompletionStage<Optional<ByteString>> read(
      String persistenceId, UUID id, int chunks, Reservation room) {
    ByteBuffer[] found = new ByteBuffer[chunks];
    return readInto(found, persistenceId, id, 0)
        .thenCompose(first -> {
          if (found[0] == null) {
            return completedFuture(Optional.empty());
          }
          long bytes = COPIES * chunks * found[0].remaining();
          IntFunction<CompletionStage<Void>> readIfMissing =
              i -> found[i] == null ? readInto(found, persistenceId, id, i) : completedFuture(null);
          return grow(room, found, bytes)
              .thenCompose(granted -> forEach(chunks, readIfMissing))
              .thenApply(done -> join(found));
        });
  }

  /** Grows at once, or else waits. A waiting load must hold nothing, so it drops its chunk. */
  private static CompletionStage<Void> grow(
      Reservation room, @Nullable ByteBuffer[] found, long bytes) {
    if (room.resize(Need.of(bytes))) {
      return completedFuture(null);
    }
    found[0] = null;
    return room.reserve(Need.of(bytes));
  }

  private CompletionStage<Void> readInto(
      @Nullable ByteBuffer[] found, String persistenceId, UUID id, int chunk) {
    return send("load a snapshot of", persistenceId, statements.get(SELECT).bind(id, chunk))
        .thenAccept(result -> {
          Row row = result.one();
          if (row != null) {
            found[chunk] = row.getBytesUnsafe("payload");
          }
        });
  }

  private static Optional<ByteString> join(@Nullable ByteBuffer[] chunks) {
    ByteStringBuilder joined = ByteString.createBuilder();
    for (ByteBuffer chunk : chunks) {
      if (chunk == null) {
        return Optional.empty();
      }
      joined.append(ByteString.fromByteBuffer(chunk));
    }
    return Optional.of(joined.result());
  }

  CompletionStage<Void> delete(String persistenceId, UUID id) {
    return send("delete a snapshot of", persistenceId, statements.get(DELETE).bind(id))
        .thenApply(deleted -> null);
  }

  private CompletionStage<AsyncResultSet> send(
      String operation, String persistenceId, BoundStatement statement) {
    return requests.send(statement, "%s '%s'", operation, persistenceId);
  }

  /** Sends a request for each index below {@code count}, a few at a time. */
  static <T> CompletionStage<Void> forEach(int count, IntFunction<CompletionStage<T>> request) {
    return Stages.atATime(PARALLEL, IntStream.range(0, count).boxed().toList(), request::apply);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.snapshots;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.table.ObjectColumns;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.serialization.SerializedObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * The table {@code snapshots}, which {@link SnapshotWrites} and {@link SnapshotLoads} use. {@link
 * SnapshotChunksTable} has the chunks of large snapshots. Each save adds a row with a new id.
 */
public final class SnapshotsTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "snapshots",
          """
          CREATE TABLE IF NOT EXISTS %s.snapshots (
            persistence_id text,
            seq_nr bigint,
            snapshot_id timeuuid,
            timestamp timestamp,
            chunks int,
            ser_id int,
            ser_manifest text,
            payload blob,
            meta_ser_id int,
            meta_ser_manifest text,
            meta_payload blob,
            PRIMARY KEY (persistence_id, seq_nr, snapshot_id))
          WITH CLUSTERING ORDER BY (seq_nr DESC, snapshot_id DESC) AND read_repair = 'BLOCKING'\
          """);

  /**
   * All columns of a row. A read repairs only the columns that it selects, and only columns that
   * this read has repaired may be loaded.
   */
  private static final String COLUMNS =
      "seq_nr, snapshot_id, timestamp, chunks, ser_id, ser_manifest, payload, meta_ser_id,"
          + " meta_ser_manifest, meta_payload";

  private static final TableStatement INSERT =
      DEFINITION.statement(
          "INSERT INTO %s.snapshots (persistence_id, seq_nr, snapshot_id, timestamp, chunks, ser_id,"
              + " ser_manifest, payload, meta_ser_id, meta_ser_manifest, meta_payload)"
              + " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) USING TIMESTAMP ?");
  private static final TableStatement SELECT_KEYS =
      DEFINITION.statement(
          "SELECT seq_nr, snapshot_id, timestamp, chunks, writetime(timestamp) FROM %s.snapshots"
              + " WHERE persistence_id = ? AND seq_nr >= ? AND seq_nr <= ?");
  private static final TableStatement SELECT_LATEST =
      DEFINITION.statement(
          "SELECT "
              + COLUMNS
              + " FROM %s.snapshots WHERE persistence_id = ? AND seq_nr >= ? AND seq_nr <= ? LIMIT 1");
  private static final TableStatement SELECT =
      DEFINITION.statement(
          "SELECT "
              + COLUMNS
              + " FROM %s.snapshots WHERE persistence_id = ? AND seq_nr = ? AND snapshot_id = ?");

  private static final String SCAN_KEYS =
      "SELECT persistence_id, seq_nr, snapshot_id, timestamp, chunks, writetime(timestamp)"
          + " FROM %s.snapshots WHERE token(persistence_id) > ? AND token(persistence_id) <= ?";

  /** The keys of all snapshots. */
  public static final TableStatement SCAN = DEFINITION.scan(SCAN_KEYS);

  /** The keys of each actor's latest snapshot. */
  public static final TableStatement SCAN_LATEST =
      DEFINITION.scan(SCAN_KEYS + " PER PARTITION LIMIT 1");

  private static final TableStatement DELETE =
      DEFINITION.statement(
          "DELETE FROM %s.snapshots USING TIMESTAMP ?"
              + " WHERE persistence_id = ? AND seq_nr = ? AND snapshot_id = ?");
  private static final TableStatement DELETE_BETWEEN =
      DEFINITION.statement(
          "DELETE FROM %s.snapshots USING TIMESTAMP ?"
              + " WHERE persistence_id = ? AND seq_nr > ? AND seq_nr < ?");
  private static final TableStatement DELETE_BEFORE =
      DEFINITION.statement(
          "DELETE FROM %s.snapshots USING TIMESTAMP ?"
              + " WHERE persistence_id = ? AND seq_nr = ? AND snapshot_id < ?");

  private static final int KEYS_TO_A_PAGE = 20;

  /** A row that was found, without its content. */
  public record Found(SnapshotKey key, long writeTime) {}

  private final Requests requests;
  private final Statements statements;

  public SnapshotsTable(Requests requests, Statements statements) {
    this.requests = requests;
    this.statements = statements;
  }

  /** Adds a row. If the snapshot has chunks, the row has none of its bytes. */
  CompletionStage<Void> insert(SnapshotRow snapshot, SnapshotKey key, long writeTime) {
    return send("save a snapshot of", snapshot.persistenceId(), bind(snapshot, key, writeTime))
        .thenApply(stored -> null);
  }

  @SuppressWarnings("CheckReturnValue") // the driver's builder changes in place
  private BoundStatement bind(SnapshotRow snapshot, SnapshotKey key, long writeTime) {
    BoundStatementBuilder bound =
        statements
            .get(INSERT)
            .boundStatementBuilder()
            .setString("persistence_id", snapshot.persistenceId())
            .setLong("seq_nr", key.sequenceNr())
            .setUuid("snapshot_id", key.id())
            .setInstant("timestamp", key.savedAt())
            .setInt("chunks", key.chunks())
            .setInt("ser_id", snapshot.snapshot().serializerId())
            .setString("ser_manifest", snapshot.snapshot().manifest())
            .setLong("[timestamp]", writeTime); // The marker of USING TIMESTAMP
    if (key.chunks() == 0) {
      bound.setBytesUnsafe("payload", snapshot.snapshot().bytes().asByteBuffer());
    }
    SerializedObject metadata = snapshot.metadata();
    if (metadata != null) {
      ObjectColumns.bindMetadata(bound, metadata);
    }
    return bound.build();
  }

  /** The row with the highest sequence number and id in the range; empty if there is none. */
  CompletionStage<List<Row>> readLatest(String persistenceId, SnapshotCriteria criteria) {
    return SplitReads.read(
        Math.max(0, criteria.minSequenceNr()),
        criteria.maxSequenceNr(),
        /* limit= */ 1,
        (from, to) -> {
          BoundStatement select = statements.get(SELECT_LATEST).bind(persistenceId, from, to);
          return query("load a snapshot of", persistenceId, select, /* canSplit= */ from < to)
              .thenApply(SnapshotsTable::first);
        });
  }

  CompletionStage<List<Row>> read(String persistenceId, SnapshotKey key) {
    BoundStatement select = statements.get(SELECT).bind(persistenceId, key.sequenceNr(), key.id());
    return send("load a snapshot of", persistenceId, select).thenApply(SnapshotsTable::first);
  }

  private static List<Row> first(AsyncResultSet result) {
    Row row = result.one();
    return row == null ? List.of() : List.of(row);
  }

  /** Whether the row has all columns that every save writes. */
  static boolean isWhole(Row row) {
    return !row.isNull("timestamp")
        && !row.isNull("chunks")
        && !row.isNull("ser_id")
        && (row.getInt("chunks") > 0 || !row.isNull("payload"));
  }

  /** The bytes of a snapshot without chunks. */
  static ByteString bytes(Row row) {
    return ObjectColumns.bytes(row.getBytesUnsafe("payload"));
  }

  static SnapshotRow snapshot(String persistenceId, Row row, ByteString bytes) {
    SnapshotKey key = SnapshotKey.of(row);
    return new SnapshotRow(
        persistenceId,
        key.sequenceNr(),
        Objects.requireNonNull(key.savedAt(), "timestamp").toEpochMilli(),
        new SerializedObject(row.getInt("ser_id"), ObjectColumns.text(row, "ser_manifest"), bytes),
        ObjectColumns.metadata(row));
  }

  CompletionStage<Void> delete(String persistenceId, SnapshotKey key, long writeTime) {
    BoundStatement delete =
        statements.get(DELETE).bind(writeTime, persistenceId, key.sequenceNr(), key.id());
    return send("delete a snapshot of", persistenceId, delete).thenApply(deleted -> null);
  }

  /** Deletes the rows between two sequence numbers, both exclusive. */
  CompletionStage<Void> deleteBetween(
      String persistenceId, long after, long before, long writeTime) {
    BoundStatement delete =
        statements.get(DELETE_BETWEEN).bind(writeTime, persistenceId, after, before);
    return send("delete snapshots of", persistenceId, delete).thenApply(deleted -> null);
  }

  /** Deletes the rows with that sequence number and a lower id. */
  CompletionStage<Void> deleteBefore(
      String persistenceId, long sequenceNr, UUID id, long writeTime) {
    BoundStatement delete =
        statements.get(DELETE_BEFORE).bind(writeTime, persistenceId, sequenceNr, id);
    return send("delete a snapshot of", persistenceId, delete).thenApply(deleted -> null);
  }

  /** The first snapshots that match, the latest first. */
  public CompletionStage<List<Found>> find(
      String persistenceId, SnapshotCriteria criteria, int limit) {
    return find(persistenceId, criteria, limit, Set.of());
  }

  /** The same without the snapshots that have one of the given ids. */
  CompletionStage<List<Found>> find(
      String persistenceId, SnapshotCriteria criteria, int limit, Set<UUID> passedOver) {
    boolean needsOneRow = limit == 1 && !criteria.hasTimeBounds();
    int pageSize = needsOneRow ? 1 : KEYS_TO_A_PAGE;
    return SplitReads.read(
        Math.max(0, criteria.minSequenceNr()),
        criteria.maxSequenceNr(),
        limit,
        (from, to) -> {
          BoundStatement select =
              statements.get(SELECT_KEYS).bind(persistenceId, from, to).setPageSize(pageSize);
          return query("find snapshots of", persistenceId, select, /* canSplit= */ from < to)
              .thenCompose(page ->
                  collect(persistenceId, criteria, limit, passedOver, page, new ArrayList<>()));
        });
  }

  private CompletionStage<List<Found>> collect(
      String persistenceId,
      SnapshotCriteria criteria,
      int limit,
      Set<UUID> passedOver,
      AsyncResultSet page,
      List<Found> found) {
    for (Row row : page.currentPage()) {
      SnapshotKey key = SnapshotKey.of(row);
      if (key.matches(criteria) && !passedOver.contains(key.id())) {
        found.add(new Found(key, row.getLong("writetime(timestamp)")));
        if (found.size() == limit) {
          return completedFuture(found);
        }
      }
    }
    return page.hasMorePages()
        ? requests
            .nextPage(page, "find snapshots of '%s'", persistenceId)
            .thenCompose(next -> collect(persistenceId, criteria, limit, passedOver, next, found))
        : completedFuture(found);
  }

  private CompletionStage<AsyncResultSet> send(
      String operation, String persistenceId, BoundStatement statement) {
    return requests.send(statement, "%s '%s'", operation, persistenceId);
  }

  /** If its range can be split, a query that is too large is left to {@link SplitReads}. */
  private CompletionStage<AsyncResultSet> query(
      String operation, String persistenceId, BoundStatement select, boolean canSplit) {
    return canSplit
        ? requests.sendDivisible(select, () -> "%s '%s'".formatted(operation, persistenceId))
        : send(operation, persistenceId, select);
  }

  /**
   * Reads a range of sequence numbers in halves if Cassandra refuses the whole range, because it is
   * too large or has too many tombstones (tombstone_failure_threshold).
   */
  private static final class SplitReads {
    private SplitReads() {}

    /**
     * The items that are found in the range, the highest first.
     *
     * @param limit how many items are wanted; lower halves are not read once these are found
     * @param query reads from the first to the second sequence number, both inclusive
     */
    static <T> CompletionStage<List<T>> read(
        long from, long to, int limit, BiFunction<Long, Long, CompletionStage<List<T>>> query) {
      return query
          .apply(from, to)
          .exceptionallyCompose(failure ->
              from < to
                      && (Failures.isTooManyTombstones(failure) || Failures.mayBeTooLarge(failure))
                  ? halves(from, to, limit, query)
                  : CompletableFuture.failedFuture(Stages.unwrap(failure)));
    }

    private static <T> CompletionStage<List<T>> halves(
        long from, long to, int limit, BiFunction<Long, Long, CompletionStage<List<T>>> query) {
      long middle = middle(from, to);
      return read(middle, to, limit, query)
          .thenCompose(upper ->
              upper.size() >= limit
                  ? completedFuture(upper)
                  : read(from, middle - 1, limit - upper.size(), query)
                      .thenApply(lower -> Stream.concat(upper.stream(), lower.stream()).toList()));
    }

    /**
     * A number above {@code from}, up to {@code to}, at which to split the range. An open range
     * ends at {@code Long.MAX_VALUE}, far above the numbers in use. So a wide range is split at the
     * middle bit length: 0 to 2^63 at 2^30.
     */
    private static long middle(long from, long to) {
      int low = bitLength(from);
      int high = bitLength(to);
      return high - low > 1 ? 1L << ((low + high) / 2 - 1) : from + (to - from + 1) / 2;
    }

    private static int bitLength(long number) {
      return Long.SIZE - Long.numberOfLeadingZeros(number);
    }
  }
}

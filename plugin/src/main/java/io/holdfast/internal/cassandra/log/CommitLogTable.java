// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.type.codec.TypeCodec;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import io.holdfast.internal.DamageException;
import io.holdfast.internal.cassandra.session.Requests;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.writerlog.LogBegin;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.SilentWriters.Silence;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code commit_log}: each writer's rows, in partitions of ten thousand. If the first
 * rows of a log were deleted, it has a row at position 0 that says where it begins.
 */
@SuppressWarnings("CheckReturnValue") // the driver's builders change in place
public final class CommitLogTable {
  private static final String HEAD_COLUMNS =
      "position, batch_entries, settled_to, voided, after, adopted_entries, deletable_to, logged_at,"
          + " batches, adopted, entry_lanes, ";
  private static final String COLUMNS = HEAD_COLUMNS + "lane_entries";

  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "commit_log",
          """
          CREATE TABLE IF NOT EXISTS %s.commit_log (
            writer_id timeuuid,
            bucket bigint,
            position bigint,
            batches frozen<list<tuple<text, bigint, bigint, bigint, set<text>, set<text>>>>,
            settled_to bigint,
            voided frozen<map<bigint, set<int>>>,
            after frozen<map<timeuuid, bigint>>,
            adopted frozen<list<tuple<text, bigint, bigint, bigint, set<text>, set<text>>>>,
            logged_at timestamp,
            batch_entries blob,
            adopted_entries blob,
            deletable_to bigint,
            entry_lanes blob,
            lane_entries map<bigint, blob>,
            PRIMARY KEY ((writer_id, bucket), position))
          WITH read_repair = 'BLOCKING'"""
              + TableDefinition.COMPACTION,
          "batch_entries blob",
          "adopted_entries blob",
          "deletable_to bigint",
          "entry_lanes blob",
          "lane_entries map<bigint, blob>");

  /**
   * Nodes only ever overwrite a row by itself, with the write time 1, except for the one at 0. See
   * also {@link #replace}.
   */
  private static final TableStatement INSERT =
      DEFINITION.statement(
          "INSERT INTO %s.commit_log (writer_id, bucket, position, batch_entries, settled_to, voided,"
              + " after, adopted_entries, deletable_to, logged_at, entry_lanes, lane_entries)"
              + " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) USING TIMESTAMP ?");

  private static final TableStatement DELETE =
      DEFINITION.statement(
          "DELETE FROM %s.commit_log USING TIMESTAMP 2"
              + " WHERE writer_id = ? AND bucket = ? AND position > 0 AND position < ?");

  private static final String SELECT_FROM =
      "SELECT "
          + COLUMNS
          + " FROM %s.commit_log WHERE writer_id = ? AND bucket = ? AND position >= ?";

  private static final LaneQuery SELECT =
      LaneQuery.of(
          DEFINITION,
          "SELECT " + HEAD_COLUMNS,
          "lane_entries",
          " FROM %s.commit_log WHERE writer_id = ? AND bucket = ? AND position >= ? AND position < ?");
  private static final TableStatement SCAN = DEFINITION.scan(SELECT_FROM);
  private static final TableStatement SELECT_ONE =
      DEFINITION.statement(
          "SELECT "
              + COLUMNS
              + " FROM %s.commit_log WHERE writer_id = ? AND bucket = ? AND position = ?");
  private static final TableStatement SELECT_LAST =
      DEFINITION.statement(
          "SELECT "
              + COLUMNS
              + " FROM %s.commit_log WHERE writer_id = ? AND bucket = ? AND position < ?"
              + " ORDER BY position DESC LIMIT 1");

  // Rows are read by position, since readers of the feed read thousands within a second.
  private static final int POSITION = Columns.indexOf("position", COLUMNS);
  private static final int ENTRIES = Columns.indexOf("batch_entries", COLUMNS);
  private static final int FORMER_ENTRIES = Columns.indexOf("batches", COLUMNS);
  private static final int SETTLED_TO = Columns.indexOf("settled_to", COLUMNS);
  private static final int VOIDED = Columns.indexOf("voided", COLUMNS);
  private static final int AFTER = Columns.indexOf("after", COLUMNS);
  private static final int ADOPTED = Columns.indexOf("adopted_entries", COLUMNS);
  private static final int FORMER_ADOPTED = Columns.indexOf("adopted", COLUMNS);
  private static final int DELETABLE_TO = Columns.indexOf("deletable_to", COLUMNS);
  private static final int LOGGED_AT = Columns.indexOf("logged_at", COLUMNS);
  private static final int ENTRY_LANES = Columns.indexOf("entry_lanes", COLUMNS);
  private static final int LANE_ENTRIES = Columns.indexOf("lane_entries", COLUMNS);

  public static final long BUCKET_SIZE = 10_000;

  /** The position of the row that says where the log begins. */
  private static final long BEGIN = LogRow.FIRST_POSITION - 1;

  /** From this row of a bucket on, the next bucket may have rows. */
  private static final long ALMOST_FULL = 9_000;

  /** The position of the row with the limit of a closed log. It is alone in its partition. */
  private static final long LIMIT = -BUCKET_SIZE;

  private static final int MAX_PAGE_ROWS = 100;

  /** The most bytes in a page, if its rows are like the largest ones that were read recently. */
  private static final int PAGE_BYTES = 4 << 20;

  /** The most bytes in a page, except for single entries that are larger than a row should be. */
  public static final int MAX_PAGE_BYTES = MAX_PAGE_ROWS * LogRow.MAX_BYTES;

  // Created once, since the driver would look them up for each row. Not static: PrintSchema
  // initializes this class, and its output would have debug messages of the driver.
  private final TypeCodec<Map<Long, Set<Integer>>> voidedType =
      TypeCodecs.mapOf(TypeCodecs.BIGINT, TypeCodecs.setOf(TypeCodecs.INT));
  private final TypeCodec<Map<UUID, Long>> afterType =
      TypeCodecs.mapOf(TypeCodecs.TIMEUUID, TypeCodecs.BIGINT);

  private final TypeCodec<Map<Long, ByteBuffer>> cellsType =
      TypeCodecs.mapOf(TypeCodecs.BIGINT, TypeCodecs.BLOB);

  private final Requests requests;

  private final Statements statements;
  private final LargestLately largestRow = new LargestLately();

  public CommitLogTable(Requests requests, Statements statements) {
    this.requests = requests;
    this.statements = statements;
  }

  public CompletionStage<Void> insert(UUID writer, LogRow row) {
    return insert(writer, row, 1);
  }

  /** Stores the entries by {@linkplain Lanes lane}. Attempts for one row may differ in this. */
  public CompletionStage<Void> insertByLane(UUID writer, LogRow row) {
    return insert(writer, row, 1, true);
  }

  /**
   * Replaces a row by one with more voided entries. If this is done twice, the row with more of
   * them remains, since Cassandra prefers the longer map. The write time is that of a deletion, so
   * that a deletion still hides the row. Only for a time in which no node runs: a reader may have
   * taken these entries.
   */
  public CompletionStage<Void> replace(UUID writer, LogRow row) {
    return insert(writer, row, 2);
  }

  private CompletionStage<Void> insert(UUID writer, LogRow row, long writeTime) {
    return insert(writer, row, writeTime, false);
  }

  private CompletionStage<Void> insert(UUID writer, LogRow row, long writeTime, boolean byLane) {
    BoundStatementBuilder bound =
        statements
            .get(INSERT)
            .boundStatementBuilder()
            .setUuid("writer_id", writer)
            .setLong("bucket", row.position() / BUCKET_SIZE)
            .setLong("position", row.position())
            .setLong("settled_to", row.settledTo())
            .set("voided", row.voided(), voidedType)
            .set("after", row.after(), afterType)
            .setByteBuffer("adopted_entries", LogEntries.encode(row.adopted()))
            .setLong("deletable_to", row.deletableTo())
            .setInstant("logged_at", row.loggedAt())
            .setLong("[timestamp]", writeTime);
    if (byLane && !row.entries().isEmpty()) {
      LaneEntries lanes = LaneEntries.encode(row);
      bound
          .setByteBuffer("entry_lanes", lanes.order())
          .set("lane_entries", lanes.cells(), cellsType);
    } else {
      bound.setByteBuffer("batch_entries", LogEntries.encode(row.entries(), row.position()));
    }
    return requests
        .send(bound.build(), "write row %d of the log of writer %s", row.position(), writer)
        .thenApply(stored -> null);
  }

  /**
   * Reads up to a page of rows without gaps. The range ends where such a page does. Otherwise
   * Cassandra would search the rest of the partition if the first rows are deleted, row by row as
   * long as it has not compacted them.
   */
  public CompletionStage<LogPage> read(UUID writer, long from) {
    return read(writer, from, Lanes.ALL);
  }

  /**
   * The same with only the entries of some lanes. This does not make a row with other entries
   * durable: use it only when it is final.
   */
  public CompletionStage<LogPage> read(UUID writer, long from, Lanes lanes) {
    long fitting = PAGE_BYTES / Math.max(1, largestRow.bytes());
    int rows = (int) Math.max(1, Math.min(MAX_PAGE_ROWS, fitting));
    BoundStatement select =
        SELECT
            .bind(statements, lanes, writer, from / BUCKET_SIZE, from, from + rows)
            .setPageSize(rows);
    return requests
        .readPage(select, "read the log of writer %s", writer)
        .thenCompose(
            page -> {
              LogPage first =
                  page(writer, page.currentPage(), page.hasMorePages(), from, rows, lanes);
              // After a gap at the start, the read would end without the rows that explain it.
              return first.rows().isEmpty() && page.hasMorePages()
                  ? requests
                      .readRest(page, () -> "read the log of writer " + writer)
                      .thenApply(rest -> page(writer, rest, false, from, rows, lanes).storedTo())
                      .thenApply(to -> new LogPage(List.of(), true, Math.max(to, first.storedTo())))
                  : completedFuture(first);
            });
  }

  /**
   * Records that a part of all streams was searched for unlogged batches of a silent writer, in an
   * empty row at a position that no log has.
   *
   * @param part 0–99
   */
  public CompletionStage<Void> recordSwept(Silence silence, int part) {
    long position = sweptPosition(silence, part);
    return insert(
        silence.writer(),
        new LogRow(position, List.of(), 0, Map.of(), Map.of(), List.of(), 0, silence.heartbeat()));
  }

  /** Whether any node has called {@link #recordSwept}. */
  public CompletionStage<Boolean> isSwept(Silence silence, int part) {
    return contains(silence.writer(), sweptPosition(silence, part));
  }

  /** The write time falls as the limit rises, so that the lowest one remains. */
  public CompletionStage<Void> limit(UUID writer, long position) {
    return insert(
        writer,
        new LogRow(LIMIT, List.of(), position, Map.of(), Map.of(), List.of(), 0, Instant.EPOCH),
        1_000_000_000_000_000L - position);
  }

  public CompletionStage<Long> readLimit(UUID writer) {
    return readOne(writer, LIMIT)
        .thenApply(row -> row.map(LogRow::settledTo).orElse(Long.MAX_VALUE));
  }

  /** Each silence has a negative bucket of its own. */
  private static long sweptPosition(Silence silence, int part) {
    long bucket = Math.abs(silence.heartbeat().toEpochMilli()) + 1;
    return -(bucket * BUCKET_SIZE + silence.stage() * 100L + part);
  }

  /** Whether there is a complete row at that position. */
  public CompletionStage<Boolean> contains(UUID writer, long position) {
    return readOne(writer, position).thenApply(Optional::isPresent);
  }

  /**
   * The first position from that one on that has a complete row, in the same bucket. Only for
   * {@code KeyspaceReader}, since it may pass over all deleted rows of the bucket.
   */
  public CompletionStage<OptionalLong> find(UUID writer, long from) {
    return requests
        .send(
            statements.get(SCAN).bind(writer, from / BUCKET_SIZE, from).setPageSize(1),
            "search the log of writer %s",
            writer)
        .thenCompose(
            page -> {
              Row row = page.one();
              if (row == null) {
                return completedFuture(OptionalLong.empty());
              }
              long position = row.getLong(POSITION);
              return isWhole(row)
                  ? completedFuture(OptionalLong.of(position))
                  : find(writer, position + 1);
            });
  }

  /** The rows of the first page, up to the first gap or the first incomplete row. */
  private LogPage page(
      UUID writer, Iterable<Row> page, boolean hasMore, long from, int maxRows, Lanes lanes) {
    List<LogRow> rows = new ArrayList<>();
    int largest = 0;
    long storedTo = 0;
    for (Row row : page) {
      largest = Math.max(largest, Columns.sizeOf(row));
      if (row.getLong(POSITION) == from + rows.size() && isComplete(row, lanes)) {
        rows.add(row(writer, row));
      } else if (isComplete(row, lanes)) {
        storedTo = Math.max(storedTo, row.getLong(SETTLED_TO));
      }
    }
    largestRow.saw(largest);
    boolean isFull = rows.size() == maxRows || hasMore;
    boolean endsBucket = (from + rows.size()) % BUCKET_SIZE == 0;
    return new LogPage(rows, rows.isEmpty() || !(isFull || endsBucket), storedTo);
  }

  public CompletionStage<LogBegin> readBegin(UUID writer) {
    return readOne(writer, BEGIN)
        .thenApply(
            row ->
                row.map(begin -> new LogBegin(begin.settledTo(), begin.loggedAt()))
                    .orElse(LogBegin.FIRST));
  }

  private CompletionStage<Optional<LogRow>> readOne(UUID writer, long position) {
    return requests
        .send(
            statements.get(SELECT_ONE).bind(writer, position / BUCKET_SIZE, position),
            "read row %d of the log of writer %s",
            position,
            writer)
        .thenApply(
            page ->
                Optional.ofNullable(page.one())
                    .filter(CommitLogTable::isWhole)
                    .map(row -> row(writer, row)));
  }

  /**
   * Stores where the log begins, in the row at position 0. That row has the position as its write
   * time, so that the highest one remains.
   */
  public CompletionStage<Void> beginAt(UUID writer, long position) {
    return readOne(writer, position - 1)
        .thenCompose(
            last ->
                last.isEmpty()
                    ? completedFuture(null)
                    : insert(writer, begin(position, last.get().loggedAt()), position));
  }

  private static LogRow begin(long position, Instant loggedAt) {
    return new LogRow(
        BEGIN, List.of(), position, Map.of(), Map.of(), List.of(), position, loggedAt);
  }

  /**
   * Deletes the rows below a position, one partition after the other, the lowest first. So if the
   * last one is gone, all are. The copies at these positions go before them.
   */
  public CompletionStage<Void> delete(UUID writer, long to, EventCopiesTable copies) {
    if (to <= LogRow.FIRST_POSITION) {
      return completedFuture(null);
    }
    return readOne(writer, to - 1)
        .thenCompose(
            last ->
                last.isEmpty()
                    ? completedFuture(null)
                    : firstBucket(writer, 0, (to - 1) / BUCKET_SIZE)
                        // The deletion of the bucket before may have reached too few replicas.
                        .thenCompose(
                            bucket -> delete(writer, Math.max(0, bucket - 1), to, copies)));
  }

  private CompletionStage<Void> delete(UUID writer, long bucket, long to, EventCopiesTable copies) {
    long end = Math.min(to, (bucket + 1) * BUCKET_SIZE);
    return copies
        .delete(writer, bucket * BUCKET_SIZE, end)
        .thenCompose(
            deleted ->
                requests.send(
                    statements.get(DELETE).bind(writer, bucket, end),
                    "delete rows of the log of writer %s",
                    writer))
        .thenCompose(
            deleted -> end == to ? completedFuture(null) : delete(writer, bucket + 1, to, copies));
  }

  /**
   * The first bucket that has rows. All from there to {@code high} have some, and each of them but
   * {@code high} is full. So a bucket is empty if its last row is gone.
   */
  private CompletionStage<Long> firstBucket(UUID writer, long low, long high) {
    if (low == high) {
      return completedFuture(low);
    }
    long middle = (low + high) / 2;
    return contains(writer, (middle + 1) * BUCKET_SIZE - 1)
        .thenCompose(
            hasRows ->
                hasRows ? firstBucket(writer, low, middle) : firstBucket(writer, middle + 1, high));
  }

  /**
   * The first position without a row. The last row settles the log up to a position, and all rows
   * below that position are stored. From there on, the rows are read with all columns, so that
   * those that count stay readable.
   */
  public CompletionStage<Long> readEnd(UUID writer) {
    return readBegin(writer)
        .thenCompose(
            begin ->
                gallop(writer, 0, begin.position() / BUCKET_SIZE - 1, 1)
                    .thenCompose(
                        settledTo -> readToEnd(writer, Math.max(begin.position(), settledTo))));
  }

  /**
   * The same in one request if the log is idle.
   *
   * @param near a position that the log has recently had as its end
   */
  public CompletionStage<Long> readEnd(UUID writer, long near) {
    return requests
        .send(
            statements.get(SELECT_LAST).bind(writer, near / BUCKET_SIZE, Long.MAX_VALUE),
            "read the end of the log of writer %s",
            writer)
        .thenCompose(
            page -> {
              Row last = page.one();
              long position = last == null ? BEGIN : last.getLong(POSITION);
              if (last == null
                  || position <= BEGIN
                  || position % BUCKET_SIZE >= ALMOST_FULL
                  || !isWhole(last)) {
                return readEnd(writer);
              }
              long settledTo = last.getLong(SETTLED_TO);
              return settledTo == position
                  ? completedFuture(position + 1)
                  : readBegin(writer)
                      .thenCompose(
                          begin -> readToEnd(writer, Math.max(begin.position(), settledTo)));
            });
  }

  private CompletionStage<Long> readToEnd(UUID writer, long from) {
    return read(writer, from)
        .thenCompose(
            page -> {
              long end = from + page.rows().size();
              return page.isLast() ? completedFuture(end) : readToEnd(writer, end);
            });
  }

  /**
   * Searches for the last bucket. A bucket is begun when the previous one is full, or almost full.
   */
  private CompletionStage<Long> gallop(UUID writer, long settledTo, long bucket, long step) {
    return readSettledTo(writer, bucket + step, Long.MAX_VALUE)
        .thenCompose(
            found -> {
              if (found > 0) {
                return gallop(writer, found, bucket + step, step * 2);
              }
              return step > 1 ? gallop(writer, settledTo, bucket, 1) : completedFuture(settledTo);
            });
  }

  /** The position to which the last row of a bucket settles the log; 0 if the bucket has no row. */
  private CompletionStage<Long> readSettledTo(UUID writer, long bucket, long before) {
    return requests
        .send(
            statements.get(SELECT_LAST).bind(writer, bucket, before),
            "read the end of the log of writer %s",
            writer)
        .thenCompose(
            page -> {
              Row last = page.one();
              if (last == null) {
                return completedFuture(0L);
              }
              return isWhole(last)
                  ? completedFuture(last.getLong(SETTLED_TO))
                  : readSettledTo(writer, bucket, last.getLong(POSITION));
            });
  }

  /**
   * Whether the row is complete. A row that was stored at quorum is always read completely. For
   * other rows, builds before schema version 3 may have left a replica with only the position, or
   * with only the columns that they knew. A read of some lanes may leave only these. Every complete
   * row has its entries and its adopted batches, in the columns of its build, even if they are
   * empty.
   */
  private static boolean isWhole(Row row) {
    return isComplete(row, Lanes.ALL);
  }

  private static boolean isComplete(Row row, Lanes selected) {
    ByteBuffer order = laneOrder(row);
    return !row.isNull(LOGGED_AT)
        && (order == null
            ? !(row.isNull(ENTRIES) && row.isNull(FORMER_ENTRIES))
            : LaneEntries.isComplete(order, cells(row), selected))
        && !(row.isNull(ADOPTED) && row.isNull(FORMER_ADOPTED));
  }

  /** Null unless the row's entries are stored by lane. */
  private static @Nullable ByteBuffer laneOrder(Row row) {
    return row.isNull(ENTRIES) ? row.getBytesUnsafe(ENTRY_LANES) : null;
  }

  private static Cells cells(Row row) {
    return Cells.of(row, LANE_ENTRIES, row.size());
  }

  private LogRow row(UUID writer, Row row) {
    return new LogRow(
        row.getLong(POSITION),
        entries(writer, row, ENTRIES, FORMER_ENTRIES),
        row.getLong(SETTLED_TO),
        requireNonNull(row.get(VOIDED, voidedType), "voided"),
        requireNonNull(row.get(AFTER, afterType), "after"),
        entries(writer, row, ADOPTED, FORMER_ADOPTED),
        row.getLong(DELETABLE_TO),
        requireNonNull(row.getInstant(LOGGED_AT), "logged_at"));
  }

  /** Rows of earlier builds have the same bytes in a column of another type. */
  private static List<LogEntry> entries(UUID writer, Row row, int column, int formerColumn) {
    long position = row.getLong(POSITION);
    ByteBuffer order = column == ENTRIES ? laneOrder(row) : null;
    try {
      return order != null
          ? LaneEntries.decode(order, cells(row), writer, position)
          : LogEntries.decode(
              row.getBytesUnsafe(row.isNull(column) ? formerColumn : column), writer, position);
    } catch (BufferUnderflowException malformed) {
      throw new DamageException(
          null,
          "row %s of the log of writer %s in the table 'commit_log' was changed after it was written: its entries are malformed. Restore the row from a backup, or begin with FeedOffset.streamsFirst, which needs no earlier rows"
              .formatted(position, writer));
    }
  }
}

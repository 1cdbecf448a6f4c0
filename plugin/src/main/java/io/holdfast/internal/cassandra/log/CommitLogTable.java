// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static io.holdfast.internal.cassandra.log.CommitLogKeys.BEGIN;
import static io.holdfast.internal.cassandra.log.CommitLogKeys.BUCKET_SIZE;
import static io.holdfast.internal.cassandra.log.CommitLogKeys.LIMIT;
import static io.holdfast.internal.cassandra.log.CommitLogKeys.SEAL;
import static io.holdfast.internal.cassandra.log.CommitLogKeys.bucketOf;
import static io.holdfast.internal.cassandra.log.CommitLogKeys.sweptPosition;
import static io.holdfast.internal.cassandra.log.LogColumns.COLUMNS;
import static io.holdfast.internal.cassandra.log.LogColumns.HEAD_COLUMNS;
import static io.holdfast.internal.cassandra.log.LogColumns.POSITION;
import static io.holdfast.internal.cassandra.log.LogColumns.isByLane;
import static io.holdfast.internal.cassandra.log.LogColumns.isComplete;
import static io.holdfast.internal.cassandra.log.LogColumns.isWhole;
import static io.holdfast.internal.cassandra.log.LogColumns.settledTo;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.memory.RecentEntries;
import io.holdfast.internal.writerlog.LogBegin;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.Seal;
import io.holdfast.internal.writerlog.SuspectedWriters.Suspicion;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The CQL for the table {@code commit_log}, which holds the writer logs from which the feed is
 * read. It is unrelated to Cassandra's own commit log. Each writer's {@link LogRow}s are numbered
 * from 1, in partitions (buckets) of ten thousand. Rows may arrive out of order, but all below a
 * row's {@code settled_to} are stored. Positions below 1 hold metadata about the log, in the
 * columns of an ordinary row; see {@link CommitLogKeys}.
 *
 * <p>A row has one of two layouts. The plain one has a column per field. The other groups the
 * entries by <em>lane</em>, a share of the streams, so that a node can read only the lanes that it
 * needs. It uses just {@code lane_header} and {@code lane_entries}, with a cell per lane.
 *
 * <p>A read repair may leave only some cells of a row on a replica. A row is called complete if it
 * has all cells of the selected lanes, and whole if it has those of all lanes.
 */
@SuppressWarnings("CheckReturnValue") // the driver's builders change in place
public final class CommitLogTable {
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
            lane_header blob,
            lane_entries map<bigint, blob>,
            PRIMARY KEY ((writer_id, bucket), position))
          WITH read_repair = 'BLOCKING'\
          """
              + TableDefinition.COMPACTION,
          "batch_entries blob",
          "adopted_entries blob",
          "deletable_to bigint",
          "lane_header blob",
          "lane_entries map<bigint, blob>");

  /** A retry writes the same row with the same write time. Only {@link #replace} changes one. */
  private static final TableStatement INSERT =
      DEFINITION.statement(
          "INSERT INTO %s.commit_log (writer_id, bucket, position, batch_entries, settled_to, voided,"
              + " after, adopted_entries, deletable_to, logged_at, lane_header, lane_entries)"
              + " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) USING TIMESTAMP ?");

  private static final TableStatement DELETE =
      DEFINITION.statement(
          "DELETE FROM %s.commit_log USING TIMESTAMP 2"
              + " WHERE writer_id = ? AND bucket = ? AND position > 0 AND position < ?");

  private static final String SELECT_IN_BUCKET =
      "SELECT " + COLUMNS + " FROM %s.commit_log WHERE writer_id = ? AND bucket = ?";

  private static final String FROM_RANGE =
      " FROM %s.commit_log WHERE writer_id = ? AND bucket = ? AND position >= ? AND position < ?";
  private static final LaneQuery SELECT =
      LaneQuery.of(DEFINITION, "SELECT " + HEAD_COLUMNS, "lane_entries", FROM_RANGE);

  /** Leaves the other columns out: even an empty one costs each node four bytes in each row. */
  private static final LaneQuery SELECT_BY_LANE =
      SELECT.withColumns(DEFINITION, "SELECT lane_header, ", "lane_entries", FROM_RANGE);

  private static final TableStatement SCAN =
      DEFINITION.scan(SELECT_IN_BUCKET + " AND position >= ?");
  private static final TableStatement SELECT_ONE =
      DEFINITION.statement(SELECT_IN_BUCKET + " AND position = ?");
  private static final TableStatement SELECT_LAST =
      DEFINITION.statement(SELECT_IN_BUCKET + " AND position < ? ORDER BY position DESC LIMIT 1");

  private static final LogAnnex.Cql ANNEX = LogAnnex.Cql.of(DEFINITION);

  private static final long ROW_WRITE_TIME = 1;
  private static final long DELETION_WRITE_TIME = 2; // As in DELETE; it hides late rows, too.
  private static final long MAX_LIMIT_WRITE_TIME = 1_000_000_000_000_000L;

  /** From this position within a bucket on, the next bucket may already have rows. */
  private static final long ALMOST_FULL = 9_000;

  public static final int MAX_PAGE_ROWS = 100;
  private static final int MAX_LOGS_BY_LANE = 1_000;

  /** The most bytes in a page, if its rows are like the largest ones that were read recently. */
  private static final int PAGE_BYTES = 4 << 20;

  /** The most bytes in a page, except for single entries that are larger than a row should be. */
  public static final int MAX_PAGE_BYTES = MAX_PAGE_ROWS * LogRow.MAX_BYTES;

  private final LogColumns columns = new LogColumns();
  private final Requests requests;
  private final Statements statements;
  private final LargestLately largestRow = new LargestLately();

  /**
   * The logs whose rows were last seen in the layout by lane. This only selects the cheaper query.
   */
  private final Set<UUID> logsByLane =
      Collections.synchronizedSet(Collections.newSetFromMap(new RecentEntries<>(MAX_LOGS_BY_LANE)));

  public CommitLogTable(Requests requests, Statements statements) {
    this.requests = requests;
    this.statements = statements;
  }

  public LogAnnex annex() {
    return new LogAnnex(requests, statements, ANNEX);
  }

  public CompletionStage<Void> insert(UUID writer, LogRow row) {
    return insert(writer, row, ROW_WRITE_TIME);
  }

  /** Stores the row by {@linkplain Lanes lane}. A retry may use {@link #insert} instead. */
  public CompletionStage<Void> insertByLane(UUID writer, LogRow row) {
    LaneEntries lanes = LaneEntries.encode(row);
    BoundStatementBuilder bound =
        bindKey(writer, row, ROW_WRITE_TIME)
            .setByteBuffer("lane_header", LaneHeader.encode(row, lanes.order()));
    if (!row.entries().isEmpty()) {
      bound.set("lane_entries", lanes.cells(), columns.cellsType);
    }
    return send(bound, writer, row);
  }

  /**
   * Replaces a row by one with more voided entries, for a repair while no node runs. If this is
   * done twice, the row with more of them remains, since Cassandra prefers the longer map. The
   * write time is that of a deletion, so that a deletion still hides the row.
   */
  public CompletionStage<Void> replace(UUID writer, LogRow row) {
    // The row may be stored by lane, and some readers then see only its header.
    ByteBuffer header = LaneHeader.encode(row, LaneEntries.encode(row).order());
    BoundStatementBuilder bound = bindColumns(writer, row, DELETION_WRITE_TIME);
    return send(bound.setByteBuffer("lane_header", header), writer, row);
  }

  private CompletionStage<Void> insert(UUID writer, LogRow row, long writeTime) {
    return send(bindColumns(writer, row, writeTime), writer, row);
  }

  private BoundStatementBuilder bindKey(UUID writer, LogRow row, long writeTime) {
    return statements
        .get(INSERT)
        .boundStatementBuilder()
        .setUuid("writer_id", writer)
        .setLong("bucket", bucketOf(row.position()))
        .setLong("position", row.position())
        .setLong("[timestamp]", writeTime);
  }

  private BoundStatementBuilder bindColumns(UUID writer, LogRow row, long writeTime) {
    return bindKey(writer, row, writeTime)
        .setByteBuffer("batch_entries", LogEntries.encode(row.entries(), row.position()))
        .setLong("settled_to", row.settledTo())
        .set("voided", row.voided(), columns.voidedType)
        .set("after", row.after(), columns.afterType)
        .setByteBuffer("adopted_entries", LogEntries.encode(row.adopted()))
        .setLong("deletable_to", row.deletableTo())
        .setInstant("logged_at", row.loggedAt());
  }

  private CompletionStage<Void> send(BoundStatementBuilder bound, UUID writer, LogRow row) {
    return requests
        .send(bound.build(), "write row %d of the log of writer %s", row.position(), writer)
        .thenApply(stored -> null);
  }

  /**
   * Reads up to a page of rows without gaps. The query names only one page's positions, or else
   * Cassandra would scan on through deleted rows, one by one, until it has compacted them.
   */
  public CompletionStage<LogPage> read(UUID writer, long from) {
    return read(writer, from, Lanes.ALL);
  }

  /**
   * The same with only the entries of some lanes. The read repairs only these lanes, so rely on a
   * row only once a later row has published its outcomes.
   */
  public CompletionStage<LogPage> read(UUID writer, long from, Lanes lanes) {
    int maxRows = pageRows();
    if (lanes.equals(Lanes.ALL) || !logsByLane.contains(writer)) {
      return readAllColumns(writer, from, maxRows, lanes);
    }
    return select(SELECT_BY_LANE, writer, from, maxRows, lanes)
        .thenCompose(page -> {
          List<LogRow> found = rowsByLane(writer, page.currentPage(), from, lanes);
          if (found == null || (found.isEmpty() && page.hasMorePages())) {
            return readAllColumns(writer, from, maxRows, lanes);
          }
          return completedFuture(
              pageOf(found, page.hasMorePages(), from, maxRows, /* storedTo= */ 0)); // No gap.
        });
  }

  /** Like {@link #read(UUID, long)}, for a caller that needs few rows. */
  public CompletionStage<List<LogRow>> readAtMost(UUID writer, long from, int maxRows) {
    return readAllColumns(writer, from, Math.min(maxRows, pageRows()), Lanes.ALL)
        .thenApply(LogPage::rows);
  }

  private int pageRows() {
    long fitting = PAGE_BYTES / Math.max(1, largestRow.bytes());
    return (int) Math.max(1, Math.min(MAX_PAGE_ROWS, fitting));
  }

  private CompletionStage<AsyncResultSet> select(
      LaneQuery query, UUID writer, long from, int maxRows, Lanes lanes) {
    var select = query.bind(statements, lanes, writer, bucketOf(from), from, from + maxRows);
    return requests.readPage(select.setPageSize(maxRows), "read the log of writer %s", writer);
  }

  /** Null if a row is missing, damaged or not stored by lane. The caller then reads all columns. */
  private @Nullable List<LogRow> rowsByLane(
      UUID writer, Iterable<Row> page, long from, Lanes lanes) {
    List<LogRow> rows = new ArrayList<>();
    int largest = 0;
    for (Row row : page) {
      ByteBuffer bytes = row.getBytesUnsafe(0);
      if (bytes == null) {
        return null;
      }
      try {
        LaneHeader header = LaneHeader.decode(bytes);
        Cells cells = Cells.of(row, 1, row.size());
        if (header.row().position() != from + rows.size() || !header.isComplete(cells, lanes)) {
          return null;
        }
        rows.add(header.with(cells, writer));
        largest = Math.max(largest, LogColumns.sizeOf(row, header));
      } catch (BufferUnderflowException malformed) {
        return null;
      }
    }
    largestRow.saw(largest);
    return rows;
  }

  private CompletionStage<LogPage> readAllColumns(
      UUID writer, long from, int maxRows, Lanes lanes) {
    return select(SELECT, writer, from, maxRows, lanes)
        .thenCompose(page -> {
          LogPage first =
              decode(writer, page.currentPage(), page.hasMorePages(), from, maxRows, lanes);
          if (!first.rows().isEmpty() || !page.hasMorePages()) {
            return completedFuture(first);
          }
          // The first row is missing. Later pages may show up to where rows must be stored.
          return requests
              .readRest(page, () -> "read the log of writer " + writer)
              .thenApply(rest -> decode(writer, rest, /* hasMore= */ false, from, maxRows, lanes))
              .thenApply(rest -> Math.max(rest.storedTo(), first.storedTo()))
              .thenApply(storedTo -> new LogPage(List.of(), /* isLast= */ true, storedTo));
        });
  }

  /**
   * Records that one share (0–99) of all streams was scanned for a dead writer's unlogged batches.
   */
  public CompletionStage<Void> recordSwept(Suspicion suspicion, int part) {
    LogRow swept =
        metadataRow(sweptPosition(suspicion, part), /* settledTo= */ 0, suspicion.heartbeat());
    return insert(suspicion.writer(), swept);
  }

  /** A row below position 1. It holds metadata about the log in these two fields of a log row. */
  private static LogRow metadataRow(long position, long settledTo, Instant loggedAt) {
    return new LogRow(position, List.of(), settledTo, Map.of(), Map.of(), List.of(), 0, loggedAt);
  }

  /** Whether any node has called {@link #recordSwept}. */
  public CompletionStage<Boolean> isSwept(Suspicion suspicion, int part) {
    return contains(suspicion.writer(), sweptPosition(suspicion, part));
  }

  /**
   * Stores where a closed log ends. The write time falls as the position rises, so the lowest wins.
   */
  public CompletionStage<Void> limit(UUID writer, long position) {
    return insert(
        writer, metadataRow(LIMIT, position, Instant.EPOCH), MAX_LIMIT_WRITE_TIME - position);
  }

  public CompletionStage<Long> readLimit(UUID writer) {
    return readOne(writer, LIMIT)
        .thenApply(row -> row.map(LogRow::settledTo).orElse(Long.MAX_VALUE));
  }

  /**
   * Stores the record of the writer's graceful shutdown as a metadata row. {@code settled_to} holds
   * the log's end, and {@code voided} the hashes of the streams that the writer left in doubt.
   */
  public CompletionStage<Void> insertSeal(UUID writer, Seal seal) {
    long settledTo = seal.logEnd();
    var voided = Map.of(SEAL, seal.doubts());
    return insert(
        writer,
        new LogRow(SEAL, List.of(), settledTo, voided, seal.after(), List.of(), 0, Instant.EPOCH));
  }

  /** The record of the writer's graceful shutdown. An incomplete row does not count. */
  public CompletionStage<Optional<Seal>> readSeal(UUID writer) {
    return readOne(writer, SEAL).thenApply(found -> found.flatMap(CommitLogTable::sealIn));
  }

  private static Optional<Seal> sealIn(LogRow row) {
    return Optional.ofNullable(row.voided().get(SEAL))
        .map(doubts -> new Seal(row.settledTo(), row.after(), doubts));
  }

  /** Whether there is a whole row at that position. */
  public CompletionStage<Boolean> contains(UUID writer, long position) {
    return readOne(writer, position).thenApply(Optional::isPresent);
  }

  /**
   * The first position from that one on that has a whole row, in the same bucket. Only for {@code
   * KeyspaceReader}, since it may pass over all deleted rows of the bucket.
   */
  public CompletionStage<OptionalLong> find(UUID writer, long from) {
    var scan = statements.get(SCAN).bind(writer, bucketOf(from), from).setPageSize(1);
    return requests
        .send(scan, "search the log of writer %s", writer)
        .thenCompose(page -> {
          Row row = page.one();
          if (row == null) {
            return completedFuture(OptionalLong.empty());
          }
          long position = row.getLong(POSITION);
          return isWhole(writer, row)
              ? completedFuture(OptionalLong.of(position))
              : find(writer, position + 1);
        });
  }

  /**
   * The rows before a gap or an incomplete row. Records their size and form for later reads. Later
   * rows only give {@code storedTo}, their highest {@code settled_to}: all below it were stored.
   */
  private LogPage decode(
      UUID writer, Iterable<Row> page, boolean hasMore, long from, int maxRows, Lanes lanes) {
    List<LogRow> rows = new ArrayList<>();
    int largest = 0;
    long storedTo = 0;
    Row last = null;
    for (Row row : page) {
      last = row;
      largest = Math.max(largest, LogColumns.sizeOf(writer, row));
      if (row.getLong(POSITION) == from + rows.size() && isComplete(writer, row, lanes)) {
        rows.add(columns.row(writer, row));
      } else if (isComplete(writer, row, lanes)) {
        storedTo = Math.max(storedTo, settledTo(writer, row));
      }
    }
    largestRow.saw(largest);
    if (last != null && isByLane(last)) {
      logsByLane.add(writer);
    } else if (last != null) {
      logsByLane.remove(writer);
    }
    return pageOf(rows, hasMore, from, maxRows, storedTo);
  }

  private static LogPage pageOf(
      List<LogRow> rows, boolean hasMore, long from, int maxRows, long storedTo) {
    boolean isFull = rows.size() == maxRows || hasMore;
    boolean endsBucket = (from + rows.size()) % BUCKET_SIZE == 0;
    boolean isLast = rows.isEmpty() || !(isFull || endsBucket);
    return new LogPage(rows, isLast, storedTo);
  }

  public CompletionStage<LogBegin> readBegin(UUID writer) {
    return readOne(writer, BEGIN)
        .thenApply(row -> row.map(begin -> new LogBegin(begin.settledTo(), begin.loggedAt())))
        .thenApply(begin -> begin.orElse(LogBegin.FIRST));
  }

  private CompletionStage<Optional<LogRow>> readOne(UUID writer, long position) {
    var select = statements.get(SELECT_ONE).bind(writer, bucketOf(position), position);
    return requests
        .send(select, "read row %d of the log of writer %s", position, writer)
        .thenApply(page -> Optional.ofNullable(page.one()).filter(row -> isWhole(writer, row)))
        .thenApply(whole -> whole.map(row -> columns.row(writer, row)));
  }

  /**
   * Stores where the log begins, with the time of the row before; without that row, does nothing.
   * The position is also the write time, so that the highest one remains.
   */
  public CompletionStage<Void> beginAt(UUID writer, long position) {
    return readOne(writer, position - 1)
        .thenCompose(last ->
            last.isEmpty()
                ? completedFuture(null)
                : insert(writer, beginRow(position, last.get().loggedAt()), position));
  }

  private static LogRow beginRow(long position, Instant loggedAt) {
    long deletableTo = position;
    return new LogRow(
        BEGIN, List.of(), position, Map.of(), Map.of(), List.of(), deletableTo, loggedAt);
  }

  /**
   * Deletes the rows below a position, one partition after the other, the lowest first. So if the
   * last one is gone, all are. The copies at these positions go before them.
   */
  public CompletionStage<Void> delete(UUID writer, long to, EventCopiesTable copies) {
    if (to <= LogRow.FIRST_POSITION) {
      return completedFuture(null);
    }
    return contains(writer, to - 1)
        .thenCompose(remains -> remains ? deleteRest(writer, to, copies) : completedFuture(null));
  }

  private CompletionStage<Void> deleteRest(UUID writer, long to, EventCopiesTable copies) {
    return firstBucket(writer, 0, bucketOf(to - 1))
        // The deletion of the bucket before may have reached too few replicas.
        .thenCompose(bucket -> deleteFrom(writer, Math.max(0, bucket - 1), to, copies));
  }

  private CompletionStage<Void> deleteFrom(
      UUID writer, long bucket, long to, EventCopiesTable copies) {
    long end = Math.min(to, (bucket + 1) * BUCKET_SIZE);
    return copies
        .delete(writer, bucket * BUCKET_SIZE, end)
        .thenCompose(deleted ->
            requests.send(
                statements.get(DELETE).bind(writer, bucket, end),
                "delete rows of the log of writer %s",
                writer))
        .thenCompose(deleted ->
            end == to ? completedFuture(null) : deleteFrom(writer, bucket + 1, to, copies));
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
        .thenCompose(hasRows ->
            hasRows ? firstBucket(writer, low, middle) : firstBucket(writer, middle + 1, high));
  }

  /**
   * The first position without a row. The last row may follow a gap, but all rows below its {@code
   * settled_to} are stored. The rows from there on are read with all columns, which repairs them,
   * so that later readers find them, too.
   */
  public CompletionStage<Long> readEnd(UUID writer) {
    return readBegin(writer).thenCompose(begin -> searchEnd(writer, begin.position()));
  }

  private CompletionStage<Long> searchEnd(UUID writer, long begin) {
    long bucketBefore = bucketOf(begin) - 1;
    return findLastSettledTo(writer, /* foundSoFar= */ 0, bucketBefore, /* step= */ 1)
        .thenCompose(settledTo -> readToEnd(writer, Math.max(begin, settledTo)));
  }

  /**
   * Like {@link #readEnd(UUID)}, but needs only one request if the log is idle.
   *
   * @param near a position that the log has recently had as its end
   */
  public CompletionStage<Long> readEnd(UUID writer, long near) {
    return selectLast(writer, bucketOf(near), Long.MAX_VALUE)
        .thenCompose(page -> {
          Row last = page.one();
          if (last == null || !isLastOfLog(writer, last)) {
            return readEnd(writer);
          }
          long position = last.getLong(POSITION);
          long settledTo = settledTo(writer, last);
          return settledTo == position // Then no gap is before it.
              ? completedFuture(position + 1)
              : readBegin(writer)
                  .thenCompose(begin -> readToEnd(writer, Math.max(begin.position(), settledTo)));
        });
  }

  private static boolean isLastOfLog(UUID writer, Row lastOfBucket) {
    long position = lastOfBucket.getLong(POSITION);
    boolean nextBucketIsEmpty = position % BUCKET_SIZE < ALMOST_FULL;
    return position > BEGIN && nextBucketIsEmpty && isWhole(writer, lastOfBucket);
  }

  private CompletionStage<AsyncResultSet> selectLast(UUID writer, long bucket, long before) {
    var select = statements.get(SELECT_LAST).bind(writer, bucket, before);
    return requests.send(select, "read the end of the log of writer %s", writer);
  }

  private CompletionStage<Long> readToEnd(UUID writer, long from) {
    return read(writer, from)
        .thenCompose(page -> {
          long end = from + page.rows().size();
          return page.isLast() ? completedFuture(end) : readToEnd(writer, end);
        });
  }

  /**
   * Finds the {@code settled_to} of the log's last row. The step doubles while buckets have rows.
   * After an empty bucket, it begins at 1 again, from the last bucket that had some.
   */
  private CompletionStage<Long> findLastSettledTo(
      UUID writer, long foundSoFar, long passedBucket, long step) {
    return readSettledTo(writer, passedBucket + step, Long.MAX_VALUE)
        .thenCompose(found -> {
          if (found > 0) {
            return findLastSettledTo(writer, found, passedBucket + step, step * 2);
          }
          return step > 1
              ? findLastSettledTo(writer, foundSoFar, passedBucket, 1)
              : completedFuture(foundSoFar);
        });
  }

  /** The {@code settled_to} of a bucket's last whole row; 0 if it has none. */
  private CompletionStage<Long> readSettledTo(UUID writer, long bucket, long before) {
    return selectLast(writer, bucket, before)
        .thenCompose(page -> {
          Row last = page.one();
          if (last == null) {
            return completedFuture(0L);
          }
          return isWhole(writer, last)
              ? completedFuture(settledTo(writer, last))
              : readSettledTo(writer, bucket, last.getLong(POSITION));
        });
  }
}

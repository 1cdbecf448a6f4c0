// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static io.holdfast.internal.cassandra.log.CommitLogKeys.BACKFILL_BUCKET;
import static io.holdfast.internal.cassandra.log.CommitLogKeys.KEPT_ROWS_BUCKET;
import static io.holdfast.internal.cassandra.log.CommitLogKeys.POINTERS_BUCKET;
import static io.holdfast.internal.cassandra.log.CommitLogKeys.firstSummaryAfter;
import static io.holdfast.internal.cassandra.log.CommitLogKeys.summaryBucket;
import static io.holdfast.internal.cassandra.log.CommitLogKeys.summaryFrom;
import static io.holdfast.internal.cassandra.log.CommitLogKeys.summaryPosition;
import static io.holdfast.internal.cassandra.log.CommitLogKeys.summaryTo;
import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.writerlog.BatchPointer;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.StableHash;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Data about a writer log, in partitions of {@code commit_log} that no position of the log maps to.
 * So earlier builds and retention never meet it. A row has only cells of {@code lane_entries}, and
 * a cell's key determines its value. Thread-safe.
 */
public final class LogAnnex {
  /** A read of more cells selects all. */
  private static final int SELECTED_CELLS = 8;

  private static final int WHOLE_SUMMARIES_PER_PAGE = 8;
  private static final int POINTER_BYTES = 1 + 4 * Long.BYTES;

  /** The stored number of each kind. */
  private static final Map<BatchPointer.Kind, Integer> KINDS =
      Map.of(BatchPointer.Kind.ADOPTING, 1, BatchPointer.Kind.VOID, 4);

  /** The statements, which must be added to the table's definition before that is used. */
  record Cql(
      TableStatement add,
      TableStatement select,
      TableStatement selectCells,
      TableStatement selectLast) {
    private static final String RANGE =
        " FROM %s.commit_log WHERE writer_id = ? AND bucket = ? AND position >= ? AND position < ?";

    static Cql of(TableDefinition table) {
      return new Cql(
          table.statement(
              "UPDATE %s.commit_log USING TIMESTAMP 1 SET lane_entries = lane_entries + ?"
                  + " WHERE writer_id = ? AND bucket = ? AND position = ?"),
          table.statement("SELECT position, lane_entries" + RANGE),
          table.statement("SELECT position" + ", lane_entries[?]".repeat(SELECTED_CELLS) + RANGE),
          table.statement(
              "SELECT position, lane_entries" + RANGE + " ORDER BY position DESC LIMIT 1"));
    }
  }

  private record Key(UUID writer, long bucket, long position) {}

  private final Requests requests;
  private final Statements statements;
  private final Cql cql;

  LogAnnex(Requests requests, Statements statements, Cql cql) {
    this.requests = requests;
    this.statements = statements;
    this.cql = cql;
  }

  private CompletionStage<Void> add(Key row, Map<Long, ByteBuffer> cells) {
    var update = statements.get(cql.add()).bind(cells, row.writer(), row.bucket(), row.position());
    return requests
        .send(update, "write beside the log of writer %s", row.writer())
        .thenApply(stored -> null);
  }

  public CompletionStage<Void> insertPointers(List<BatchPointer> pointers) {
    Map<Key, Map<Long, ByteBuffer>> rows = new HashMap<>();
    for (BatchPointer pointer : pointers) {
      byte[] bytes = new byte[POINTER_BYTES];
      ByteBuffer value =
          ByteBuffer.wrap(bytes)
              .put(requireNonNull(KINDS.get(pointer.kind())).byteValue())
              .putLong(pointer.batch());
      value
          .putLong(pointer.log().getMostSignificantBits())
          .putLong(pointer.log().getLeastSignificantBits());
      value.putLong(pointer.position()).flip();
      rows.computeIfAbsent(
              new Key(pointer.writer(), POINTERS_BUCKET, pointer.logPosition()),
              first -> new HashMap<>())
          .put(StableHash.of(HexFormat.of().formatHex(bytes)), value);
    }
    return Stages.tryEach(rows.entrySet(), row -> add(row.getKey(), row.getValue()));
  }

  /**
   * The pointers for a writer's batches with log positions from {@code from} to below {@code to}.
   */
  public CompletionStage<List<BatchPointer>> readPointers(UUID writer, long from, long to) {
    var select = statements.get(cql.select()).bind(writer, POINTERS_BUCKET, from, to);
    return requests
        .readAll(select, () -> "read the pointers beside the log of writer " + writer)
        .thenApply(rows -> rows.stream().flatMap(row -> pointersIn(writer, row).stream()).toList());
  }

  /** Leaves out the pointers of unknown kinds. */
  private static List<BatchPointer> pointersIn(UUID writer, Row row) {
    List<BatchPointer> pointers = new ArrayList<>();
    Cells cells = Cells.of(row, 1, row.size());
    for (int i = 0; i < cells.size(); i++) {
      ByteBuffer value = cells.value(i);
      int kind = value.remaining() < POINTER_BYTES ? -1 : value.get();
      KINDS.forEach((known, number) -> {
        if (number == kind) {
          long batch = value.getLong();
          UUID log = new UUID(value.getLong(), value.getLong());
          pointers.add(
              new BatchPointer(writer, row.getLong(0), batch, known, log, value.getLong()));
        }
      });
    }
    return pointers;
  }

  /** Stores a copy of a row that has only adopted entries. */
  public CompletionStage<Void> keepRow(UUID writer, LogRow row) {
    return add(
        new Key(writer, KEPT_ROWS_BUCKET, row.position()),
        Map.of(0L, LaneHeader.encode(row, ByteBuffer.allocate(0))));
  }

  public CompletionStage<Optional<LogRow>> readKeptRow(UUID writer, long position) {
    var select =
        statements.get(cql.select()).bind(writer, KEPT_ROWS_BUCKET, position, position + 1);
    return requests
        .send(select, "read a kept row of the log of writer %s", writer)
        .thenApply(page -> Optional.ofNullable(page.one()).map(row -> allCells(row).get(0L)))
        .thenApply(cell -> cell.map(header -> LaneHeader.decode(header).row()));
  }

  public CompletionStage<Void> insertSummary(UUID writer, StoredSummary summary) {
    long position = summaryPosition(summary.from(), summary.to());
    return add(new Key(writer, summaryBucket(summary.from()), position), summary.cells());
  }

  /** The first summaries in a position's section that end after it, with at least these cells. */
  public CompletionStage<List<StoredSummary>> readSummaries(
      UUID writer, long position, List<Long> cells, int most) {
    boolean isWhole = cells.size() > SELECTED_CELLS;
    List<Object> values = new ArrayList<>();
    for (int i = 0; !isWhole && i < SELECTED_CELLS; i++) {
      values.add(
          i < cells.size() ? cells.get(i) : Long.valueOf(-1L - i)); // No cell has a negative key.
    }
    values.addAll(
        List.of(writer, summaryBucket(position), firstSummaryAfter(position), Long.MAX_VALUE));
    var select = statements.get(isWhole ? cql.select() : cql.selectCells()).bind(values.toArray());
    return requests
        .readPage(
            select.setPageSize(isWhole ? WHOLE_SUMMARIES_PER_PAGE : most),
            "read the summaries of the log of writer %s",
            writer)
        .thenApply(page -> {
          List<StoredSummary> found = new ArrayList<>();
          page.currentPage()
              .forEach(
                  row -> found.add(summary(row, isWhole ? allCells(row) : selected(row, cells))));
          return found;
        });
  }

  /** The summary that ends last in a position's section. The read repairs all of its cells. */
  public CompletionStage<Optional<StoredSummary>> readLastSummary(UUID writer, long position) {
    return readLast(writer, summaryBucket(position))
        .thenApply(found -> found.map(row -> summary(row, allCells(row))));
  }

  /**
   * Records, beside the first writer's log, that the logs up to a number need no more summaries.
   */
  public CompletionStage<Void> recordSummarized(UUID firstWriter, long number) {
    return add(new Key(firstWriter, BACKFILL_BUCKET, number), Map.of(0L, ByteBuffer.allocate(1)));
  }

  /** The highest number of {@link #recordSummarized}, or 0. */
  public CompletionStage<Long> readSummarized(UUID firstWriter) {
    return readLast(firstWriter, BACKFILL_BUCKET)
        .thenApply(found -> found.map(row -> row.getLong(0)).orElse(0L));
  }

  private CompletionStage<Optional<Row>> readLast(UUID writer, long bucket) {
    var select = statements.get(cql.selectLast()).bind(writer, bucket, 0L, Long.MAX_VALUE);
    return requests
        .send(select, "read the last summary of the log of writer %s", writer)
        .thenApply(page -> Optional.ofNullable(page.one()));
  }

  private static StoredSummary summary(Row row, Map<Long, ByteBuffer> cells) {
    long position = row.getLong(0);
    return new StoredSummary(summaryFrom(position), summaryTo(position), cells);
  }

  private static Map<Long, ByteBuffer> allCells(Row row) {
    return Cells.of(row, 1, row.size()).toMap();
  }

  private static Map<Long, ByteBuffer> selected(Row row, List<Long> keys) {
    Map<Long, ByteBuffer> cells = new HashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      ByteBuffer value = row.getBytesUnsafe(1 + i);
      if (value != null) {
        cells.put(keys.get(i), value);
      }
    }
    return cells;
  }
}

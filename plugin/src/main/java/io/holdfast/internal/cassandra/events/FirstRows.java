// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.cassandra.table.PageSize;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fence.ScannedStreams;
import io.holdfast.internal.fence.ScannedStreams.Scan;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Reads the first rows of many streams with one request, for a reader that goes through all
 * streams. This only saves requests: the caller reads a stream alone if it is omitted or cut short
 * here. Thread-safe.
 *
 * <p>Cassandra reads all partitions of a request in parallel, and only then cuts the answer at the
 * row limit. To waste little, a request names as many streams as probably fit, judged by the
 * streams before. For example, with a limit of 100 rows, the answer for A–D has 40 rows of A, 45 of
 * B and 15 of C. A and B are finished. C may have more, so the next request names C and D.
 *
 * <p>A request counts in the {@code ReadBudget} until its answer is decoded. The result does not,
 * since its reader may have to wait for room before it can use all of it. So a result is limited to
 * {@link #MAX_RESULT_BYTES}.
 */
public final class FirstRows {
  private static final int MAX_RESULT_BYTES = 256 << 10;

  /** Cassandra fetches deleted rows in small steps from a replica that has missed the deletion. */
  private static final long MAX_DELETED_ROWS = 10_000;

  /** A new stream enters the averages as one of this many. */
  private static final int AVERAGED_STREAMS = 16;

  // The factors by which the next streams may exceed the averages, and still fit.
  private static final double ROWS_MARGIN = 1.2;
  private static final int BYTES_MARGIN = 2;

  private static final int FEW_STREAMS = 8;
  private static final String OPERATION = "read the first events of streams";

  // The columns after EventsTable.COLUMNS. A row's epoch is the write time of its header. A row of
  // schema version 1 has no header, so a second write time is selected, and the later one counts.
  private static final int EPOCH = Columns.count(EventsTable.COLUMNS);
  private static final int VERSION_1_EPOCH = EPOCH + 1;
  private static final int PERSISTENCE_ID = EPOCH + 2;

  /**
   * The first rows of a stream. They end before a row that is damaged.
   *
   * @param events those of the rows that are no fillers
   */
  public record Found(Scan scan, List<EventRow> events) {}

  private final EventsTable.Reading table;
  private final PreparedStatement select;
  private final Use use;

  // Moving averages for one stream. They begin high, so that the first request names few streams.
  @GuardedBy("this")
  private double averageRows = 50;

  @GuardedBy("this")
  private double averageBytes = MAX_RESULT_BYTES;

  FirstRows(EventsTable.Reading table, PreparedStatement select, Use use) {
    this.table = table;
    this.select = select;
    this.use = use;
  }

  /** How many streams probably fit into one result. One query may name all of them. */
  public synchronized int streamsAtOnce() {
    int fitting = (int) Math.max(FEW_STREAMS, MAX_RESULT_BYTES / (1 + BYTES_MARGIN * averageBytes));
    return Math.min(fitting, table.requests().inLimits().partitions());
  }

  private synchronized double expectedRows() {
    return Math.max(1, averageRows);
  }

  private synchronized void sawStream(int rows, long bytes) {
    averageRows += (rows - averageRows) / AVERAGED_STREAMS;
    averageBytes += (bytes - averageBytes) / AVERAGED_STREAMS;
  }

  /**
   * Omits the streams that do not fit into the result or the budget, and those with too many
   * deleted events: only partition 0 is read. Fails with a {@link StorageException}.
   *
   * @param streams their rows in {@code streams}, by their ids
   */
  public CompletionStage<List<Found>> read(Map<String, StreamOwnership> streams) {
    return new Read(streams).readRest();
  }

  /** Sends one request at a time. */
  private final class Read {
    private final Map<String, StreamOwnership> unread;
    private final List<Found> found = new ArrayList<>();
    private long resultBytes;

    Read(Map<String, StreamOwnership> streams) {
      long limit = Math.min(MAX_DELETED_ROWS, table.partitions().size());
      unread = new LinkedHashMap<>(streams);
      unread.values().removeIf(stream -> stream.deletedTo() >= limit);
    }

    /** Reserves memory for a request, sends it, and repeats that while more streams can be read. */
    CompletionStage<List<Found>> readRest() {
      long budgetBytes = table.budget().maxBytes();
      PageSize size = table.pageSize(/* largestOfReader= */ 0, /* maxRows= */ Long.MAX_VALUE);
      // The budget may admit a read of more than a quarter even if it does not fit, so stay within.
      long mostBytes = Math.min(size.rows() * size.rowBytes(), budgetBytes / 4);
      long twoRowsBytes = 2 * size.rowBytes(); // One stream gets only half of the rows; see send.
      if (unread.isEmpty() || resultBytes >= MAX_RESULT_BYTES || mostBytes < twoRowsBytes) {
        return completedFuture(found);
      }
      Need need = new Need(Math.max(twoRowsBytes, size.need(budgetBytes).least()), mostBytes);
      return table
          .budget()
          .with(use, OPERATION, need, room -> send(size.rowsIn(room.bytes())))
          .thenCompose(done -> readRest());
    }

    /**
     * Requests an even share of the unread streams. A stream may fill only half of the answer. So
     * the row limit never cuts the first stream, and each request finishes at least one.
     */
    private CompletionStage<Void> send(int rowLimit) {
      double requestsLeft = Math.ceil(unread.size() * ROWS_MARGIN * expectedRows() / rowLimit);
      List<String> ids =
          unread.keySet().stream().limit((long) Math.ceil(unread.size() / requestsLeft)).toList();
      int perStreamLimit = rowLimit / 2;
      Requests sender = table.requests();
      return sender
          .readPage(select.bind(ids, perStreamLimit, rowLimit).setPageSize(rowLimit), OPERATION)
          .thenCompose(page -> sender.readRest(page, () -> OPERATION))
          .thenAccept(rows -> take(ids, rows, perStreamLimit, rowLimit));
    }

    /** Splits an answer by stream. A stream that the row limit may have cut stays unread. */
    private void take(List<String> ids, List<Row> rows, int perStreamLimit, int rowLimit) {
      boolean isCut = rows.size() >= rowLimit;
      for (int from = 0, to; from < rows.size(); from = to) {
        to = endOfStream(rows, from);
        boolean isAtStreamLimit = to - from >= perStreamLimit;
        boolean endsAtRowLimit = isCut && to == rows.size();
        if (isAtStreamLimit || !endsAtRowLimit) {
          String id = requireNonNull(rows.get(from).getString(PERSISTENCE_ID));
          add(id, rows.subList(from, to), /* isWholePartition= */ !isAtStreamLimit);
        }
      }
      int largestRowBytes = rows.stream().mapToInt(Columns::sizeOf).max().orElse(0);
      if (largestRowBytes > 0) {
        table.lately().saw(largestRowBytes); // Later reads choose their page sizes by it.
      }
      if (!isCut) { // The requested streams that are still unread have no rows.
        ids.forEach(id -> add(id, List.of(), /* isWholePartition= */ true));
      }
    }

    private static int endOfStream(List<Row> rows, int from) {
      var id = requireNonNull(rows.get(from).getBytesUnsafe(PERSISTENCE_ID));
      int end = from + 1;
      while (end < rows.size() && id.equals(rows.get(end).getBytesUnsafe(PERSISTENCE_ID))) {
        end++;
      }
      return end;
    }

    /** Moves a stream from the unread ones to the result, unless it is there already. */
    private void add(String id, List<Row> rows, boolean isWholePartition) {
      StreamOwnership ownership = unread.remove(id);
      if (ownership == null) {
        return;
      }
      List<ScannedStreams.Row> scanned = new ArrayList<>(rows.size());
      List<EventRow> events = new ArrayList<>(rows.size());
      long streamBytes = 0;
      boolean areAllDecoded = true;
      for (Row row : rows) {
        if (EventRows.sequenceNr(row) > ownership.deletedTo()) {
          streamBytes += Columns.sizeOf(row);
          if (areAllDecoded) { // After the first row that is left out, rows are only measured.
            boolean fits = resultBytes + streamBytes <= MAX_RESULT_BYTES;
            areAllDecoded = fits && decode(id, row, scanned, events);
          }
        }
      }
      resultBytes += streamBytes;
      sawStream(rows.size(), streamBytes);
      long last = rows.isEmpty() ? 0 : EventRows.sequenceNr(rows.get(rows.size() - 1));
      boolean mayGoOnInNextPartition = table.partitions().after(last) != 0;
      boolean isWholeStream = isWholePartition && areAllDecoded && !mayGoOnInNextPartition;
      found.add(new Found(new Scan(id, ownership, scanned, isWholeStream), events));
    }
  }

  /**
   * Adds a row to the lists, or returns false if it is incomplete or changed. Such a row is damage
   * only if it is settled, and then the read of its stream alone reports it.
   */
  private static boolean decode(
      String id, Row row, List<ScannedStreams.Row> scanned, List<EventRow> events) {
    if (!HeaderColumns.isIn(row)) {
      return false;
    }
    EventHeader header;
    try {
      header = HeaderColumns.read(id, row);
      EventRows.read(id, row, header).ifPresent(events::add);
    } catch (StorageException damaged) {
      return false;
    }
    scanned.add(
        new ScannedStreams.Row(
            EventRows.sequenceNr(row),
            Math.max(Columns.bigint(row, EPOCH), Columns.bigint(row, VERSION_1_EPOCH)),
            header.batchFirstSequenceNr(),
            header.batchLastSequenceNr(),
            header.writer(),
            header.transaction()));
    return true;
  }
}

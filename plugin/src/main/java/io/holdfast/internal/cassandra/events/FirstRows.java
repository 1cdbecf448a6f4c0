// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.cassandra.table.PageSize;
import io.holdfast.internal.fence.ScannedStreams;
import io.holdfast.internal.fence.ScannedStreams.Scan;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Reads the first rows of many streams with one request, for one reader. Thread-safe.
 *
 * <p>A request counts in the {@code ReadBudget} until its answer is decoded. The result does not,
 * since its reader may have to wait for room before it can use all of it. So a result is limited to
 * {@link #MAX_BYTES}.
 *
 * <p>Cassandra reads all partitions of a request in parallel, each up to its own limit, and then
 * cuts the answer. So the first request names few streams, and later ones as many as probably fit.
 */
public final class FirstRows {
  private static final int MAX_BYTES = 256 << 10;

  /** Cassandra fetches deleted rows in small steps from a replica that has missed the deletion. */
  private static final long MAX_DELETED = 10_000;

  private static final int FEW_STREAMS = 8;
  private static final String OPERATION = "read the first events of streams";

  // They follow the columns of all reads.
  private static final int HEADER_TIME = Columns.count(EventsTable.COLUMNS);
  private static final int FORMER_HEADER_TIME = HEADER_TIME + 1;
  private static final int PERSISTENCE_ID = HEADER_TIME + 2;

  /**
   * The first rows of a stream. They end before a row that is damaged.
   *
   * @param events those of the rows that are no fillers
   */
  public record Found(Scan scan, List<EventRow> events) {}

  private final EventsTable.Reading table;
  private final PreparedStatement select;
  private final Use use;

  // Averages of the latest streams. Guarded by this object.
  @GuardedBy("this")
  private double streamRows = 50;

  @GuardedBy("this")
  private double streamBytes = MAX_BYTES;

  FirstRows(EventsTable.Reading table, PreparedStatement select, Use use) {
    this.table = table;
    this.select = select;
    this.use = use;
  }

  /** How many streams probably fit into one result. One query may name all of them. */
  public synchronized int streamsAtOnce() {
    int fitting = (int) Math.max(FEW_STREAMS, MAX_BYTES / (1 + 2 * streamBytes));
    return Math.min(fitting, table.requests().inLimits().partitions());
  }

  private synchronized double streamRows() {
    return Math.max(1, streamRows);
  }

  private synchronized void sawStream(int rows, long bytes) {
    streamRows += (rows - streamRows) / 16;
    streamBytes += (bytes - streamBytes) / 16;
  }

  /**
   * Reads as many of the streams as fit. Fails with a {@link StorageException}.
   *
   * @param streams their rows in {@code streams}, by their ids
   */
  public CompletionStage<List<Found>> read(Map<String, StreamOwnership> streams) {
    return new Read(streams).goOn();
  }

  /** Sends one request at a time. */
  private final class Read {
    private final Map<String, StreamOwnership> unread;
    private final List<Found> found = new ArrayList<>();
    private long bytes;

    Read(Map<String, StreamOwnership> streams) {
      long limit = Math.min(MAX_DELETED, table.partitions().size());
      unread = new LinkedHashMap<>(streams);
      unread.values().removeIf(stream -> stream.deletedTo() >= limit);
    }

    CompletionStage<List<Found>> goOn() {
      long all = table.budget().maxBytes();
      PageSize size = table.pageSize(0, Long.MAX_VALUE);
      long row = size.rowBytes();
      long most = Math.min(size.rows() * row, all / 4);
      if (unread.isEmpty() || bytes >= MAX_BYTES || most < 2 * row) {
        return completedFuture(found);
      }
      Need need = new Need(Math.max(2 * row, size.need(all).least()), most);
      return table
          .budget()
          .with(use, OPERATION, need, room -> send(size.rowsIn(room.bytes())))
          .thenCompose(done -> goOn());
    }

    /** A stream gets at most half of the rows, so each answer is the last one for some stream. */
    private CompletionStage<Void> send(int limit) {
      double requests = Math.ceil(unread.size() * 1.2 * streamRows() / limit);
      List<String> ids =
          unread.keySet().stream().limit((long) Math.ceil(unread.size() / requests)).toList();
      Requests sender = table.requests();
      return sender
          .readPage(select.bind(ids, limit / 2, limit).setPageSize(limit), OPERATION)
          .thenCompose(page -> sender.readRest(page, () -> OPERATION))
          .thenAccept(rows -> take(ids, rows, limit));
    }

    private void take(List<String> ids, List<Row> rows, int limit) {
      boolean isCut = rows.size() >= limit;
      int largest = 0;
      for (int from = 0, to = 0; from < rows.size(); from = to) {
        Row first = rows.get(from);
        while (to < rows.size() && isOfOneStream(first, rows.get(to))) {
          largest = Math.max(largest, Columns.sizeOf(rows.get(to)));
          to++;
        }
        boolean isLong = to - from >= limit / 2;
        if (isLong || !isCut || to < rows.size()) {
          add(requireNonNull(first.getString(PERSISTENCE_ID)), rows.subList(from, to), !isLong);
        }
      }
      if (largest > 0) {
        table.lately().saw(largest);
      }
      if (!isCut) {
        ids.forEach(id -> add(id, List.of(), true));
      }
    }

    private static boolean isOfOneStream(Row one, Row other) {
      return requireNonNull(one.getBytesUnsafe(PERSISTENCE_ID))
          .equals(other.getBytesUnsafe(PERSISTENCE_ID));
    }

    /**
     * Does nothing if the stream was added before.
     *
     * @param isPartition whether these are all rows of the partition
     */
    private void add(String id, List<Row> rows, boolean isPartition) {
      StreamOwnership before = unread.remove(id);
      if (before == null) {
        return;
      }
      List<ScannedStreams.Row> places = new ArrayList<>(rows.size());
      List<EventRow> events = new ArrayList<>(rows.size());
      long size = 0;
      boolean isIntact = true;
      boolean isLastPartition = true;
      for (Row row : rows) {
        long sequenceNr = EventRows.sequenceNr(row);
        isLastPartition = table.partitions().after(sequenceNr) == 0;
        if (sequenceNr > before.deletedTo()) {
          size += Columns.sizeOf(row);
          isIntact = isIntact && bytes + size <= MAX_BYTES && decode(id, row, places, events);
        }
      }
      bytes += size;
      sawStream(rows.size(), size);
      boolean isAll = isPartition && isLastPartition && isIntact;
      found.add(new Found(new Scan(id, before, places, isAll), events));
    }
  }

  /**
   * Adds a row to the lists, unless it is incomplete or changed. Such a row is damage only if it is
   * settled, and then the read of its stream alone reports it.
   */
  private static boolean decode(
      String id, Row row, List<ScannedStreams.Row> places, List<EventRow> events) {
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
    return places.add(
        new ScannedStreams.Row(
            EventRows.sequenceNr(row),
            Math.max(Columns.bigint(row, HEADER_TIME), Columns.bigint(row, FORMER_HEADER_TIME)),
            header.batchFirstSequenceNr(),
            header.batchLastSequenceNr(),
            header.writer(),
            header.transaction()));
  }
}

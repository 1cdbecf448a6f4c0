// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.fence.Author;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Tail;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.LongFunction;

/**
 * Finds a stream's last batch, its <em>tail</em>, and checks which rows of a batch are stored. A
 * claim (takeover) keeps or clears the tail by these reads; {@code FenceStorage} specifies them.
 * The <em>head</em> is where the stream ended when its present owner took it. All rows of a batch
 * that begins after row n are in the partition {@code partitions().after(n)}.
 *
 * <p>One row proves nothing about the rest of its batch:
 *
 * <ol>
 *   <li>The write of events 5–7 reaches only one replica.
 *   <li>{@link #readTail} meets row 7 there. Read repair copies only that row to a second replica.
 *   <li>Another quorum would now find 7 without 5 and 6. So {@link #readWholeTail} reads all three
 *       rows, which either repairs them or shows that some are missing.
 * </ol>
 */
public final class BatchReads {
  private final EventsTable.Reading table;
  private final Statements statements;
  private final long maxBatchBytes;

  BatchReads(EventsTable.Reading table, Statements statements, long maxBatchBytes) {
    this.table = table;
    this.statements = statements;
    this.maxBatchBytes = maxBatchBytes;
  }

  /** Searches the partitions for the last batch after the head; {@link Tail#NONE} if none. */
  public CompletionStage<Tail> readTail(String persistenceId, long head, long deletedTo) {
    long settled = Math.max(head, deletedTo);
    LongAccumulator maxSkipped = new LongAccumulator(Math::max, 0);
    LongFunction<CompletionStage<Tail>> lastOfPartition =
        partitionNr -> readLast(persistenceId, partitionNr, settled, Long.MAX_VALUE, maxSkipped);
    return new TailSearch(table.partitions(), lastOfPartition)
        .find(head, deletedTo)
        .thenApply(tail ->
            new Tail(
                tail.batchFirstSequenceNr(),
                tail.sequenceNr(),
                /* headerlessTo= */ maxSkipped.get(),
                tail.single(),
                tail.sizes(),
                tail.author()));
  }

  /**
   * The last batch between two sequence numbers in a partition. A row without a header is skipped,
   * because it names no batch. {@code maxSkipped} keeps the highest such sequence number.
   *
   * @param after excludes deleted rows. If a replica has missed their deletion, Cassandra would
   *     fetch them from it one by one, because the query's limit is 1
   */
  private CompletionStage<Tail> readLast(
      String persistenceId, long partitionNr, long after, long before, LongAccumulator maxSkipped) {
    BoundStatement select =
        statements.get(EventsTable.SELECT_LAST).bind(persistenceId, partitionNr, after, before);
    return readRow("find the end of", persistenceId, select)
        .thenCompose(rows -> {
          if (rows.isEmpty()) {
            return CompletableFuture.completedFuture(Tail.NONE);
          }
          Row row = rows.get(0);
          if (HeaderColumns.isIn(row)) {
            return CompletableFuture.completedFuture(tailOf(row, persistenceId));
          }
          long skipped = EventRows.sequenceNr(row);
          maxSkipped.accumulate(skipped);
          return readLast(persistenceId, partitionNr, after, skipped, maxSkipped);
        });
  }

  /** The row's batch. If the row is all of it, the tail carries that batch, to save a read. */
  private static Tail tailOf(Row last, String persistenceId) {
    Tail tail = batchOf(last, persistenceId);
    long first = tail.batchFirstSequenceNr();
    if (first < tail.sequenceNr()) {
      return tail;
    }
    BatchRows batch = new BatchRows(persistenceId, tail);
    batch.add(last);
    return new Tail(
        first,
        first,
        /* headerlessTo= */ 0,
        batch.stored().orElse(null),
        tail.sizes(),
        tail.author());
  }

  /** A row's batch. Before schema version 3, headers name no end, so the row counts as the last. */
  private static Tail batchOf(Row row, String persistenceId) {
    EventHeader header = HeaderColumns.read(persistenceId, row);
    long sequenceNr = EventRows.sequenceNr(row);
    return new Tail(
        header.batchFirstSequenceNr(),
        Math.max(sequenceNr, header.batchLastSequenceNr()),
        /* headerlessTo= */ 0,
        /* single= */ null,
        header.sizes(),
        authorOf(row, header));
  }

  private static Author authorOf(Row row, EventHeader header) {
    if (header.serializer() != null) {
      return Author.PERSISTENT_ACTOR;
    }
    return ContentColumn.EVENT_ID.isIn(row) ? Author.EVENT_STORE : Author.UNKNOWN;
  }

  /** The bound on row sizes in a row's header; none if it is damaged, which its reader reports. */
  public CompletionStage<SizeBound> readSizes(String persistenceId, long sequenceNr) {
    return readRowAfter("read the sizes of", persistenceId, sequenceNr - 1)
        .thenApply(rows -> {
          try {
            return rows.isEmpty() ? SizeBound.NONE : HeaderColumns.read(rows.get(0)).sizes();
          } catch (IllegalStateException changed) {
            return SizeBound.NONE;
          }
        });
  }

  /**
   * Reads the last rows of streams together, from the partitions after their heads. Streams that do
   * not end there are left out.
   */
  public CompletionStage<List<StoredBatch>> readLastBatches(Map<String, StreamOwnership> streams) {
    Map<Long, Map<String, StreamOwnership>> partitions = new HashMap<>();
    streams.forEach((id, row) -> {
      long partitionNr = table.partitions().after(row.settledTo());
      partitions.computeIfAbsent(partitionNr, nr -> new HashMap<>()).put(id, row);
    });
    List<StoredBatch> found = new ArrayList<>();
    return Stages.oneByOne(
            partitions.entrySet(),
            partition ->
                readLastBatches(partition.getKey(), partition.getValue()).thenApply(found::addAll))
        .thenApply(done -> found);
  }

  /**
   * Reads the last row of each stream in one partition. Cassandra refuses to page a query that
   * orders several partitions, so the page size is unlimited.
   */
  private CompletionStage<List<StoredBatch>> readLastBatches(
      long partitionNr, Map<String, StreamOwnership> streams) {
    long deletedTo =
        streams.values().stream().mapToLong(StreamOwnership::deletedTo).min().orElse(0);
    List<String> allIds = List.copyOf(streams.keySet());
    return table
        .requests()
        .inLimits() // Divides the ids, if Cassandra limits the length of an IN list.
        .readPartitions(allIds, ids -> selectLastRows(ids, partitionNr, deletedTo))
        .thenApply(rows ->
            rows.stream()
                .filter(HeaderColumns::isIn)
                .flatMap(row -> lastBatch(row, partitionNr, streams).stream())
                .toList());
  }

  private CompletionStage<List<Row>> selectLastRows(List<String> ids, long partition, long after) {
    int limit = ids.size();
    BoundStatement select =
        statements.get(EventsTable.SELECT_LAST_ROWS).bind(ids, partition, after, limit);
    String operation = "find the ends of %s streams".formatted(limit);
    return table.read(operation, limit * table.largestRow(), select.setPageSize(Integer.MAX_VALUE));
  }

  private Optional<StoredBatch> lastBatch(
      Row row, long partitionNr, Map<String, StreamOwnership> streams) {
    String id = requireNonNull(row.getString("persistence_id"), "persistence_id");
    StreamOwnership stream = requireNonNull(streams.get(id));
    Tail tail = batchOf(row, id);
    BatchRows batch = new BatchRows(id, tail);
    batch.add(row);
    long last = tail.sequenceNr();
    boolean mayBeTail = last >= stream.head() && last > stream.deletedTo();
    boolean endsInPartition = table.partitions().after(last) <= partitionNr;
    return mayBeTail && endsInPartition ? batch.stored() : Optional.empty();
  }

  /** Reads, and so repairs, all undeleted rows; empty if one is missing or incomplete. */
  public CompletionStage<Optional<StoredBatch>> readWholeTail(
      String persistenceId, Tail tail, long deletedTo) {
    long partitionNr = table.partitions().after(tail.batchFirstSequenceNr() - 1);
    long first = Math.max(tail.batchFirstSequenceNr(), deletedTo + 1);
    return collectRows(persistenceId, partitionNr, first, tail)
        .thenApply(batch -> batch.isWhole(first) ? batch.stored() : Optional.empty());
  }

  /** The batch as its headers describe it, even if no row is complete; empty without a header. */
  public CompletionStage<Optional<StoredBatch>> readRemains(String persistenceId, Tail tail) {
    long first = tail.batchFirstSequenceNr();
    return collectRows(persistenceId, table.partitions().after(first - 1), first, tail)
        .thenApply(BatchRows::remains);
  }

  /**
   * The stored rows of the batch that ends with a row. This row may be in one of two partitions. If
   * it is in both, the one in the higher partition counts, see {@link DuplicateRows}.
   */
  public CompletionStage<Optional<StoredBatch>> readBatch(
      String persistenceId, long lastSequenceNr) {
    long highest = table.partitions().highestOf(lastSequenceNr);
    return readBatchIn(persistenceId, highest, lastSequenceNr)
        .thenCompose(found ->
            found.isPresent() || highest == 0
                ? CompletableFuture.completedFuture(found)
                : readBatchIn(persistenceId, highest - 1, lastSequenceNr));
  }

  private CompletionStage<Optional<StoredBatch>> readBatchIn(
      String persistenceId, long partitionNr, long lastSequenceNr) {
    return selectBatch(persistenceId, partitionNr, lastSequenceNr, lastSequenceNr)
        .thenCompose(rows -> {
          if (rows.isEmpty() || !HeaderColumns.isIn(rows.get(0))) {
            return CompletableFuture.completedFuture(Optional.empty());
          }
          Tail batch = batchOf(rows.get(0), persistenceId);
          return collectRows(persistenceId, partitionNr, batch.batchFirstSequenceNr(), batch)
              .thenApply(BatchRows::stored);
        });
  }

  private CompletionStage<BatchRows> collectRows(
      String persistenceId, long partitionNr, long first, Tail batch) {
    return selectBatch(persistenceId, partitionNr, first, batch.sequenceNr())
        .thenApply(found -> {
          BatchRows rows = new BatchRows(persistenceId, batch);
          found.forEach(rows::add);
          return rows;
        });
  }

  /**
   * Asks for all rows in one page. If Cassandra cuts it short, the next pages may be read from
   * other replicas. Each page is repaired, so a batch that is whole after the last page is durable.
   */
  private CompletionStage<List<Row>> selectBatch(
      String persistenceId, long partitionNr, long first, long last) {
    int rows = Math.toIntExact(last - first + 1);
    long memory = Math.min(rows * table.largestRow(), Math.max(maxBatchBytes, table.largestRow()));
    BoundStatement select =
        statements.get(EventsTable.SELECT_BATCH).bind(persistenceId, partitionNr, first, last);
    BoundStatement onePage = select.setPageSize(rows + 1); // A full page would cost another read.
    return table.read("read a batch of stream '" + persistenceId + "'", memory, onePage);
  }

  /** The epoch of the row that follows the head; 0 if it is missing or has no header. */
  public CompletionStage<Long> epochAfter(String persistenceId, long head) {
    return headerIn(persistenceId, table.partitions().after(head), head + 1)
        .thenApply(BatchReads::epochOrZero);
  }

  /** Like {@link #epochAfter}, for any row of a batch. */
  public CompletionStage<Long> epochOf(String persistenceId, long sequenceNr) {
    return headerOf(persistenceId, sequenceNr).thenApply(BatchReads::epochOrZero);
  }

  /** Whether a sequence number has a row without an event, from an epoch after the given one. */
  public CompletionStage<Boolean> isLaterFiller(String persistenceId, long sequenceNr, long epoch) {
    return headerOf(persistenceId, sequenceNr)
        .thenApply(row ->
            epochOrZero(row) > epoch && HeaderColumns.read(row.orElseThrow()).columns() == 0);
  }

  private static long epochOrZero(Optional<Row> row) {
    return row.map(BatchRows::epoch).orElse(0L);
  }

  /** The row may be in one of two partitions. */
  private CompletionStage<Optional<Row>> headerOf(String persistenceId, long sequenceNr) {
    long highest = table.partitions().highestOf(Math.max(1, sequenceNr));
    return headerIn(persistenceId, highest, sequenceNr)
        .thenCompose(row ->
            row.isPresent() || highest == 0
                ? CompletableFuture.completedFuture(row)
                : headerIn(persistenceId, highest - 1, sequenceNr));
  }

  private CompletionStage<Optional<Row>> headerIn(
      String persistenceId, long partitionNr, long sequenceNr) {
    BoundStatement select =
        statements.get(EventsTable.SELECT_EPOCH).bind(persistenceId, partitionNr, sequenceNr);
    return readRow("read the epoch of", persistenceId, select)
        .thenApply(rows -> {
          if (rows.isEmpty() || !HeaderColumns.isIn(rows.get(0))) {
            return Optional.empty();
          }
          // Throws if the header was changed, because its write time is then no epoch.
          HeaderColumns.read(persistenceId, rows.get(0));
          return Optional.of(rows.get(0));
        });
  }

  /** Finds the row only in the partition of a batch that begins with it. */
  private CompletionStage<List<Row>> readRowAfter(
      String operation, String persistenceId, long previous) {
    long partitionNr = table.partitions().after(previous);
    BoundStatement select =
        statements.get(EventsTable.SELECT_EPOCH).bind(persistenceId, partitionNr, previous + 1);
    return readRow(operation, persistenceId, select);
  }

  private CompletionStage<List<Row>> readRow(
      String operation, String persistenceId, BoundStatement select) {
    return table.read(
        "%s stream '%s'".formatted(operation, persistenceId), table.largestRow(), select);
  }
}

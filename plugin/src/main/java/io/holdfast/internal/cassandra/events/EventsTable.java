// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.requests.GroupedWrites;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.PageSize;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.fence.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * The CQL for the table {@code events}, which has one row per event. This class writes and deletes
 * rows, and creates the objects that read them.
 *
 * <p>A row's write timestamp is its owner's epoch, a number that grows with each takeover of the
 * stream. So a late write of a previous owner never replaces a newer event.
 *
 * <p>A stream is split into {@link Partitions} by sequence number. To be atomic, a batch goes
 * entirely into the partition of its first row. So a sequence number may be in either of two
 * partitions: {@code highestOf} it, or the one before, {@code lowestOf}.
 */
public final class EventsTable {
  /**
   * All columns of a row, except its partition. Every read of the table selects all of them, except
   * {@link EventOutlines}. A read at quorum repairs only the columns that it selects, and would
   * otherwise leave other replicas with incomplete rows. Rows are read by position in this list,
   * since a replay reads thousands within a second.
   */
  static final String COLUMNS =
      "seq_nr, payload, event_id, event_type, content_type, json, metadata, header,"
          + " batch_first_seq_nr, writer_id, log_position, timestamp, writer_uuid, manifest, tags,"
          + " ser_id, ser_manifest, meta_ser_id, meta_ser_manifest, meta_payload";

  static final String ACTOR_EVENT_COLUMNS = "persistence_id, partition_nr, seq_nr, header, payload";

  /** The columns that are written. A persistent actor's event has only the first ones. */
  static final String WRITTEN_COLUMNS =
      ACTOR_EVENT_COLUMNS + ", event_id, event_type, content_type, json, metadata";

  private static final String PARTITION = " WHERE persistence_id = ? AND partition_nr = ?";

  private static final String SELECT_ROWS = "SELECT " + COLUMNS + " FROM %s.events" + PARTITION;

  /** A row's epoch is the first of these write times; in schema version 1, it is the second. */
  private static final String EPOCH = ", writetime(header), writetime(batch_first_seq_nr)";

  private static final String SELECT_ROWS_WITH_EPOCHS =
      "SELECT " + COLUMNS + EPOCH + " FROM %s.events" + PARTITION;
  private static final String SELECT_OF_STREAMS =
      "SELECT " + COLUMNS + EPOCH + ", persistence_id FROM %s.events WHERE persistence_id IN ?";
  private static final String TOKEN_RANGE =
      " WHERE token(persistence_id, partition_nr) > ? AND token(persistence_id, partition_nr) <= ?";

  /** In a row without checksums, a column with another write time shows a later change. */
  private static final String SCAN =
      "SELECT "
          + COLUMNS
          + ", persistence_id, partition_nr, writetime(header), writetime(batch_first_seq_nr),"
          + " writetime(json), writetime(payload), writetime(metadata), writetime(event_id),"
          + " writetime(event_type), writetime(content_type) FROM %s.events";

  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "events",
          """
          CREATE TABLE IF NOT EXISTS %s.events (
            persistence_id text,
            partition_nr bigint,
            seq_nr bigint,
            header blob,
            batch_first_seq_nr bigint,
            writer_id timeuuid,
            log_position bigint,
            timestamp timestamp,
            event_id text,
            event_type text,
            content_type text,
            json text,
            metadata text,
            payload blob,
            ser_id int,
            ser_manifest text,
            manifest text,
            writer_uuid text,
            tags set<text>,
            meta_ser_id int,
            meta_ser_manifest text,
            meta_payload blob,
            PRIMARY KEY ((persistence_id, partition_nr), seq_nr))
          WITH read_repair = 'BLOCKING'\
          """
              + TableDefinition.COMPACTION,
          "header blob"); // the column that a start adds to the tables of earlier builds

  private static final TableStatement INSERT_ACTOR_EVENT =
      DEFINITION.statement(
          "INSERT INTO %s.events ("
              + ACTOR_EVENT_COLUMNS
              + ") VALUES (?, ?, ?, ?, ?) USING TIMESTAMP ?");
  private static final TableStatement INSERT_STREAM_EVENT =
      DEFINITION.statement(
          "INSERT INTO %s.events ("
              + WRITTEN_COLUMNS
              + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?) USING TIMESTAMP ?");
  private static final TableStatement SELECT =
      DEFINITION.statement(SELECT_ROWS + " AND seq_nr >= ? AND seq_nr <= ?");
  private static final TableStatement SELECT_BACKWARDS =
      DEFINITION.statement(SELECT_ROWS + " AND seq_nr >= ? AND seq_nr <= ? ORDER BY seq_nr DESC");
  private static final TableStatement SELECT_LISTED =
      DEFINITION.statement(SELECT_ROWS + " AND seq_nr IN ?");
  private static final TableStatement SELECT_LISTED_BACKWARDS =
      DEFINITION.statement(SELECT_ROWS + " AND seq_nr IN ? ORDER BY seq_nr DESC");
  public static final TableStatement SELECT_OUTLINES =
      DEFINITION.statement(
          "SELECT "
              + EventOutlines.COLUMNS
              + " FROM %s.events"
              + PARTITION
              + " AND seq_nr >= ? AND seq_nr <= ? ORDER BY seq_nr DESC");
  static final TableStatement SELECT_LAST =
      DEFINITION.statement(
          SELECT_ROWS_WITH_EPOCHS + " AND seq_nr > ? AND seq_nr < ? ORDER BY seq_nr DESC LIMIT 1");
  static final TableStatement SELECT_LAST_ROWS =
      DEFINITION.statement(
          SELECT_OF_STREAMS
              + " AND partition_nr = ? AND seq_nr > ?"
              + " ORDER BY seq_nr DESC PER PARTITION LIMIT 1 LIMIT ?");
  static final TableStatement SELECT_BATCH =
      DEFINITION.statement(SELECT_ROWS_WITH_EPOCHS + " AND seq_nr >= ? AND seq_nr <= ?");
  static final TableStatement SELECT_EPOCH =
      DEFINITION.statement(SELECT_ROWS_WITH_EPOCHS + " AND seq_nr = ?");
  private static final TableStatement SELECT_FIRST_ROWS =
      DEFINITION.statement(
          SELECT_OF_STREAMS + " AND partition_nr = 0 PER PARTITION LIMIT ? LIMIT ?");
  public static final TableStatement SCAN_RANGE = DEFINITION.scan(SCAN + TOKEN_RANGE);

  /** Only for a read from one replica, because a quorum would repair the keys without the rows. */
  public static final TableStatement SCAN_ENDS =
      DEFINITION.scan(
          "SELECT persistence_id, max(seq_nr) FROM %s.events"
              + TOKEN_RANGE
              + " GROUP BY persistence_id, partition_nr");

  public static final TableStatement SCAN_PARTITION =
      DEFINITION.scan(SCAN + PARTITION + " AND seq_nr >= ? AND seq_nr <= ?");
  public static final TableStatement SCAN_LAST =
      DEFINITION.scan(SCAN + PARTITION + " ORDER BY seq_nr DESC LIMIT 1");

  /** Only for deleted rows. Nobody reads them, so a repair of only their keys does no harm. */
  private static final TableStatement SELECT_KEYS =
      DEFINITION.statement(
          "SELECT seq_nr FROM %s.events" + PARTITION + " AND seq_nr >= ? AND seq_nr <= ?");

  private static final TableStatement DELETE_AFTER =
      DEFINITION.statement(
          "DELETE FROM %s.events USING TIMESTAMP ?" + PARTITION + " AND seq_nr > ?");
  private static final TableStatement DELETE_RANGE =
      DEFINITION.statement(
          "DELETE FROM %s.events USING TIMESTAMP ?"
              + PARTITION
              + " AND seq_nr > ? AND seq_nr <= ?");

  /**
   * The number of keys in a page. Only the first one is of interest. But if a replica has missed a
   * deletion, Cassandra fetches its rows in pages, and must come to the end of them within the time
   * of one read.
   */
  private static final int KEYS_TO_A_PAGE = 5_000;

  /**
   * The values that all reads of ranges share.
   *
   * @param lately the size of the largest row that any reader has met recently
   * @param largestRow the assumed size of a row before it is read, unless {@code lately} is larger
   * @param duplicates fails a read that meets an event in two partitions
   */
  record Reading(
      Requests requests,
      Partitions partitions,
      ReadBudget budget,
      LargestLately lately,
      long largestRow,
      DuplicateRows duplicates,
      TagIndex index) {
    /** Reads rows that are only checked and not kept, once the budget has room for these bytes. */
    CompletionStage<List<Row>> read(String operation, long bytes, BoundStatement statement) {
      return budget.with(
          Use.byCheck(),
          operation,
          Need.of(bytes),
          room -> requests.readAll(statement, () -> operation));
    }

    PageSize pageSize(long largestOfReader, long maxRows) {
      return PageSize.of(largestRow, lately.bytes(), largestOfReader, maxRows);
    }
  }

  private final Requests requests;
  private final Statements statements;
  private final GroupedWrites writes;
  private final Partitions partitions;
  private final EventRows binder;
  private final Reading reading;
  private final BatchReads batches;
  private final EventOutlines outlines;

  public EventsTable(
      Requests requests,
      Statements statements,
      CassandraSettings settings,
      GroupedWrites writes,
      ReadBudget budget) {
    this.requests = requests;
    this.statements = statements;
    this.writes = writes;
    this.partitions = new Partitions(settings.partitionSize());
    this.reading =
        new Reading(
            requests,
            partitions,
            budget,
            new LargestLately(),
            settings.largestEventBytes(),
            new DuplicateRows(requests, statements, partitions, settings.keyspace()),
            new TagIndex(budget.maxBytes() / 4));
    this.batches = new BatchReads(reading, statements, settings.maxBatchBytes());
    this.outlines = new EventOutlines(reading, statements.get(SELECT_OUTLINES));
    this.binder =
        new EventRows(statements.get(INSERT_ACTOR_EVENT), statements.get(INSERT_STREAM_EVENT));
  }

  /**
   * Writes a batch. Each number from {@code batchFirst} on without an event gets a <em>filler</em>,
   * a row without content, so that the stream has no gap.
   */
  public CompletionStage<Void> insert(
      Batch<EventRow> batch, long batchFirst, long epoch, UUID writer, long logPosition) {
    long last = batch.lastSequenceNr();
    EventHeader.Place place =
        new EventHeader.Place(
            batchFirst, last, writer, logPosition, batch.transaction(), batch.sizes());
    EventRows.Position shared = sharedValues(batch.persistenceId(), place, epoch);
    List<BoundStatement> bound = new ArrayList<>(batch.rows().size());
    long next = batchFirst;
    for (EventRow row : batch.rows()) {
      bindFillers(bound, shared, next, row.sequenceNr() - 1);
      bound.add(binder.bind(shared, row));
      next = row.sequenceNr() + 1;
    }
    return write(batch.persistenceId(), batch.firstSequenceNr(), last, bound);
  }

  public CompletionStage<Void> fill(
      String persistenceId, long first, long last, long epoch, UUID writer, long logPosition) {
    List<BoundStatement> bound = new ArrayList<>();
    EventHeader.Place place = new EventHeader.Place(first, last, writer, logPosition);
    bindFillers(bound, sharedValues(persistenceId, place, epoch), first, last);
    return write(persistenceId, first, last, bound);
  }

  private EventRows.Position sharedValues(String id, EventHeader.Place place, long epoch) {
    long partitionNr = partitions.after(place.batchFirstSequenceNr() - 1);
    return new EventRows.Position(id, partitionNr, place, epoch);
  }

  private void bindFillers(
      List<BoundStatement> bound, EventRows.Position shared, long first, long last) {
    for (long sequenceNr = first; sequenceNr <= last; sequenceNr++) {
      bound.add(binder.bindFiller(shared, sequenceNr));
    }
  }

  private CompletionStage<Void> write(
      String persistenceId, long first, long last, List<BoundStatement> rows) {
    return writes.write(
        rows, () -> "write events %s to %s of stream '%s'".formatted(first, last, persistenceId));
  }

  public EventOutlines outlines() {
    return outlines;
  }

  public FirstRows firstRows(Use use) {
    return new FirstRows(reading, statements.get(SELECT_FIRST_ROWS), use);
  }

  public BatchReads batches() {
    return batches;
  }

  /**
   * The lowest sequence number up to {@code deletedTo} that has a row; 0 if none has. A deletion
   * empties the partitions one by one, from the lowest. If it is interrupted, it leaves rows only
   * in the highest ones. The search therefore goes downwards.
   */
  public CompletionStage<Long> firstUndeleted(String persistenceId, long deletedTo) {
    return firstUndeleted(persistenceId, deletedTo, partitions.highestOf(deletedTo), 0);
  }

  private CompletionStage<Long> firstUndeleted(
      String persistenceId, long deletedTo, long partitionNr, long lowestFound) {
    BoundStatement keys =
        statements.get(SELECT_KEYS).bind(persistenceId, partitionNr, 1L, deletedTo);
    return requests
        .send(keys.setPageSize(KEYS_TO_A_PAGE), "find deleted events of stream '%s'", persistenceId)
        .thenCompose(page -> {
          Row row = page.one();
          long found = row == null ? lowestFound : row.getLong("seq_nr");
          // Go down to the first empty partition, but try both that may have `deletedTo`.
          boolean mayGoOn = row != null || partitionNr > partitions.lowestOf(deletedTo);
          return partitionNr > 0 && mayGoOn
              ? firstUndeleted(persistenceId, deletedTo, partitionNr - 1, found)
              : completedFuture(found);
        });
  }

  /**
   * Deletes the rows after a number that have this epoch or an older one, even if they arrive
   * later.
   */
  public CompletionStage<Void> clearAfter(String persistenceId, long sequenceNr, long epoch) {
    long nextBatchPartition = partitions.after(sequenceNr);
    BoundStatement delete =
        statements.get(DELETE_AFTER).bind(epoch, persistenceId, nextBatchPartition, sequenceNr);
    return requests
        .send(delete, "clear the end of stream '%s'", persistenceId)
        .thenApply(cleared -> null);
  }

  /**
   * Deletes the events up to {@code toSequenceNr}; those up to {@code deletedTo} are gone already.
   * Each deletion begins at the start of the partition and has a later write time than the previous
   * one, so it replaces that: reads pass over only one tombstone. It cannot hide rows that must
   * stay, since nothing is ever written in the deleted range.
   */
  public CompletionStage<Void> deleteRange(
      String persistenceId, long deletedTo, long toSequenceNr, long epoch) {
    LongStream touched =
        LongStream.rangeClosed(
            partitions.lowestOf(deletedTo + 1), partitions.highestOf(toSequenceNr));
    long writeTime = epoch + toSequenceNr; // rises with each deletion
    return Stages.oneByOne(
        touched.boxed().toList(),
        partitionNr ->
            requests.send(
                statements
                    .get(DELETE_RANGE)
                    .bind(writeTime, persistenceId, partitionNr, 0L, toSequenceNr),
                "delete events of stream '%s'",
                persistenceId));
  }

  /** Reads rows page by page. At a gap, {@code deletedTo} tells whether a deletion explains it. */
  public EventPages read(
      String persistenceId, EventPages.Range range, Supplier<CompletionStage<Long>> deletedTo) {
    TableStatement select = range.reverse() ? SELECT_BACKWARDS : SELECT;
    TableStatement listed = range.reverse() ? SELECT_LISTED_BACKWARDS : SELECT_LISTED;
    return new EventPages(
        reading, statements.get(select), statements.get(listed), persistenceId, range, deletedTo);
  }

  /** The query for one row after a sequence number, before statements are prepared. */
  public static String selectNext(String keyspace, String id, Partitions partitions, long after) {
    return "SELECT %s FROM %s.events WHERE persistence_id = %s AND partition_nr = %s AND seq_nr > %s LIMIT 1"
        .formatted(
            COLUMNS + EPOCH, keyspace, TypeCodecs.TEXT.format(id), partitions.after(after), after);
  }
}

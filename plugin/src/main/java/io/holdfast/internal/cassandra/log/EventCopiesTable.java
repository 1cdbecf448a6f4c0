// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.type.codec.TypeCodec;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.writerlog.BatchCopy;
import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.ToLongFunction;

/**
 * The table {@code event_copies}: copies of small batches, in the order of their writers' logs. The
 * feed gets the events of many streams from here with one request. A copy may be missing: the feed
 * then reads the stream. Copies go to the map {@code lane_copies}, whose keys begin with their
 * lane. Readers also use the map {@code copies}, which has those from before schema version 9.
 *
 * <p>When a stream deletes events, a removal replaces its copies by empty values. Unlike a
 * tombstone, such a value hides a late copy for ever, and reads do not count it. Only the retention
 * of logs deletes whole rows. Thread-safe.
 */
@SuppressWarnings("CheckReturnValue") // the driver's builders change in place
public final class EventCopiesTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "event_copies",
          """
          CREATE TABLE IF NOT EXISTS %s.event_copies (
            writer_id timeuuid,
            bucket bigint,
            position bigint,
            copies map<bigint, blob>,
            lane_copies map<bigint, blob>,
            PRIMARY KEY ((writer_id, bucket), position))
          WITH read_repair = 'BLOCKING'\
          """
              + TableDefinition.COMPACTION,
          "lane_copies map<bigint, blob>");

  private static final String PARTITION = " WHERE writer_id = ? AND bucket = ?";
  private static final String SELECT_ROWS =
      "SELECT writer_id, bucket, position, copies, lane_copies FROM %s.event_copies";

  private static final TableStatement UPDATE =
      DEFINITION.statement(
          "UPDATE %s.event_copies USING TIMESTAMP ? SET copies = copies + ?, lane_copies = lane_copies + ?"
              + PARTITION
              + " AND position = ?");
  private static final LaneQuery SELECT =
      LaneQuery.of(
          DEFINITION,
          "SELECT position, copies, ",
          "lane_copies",
          " FROM %s.event_copies" + PARTITION + " AND position IN ?");
  private static final TableStatement DELETE =
      DEFINITION.statement(
          "DELETE FROM %s.event_copies USING TIMESTAMP 3" + PARTITION + " AND position < ?");
  public static final TableStatement SCAN =
      DEFINITION.statement(
          SELECT_ROWS + " WHERE token(writer_id, bucket) > ? AND token(writer_id, bucket) <= ?");

  private static final long BUCKET_SIZE = 100;

  // Write times, so that the order of arrival does not matter. DELETE has 3, and beats both.
  private static final long COPY_TIME = 1;
  private static final long REMOVAL_TIME = 2;

  /** A request with this many bytes takes no more copies. */
  private static final int REQUEST_BYTES = 512 << 10;

  /** While this many bytes are in flight, further copies are dropped. */
  private static final int MAX_BYTES_IN_FLIGHT = 16 << 20;

  /** The most requests of one removal or deletion that are in flight. */
  private static final int PARALLELISM = 16;

  private record Partition(UUID writer, long bucket) {
    static Partition of(CopyPlace place) {
      return new Partition(place.writer(), place.position() / BUCKET_SIZE);
    }
  }

  /** The rows of one request: no more than Cassandra allows in an {@code IN}. */
  private record Read(Partition partition, List<Long> positions) {}

  /** The cells of one request, which goes to one partition. */
  private static final class Write {
    final Partition partition;
    final Map<Long, List<BatchCopy>> byPosition = new HashMap<>();
    int copyCount;
    int bytes;

    Write(Partition partition) {
      this.partition = partition;
    }
  }

  // Not static: PrintSchema initializes this class, and must not start the logging.
  private final TypeCodec<Map<Long, ByteBuffer>> copiesType =
      TypeCodecs.mapOf(TypeCodecs.BIGINT, TypeCodecs.BLOB);

  private final Requests requests;
  private final Statements statements;
  private final CassandraSettings settings;
  private final AtomicLong bytesInFlight = new AtomicLong();

  public EventCopiesTable(Requests requests, Statements statements, CassandraSettings settings) {
    this.requests = requests;
    this.statements = statements;
    this.settings = settings;
  }

  /**
   * Writes the copies, and does not wait for them.
   *
   * @param lost gets the number of copies that may not be stored
   */
  public void insert(List<BatchCopy> copies, IntConsumer lost) {
    for (Write write : writes(copies)) {
      if (bytesInFlight.get() >= MAX_BYTES_IN_FLIGHT) {
        lost.accept(write.copyCount);
        continue;
      }
      bytesInFlight.addAndGet(write.bytes);
      send(write, /* isRemoval= */ false)
          .whenComplete((stored, failure) -> {
            bytesInFlight.addAndGet(-write.bytes);
            if (failure != null) {
              lost.accept(write.copyCount);
            }
          });
    }
  }

  /** Removes the copies of the batches, each of which must name the place of its copy. */
  public CompletionStage<Void> remove(List<LogEntry> batches) {
    List<BatchCopy> empty =
        batches.stream().map(batch -> new BatchCopy(batch, ByteBuffer.allocate(0))).toList();
    return Stages.atATime(PARALLELISM, writes(empty), write -> send(write, /* isRemoval= */ true));
  }

  private static List<Write> writes(List<BatchCopy> copies) {
    List<Write> writes = new ArrayList<>();
    Map<Partition, Write> latest = new HashMap<>();
    for (BatchCopy copy : copies) {
      CopyPlace place = requireNonNull(copy.entry().copy(), "place");
      Partition partition = Partition.of(place);
      Write write = latest.get(partition);
      if (write == null || write.bytes >= REQUEST_BYTES) {
        write = new Write(partition);
        latest.put(partition, write);
        writes.add(write);
      }
      write.byPosition.computeIfAbsent(place.position(), first -> new ArrayList<>()).add(copy);
      write.copyCount++;
      write.bytes += copy.bytes().remaining();
    }
    return writes;
  }

  private CompletionStage<?> send(Write write, boolean isRemoval) {
    List<BoundStatement> updates = new ArrayList<>();
    write.byPosition.forEach(
        (position, copies) -> updates.add(update(write.partition, position, copies, isRemoval)));
    String operation = isRemoval ? "remove copies of events" : "store copies of events";
    return requests.write(updates, /* partitions= */ false, () -> operation); // Only one partition.
  }

  private BoundStatement update(
      Partition partition, long position, List<BatchCopy> copies, boolean isRemoval) {
    // A removal sets both maps, because the copy may be from before schema version 9.
    return statements
        .get(UPDATE)
        .boundStatementBuilder()
        .setLong(0, isRemoval ? REMOVAL_TIME : COPY_TIME)
        .set(1, isRemoval ? cells(copies, CopyFormat::key) : Map.of(), copiesType)
        .set(2, cells(copies, CopyFormat::laneKey), copiesType)
        .setUuid(3, partition.writer())
        .setLong(4, partition.bucket())
        .setLong(5, position)
        .build();
  }

  private static Map<Long, ByteBuffer> cells(List<BatchCopy> copies, ToLongFunction<LogEntry> key) {
    Map<Long, ByteBuffer> cells = new HashMap<>();
    copies.forEach(copy -> cells.put(key.applyAsLong(copy.entry()), copy.bytes()));
    return cells;
  }

  /** The copies at those of the places that have any. */
  public CompletionStage<Map<CopyPlace, StoredCopies>> read(Collection<CopyPlace> places) {
    return read(places, Lanes.ALL);
  }

  /** The same, but of {@code lane_copies} it selects only the key ranges of some lanes. */
  public CompletionStage<Map<CopyPlace, StoredCopies>> read(
      Collection<CopyPlace> places, Lanes lanes) {
    Map<Partition, List<Long>> wanted = new HashMap<>();
    for (CopyPlace place : places) {
      wanted.computeIfAbsent(Partition.of(place), first -> new ArrayList<>()).add(place.position());
    }
    List<Read> reads = new ArrayList<>();
    for (var ofPartition : wanted.entrySet()) {
      for (List<Long> positions : requests.inLimits().splitRows(ofPartition.getValue())) {
        reads.add(new Read(ofPartition.getKey(), positions));
      }
    }
    Map<CopyPlace, StoredCopies> found = new ConcurrentHashMap<>();
    return Stages.atATime(PARALLELISM, reads, read -> readInto(found, read, lanes))
        .thenApply(done -> found);
  }

  private CompletionStage<Void> readInto(
      Map<CopyPlace, StoredCopies> found, Read read, Lanes lanes) {
    UUID writer = read.partition().writer();
    BoundStatement select =
        SELECT.bind(statements, lanes, writer, read.partition().bucket(), read.positions());
    int onePage = read.positions().size() + 1; // A full page would cause a request for the next.
    return requests
        .readAll(select.setPageSize(onePage), () -> "read copies of events")
        .thenApply(rows -> rows.stream().map(row -> decode(writer, row)).toList())
        .thenAccept(all -> all.forEach(atPlace -> found.put(atPlace.place(), atPlace)));
  }

  /** Decodes a row of {@link #SCAN}. */
  public StoredCopies copies(Row row) {
    return decode(requireNonNull(row.getUuid("writer_id")), row);
  }

  private static StoredCopies decode(UUID writer, Row row) {
    int formerMap = row.firstIndexOf("copies"); // All later columns are ranges of lane_copies.
    return new StoredCopies(
        new CopyPlace(writer, row.getLong("position")),
        Cells.of(row, formerMap, formerMap + 1),
        Cells.of(row, formerMap + 1, row.size()));
  }

  /** Deletes a writer's copies between two positions, the second one excluded. */
  CompletionStage<Void> delete(UUID writer, long from, long to) {
    List<BoundStatement> deletions = new ArrayList<>();
    for (long bucket = from / BUCKET_SIZE; bucket * BUCKET_SIZE < to; bucket++) {
      deletions.add(statements.get(DELETE).bind(writer, bucket, to));
    }
    return Stages.atATime(
        PARALLELISM,
        deletions,
        deletion -> requests.send(deletion, "delete copies of events of writer %s", writer));
  }

  /** Empties the table. No node may run, and all Cassandra nodes must be up. */
  public CompletionStage<Void> truncate() {
    return requests
        .send(DEFINITION.truncation(settings), "empty the table 'event_copies'")
        .thenApply(done -> null);
  }
}

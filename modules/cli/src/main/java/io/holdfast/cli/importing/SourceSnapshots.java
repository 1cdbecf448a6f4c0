// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.importing.IdListing.Fact;
import io.holdfast.cli.importing.SourceRows.UnreadableException;
import io.holdfast.cli.importing.SourceSession.Rows;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The source's table of snapshots. Deleted snapshots leave tombstones, and Cassandra fails a read
 * that passes too many. Such a read is split by sequence numbers, and then by tokens. Thread-safe.
 */
final class SourceSnapshots {
  private static final String BETWEEN = " AND sequence_nr >= ? AND sequence_nr <= ?";

  /** Reads the snapshots between two sequence numbers, both inclusive. */
  private interface RangeRead {
    void read(long first, long last);
  }

  private final SourceSession session;
  private final String table;
  private final ConsistencyLevel consistency;
  private final PreparedStatement scan;
  private final PreparedStatement times;
  private final PreparedStatement one;
  private final SourceRows rows;

  SourceSnapshots(SourceSession session, String table, ConsistencyLevel consistency) {
    this.session = session;
    this.table = table;
    this.consistency = consistency;
    String keys = "SELECT persistence_id, sequence_nr, timestamp FROM " + table;
    this.one =
        session.prepare(
            "SELECT * FROM " + table + SourceTables.ID + " AND sequence_nr = ?", consistency);
    this.scan = session.prepare(keys + SourceTables.inRange("persistence_id"), consistency);
    this.times = session.prepare(keys + SourceTables.ID + BETWEEN, consistency);
    this.rows = new SourceRows(table, one, "snapshot_data", "snapshot");
  }

  String table() {
    return table;
  }

  void list(TokenRange range, IdListing listing) {
    Consumer<Row> add =
        row ->
            listing.add(
                requireNonNull(row.getString(0)), Fact.SNAPSHOT, row.getLong(1), row.getLong(2));
    try {
      readOrSplit(0, Long.MAX_VALUE, (first, last) -> scan(range, first, last).forEach(add));
    } catch (StorageException e) {
      long middle = (range.after() >> 1) + (range.upTo() >> 1);
      if (!Failures.isTooManyTombstones(e) || middle <= range.after()) {
        throw withRemedy(e);
      }
      // Even one sequence number has too many tombstones, from many ids. So read fewer ids.
      list(new TokenRange(range.after(), middle), listing);
      list(new TokenRange(middle, range.upTo()), listing);
    }
  }

  /** Filters only if it must, because a guardrail of Cassandra may forbid that. */
  private Rows scan(TokenRange range, long first, long last) {
    return first == 0 && last == Long.MAX_VALUE
        ? session.readKeys(scan, range.after(), range.upTo())
        : session.readKeys(
            session.prepare(scan.getQuery() + BETWEEN + " ALLOW FILTERING", consistency),
            range.after(),
            range.upTo(),
            first,
            last);
  }

  private StorageException withRemedy(StorageException failure) {
    return consistency.equals(ConsistencyLevel.ALL)
        ? new StorageException(
            failure.getMessage()
                + ". Snapshots are read from all replicas, because the old plugin waits for only one. Start all nodes of Cassandra;"
                + " or, if your application writes snapshots at quorum, give --from-snapshot-consistency QUORUM",
            Effect.NONE,
            failure)
        : failure;
  }

  /** The timestamps of an id's snapshots, by sequence number. */
  NavigableMap<Long, Long> times(String id) {
    NavigableMap<Long, Long> found = new TreeMap<>();
    Consumer<Row> add = row -> found.put(row.getLong(1), row.getLong(2));
    readOrSplit(
        0, Long.MAX_VALUE, (first, last) -> session.read(times, id, first, last).forEach(add));
    return found;
  }

  /**
   * A split may read a row twice. It is made at the geometric mean, which comes down from {@code
   * Long.MAX_VALUE} to the sequence numbers in use within a few steps.
   */
  private static void readOrSplit(long first, long last, RangeRead reader) {
    try {
      reader.read(first, last);
    } catch (StorageException e) {
      if (first == last || !Failures.isTooManyTombstones(e)) {
        throw e;
      }
      long middle =
          Math.max(first, Math.min(last - 1, (long) Math.sqrt((first + 1.0) * (double) last)));
      readOrSplit(middle + 1, last, reader);
      readOrSplit(first, middle, reader);
    }
  }

  /** Returns null if the snapshot is deleted. */
  @Nullable SnapshotRow read(String id, long sequenceNr) throws UnreadableException {
    Row row = session.read(one, id, sequenceNr).next();
    return row == null ? null : rows.snapshot(id, row);
  }
}

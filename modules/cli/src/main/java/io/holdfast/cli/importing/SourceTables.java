// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.type.DataTypes;
import io.holdfast.cli.importing.IdListing.Fact;
import io.holdfast.cli.importing.SourceSession.Rows;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.cassandra.table.TokenRange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The queries of the source. It has no other statements. Thread-safe. */
final class SourceTables {
  /**
   * A batch over a border goes to the later partition, so one partition in between may be empty.
   */
  private static final int EMPTY_PARTITIONS = 2;

  private static final String ID = " WHERE persistence_id = ?";
  private static final String PARTITION = ID + " AND partition_nr = ? AND sequence_nr >= ?";

  private record Metadata(PreparedStatement scan, PreparedStatement one) {}

  private record Snapshots(
      PreparedStatement scan, PreparedStatement times, PreparedStatement one, SourceRows rows) {}

  private final SourceSession session;
  private final String name;
  private final PreparedStatement scanPartitions;
  private final PreparedStatement probe;
  private final PreparedStatement events;
  private final SourceRows eventRows;
  private final @Nullable Metadata metadata;
  private final @Nullable Snapshots snapshots;

  /** Takes the names of the tables with their keyspaces; null for a table that does not exist. */
  SourceTables(
      SourceSession session,
      String messages,
      @Nullable String metadata,
      @Nullable String snapshots) {
    this.session = session;
    this.name = snapshots == null ? messages : messages + " and " + snapshots;
    this.scanPartitions =
        session.prepare(
            "SELECT DISTINCT persistence_id, partition_nr FROM "
                + messages
                + inRange("persistence_id, partition_nr"));
    if (!scanPartitions.getVariableDefinitions().get(0).getType().equals(DataTypes.BIGINT)) {
      throw new IllegalArgumentException(
          "The cluster of %s does not use the Murmur3Partitioner, which the import needs."
              .formatted(messages));
    }
    this.probe = session.prepare("SELECT sequence_nr FROM " + messages + PARTITION + " LIMIT 1");
    this.events = session.prepare("SELECT * FROM " + messages + PARTITION);
    this.eventRows = new SourceRows(messages, events, "event", "message");
    this.metadata = metadata == null ? null : prepareMetadata(session, metadata);
    this.snapshots = snapshots == null ? null : prepareSnapshots(session, snapshots);
  }

  private static Metadata prepareMetadata(SourceSession session, String table) {
    String select = "SELECT persistence_id, deleted_to FROM " + table;
    return new Metadata(
        session.prepare(select + inRange("persistence_id")), session.prepare(select + ID));
  }

  private static Snapshots prepareSnapshots(SourceSession session, String table) {
    PreparedStatement one = session.prepare("SELECT * FROM " + table + ID + " AND sequence_nr = ?");
    return new Snapshots(
        session.prepare(
            "SELECT persistence_id, sequence_nr FROM "
                + table
                + inRange("persistence_id")
                + " PER PARTITION LIMIT 1"),
        session.prepare("SELECT sequence_nr, timestamp FROM " + table + ID),
        one,
        new SourceRows(table, one, "snapshot_data", "snapshot"));
  }

  private static String inRange(String key) {
    return String.format(Locale.ROOT, " WHERE token(%1$s) > ? AND token(%1$s) <= ?", key);
  }

  /** The tables of events and snapshots, for people. */
  String name() {
    return name;
  }

  void listDeletionsAndSnapshots(TokenRange range, IdListing listing) {
    if (metadata != null) {
      list(metadata.scan(), range, listing, Fact.DELETION);
    }
    if (snapshots != null) {
      list(snapshots.scan(), range, listing, Fact.SNAPSHOT);
    }
  }

  void listPartitions(TokenRange range, IdListing listing) {
    list(scanPartitions, range, listing, Fact.PARTITION);
  }

  private void list(PreparedStatement scan, TokenRange range, IdListing listing, Fact fact) {
    session
        .read(scan, range.after(), range.upTo())
        .forEach(row -> listing.add(requireNonNull(row.getString(0)), fact, row.getLong(1)));
  }

  long deletedTo(String id) {
    Row row = metadata == null ? null : session.read(metadata.one(), id).next();
    return row == null ? 0 : Math.max(0, row.getLong(1));
  }

  /** The timestamps of an id's snapshots, by sequence number. */
  NavigableMap<Long, Long> snapshotTimes(String id) {
    NavigableMap<Long, Long> times = new TreeMap<>();
    if (snapshots != null) {
      session.read(snapshots.times(), id).forEach(row -> times.put(row.getLong(0), row.getLong(1)));
    }
    return times;
  }

  /**
   * Returns null if the snapshot is deleted.
   *
   * @throws SourceRows.UnreadableException if its bytes cannot be imported
   */
  @Nullable SnapshotRow snapshot(String id, long sequenceNr) throws SourceRows.UnreadableException {
    Snapshots table = requireNonNull(snapshots);
    Row row = session.read(table.one(), id, sequenceNr).next();
    return row == null ? null : table.rows().snapshot(id, row);
  }

  /**
   * The partitions that may have events from a sequence number on, ascending. It also finds
   * partitions that the listing has missed because they were begun while it ran.
   */
  Deque<Long> partitions(ListedId listed, long from, boolean onlyTheEnd) {
    Deque<Long> found = new ArrayDeque<>();
    Long partition = listed.partitions().floor(Long.MAX_VALUE);
    while (partition != null) {
      if (onlyTheEnd && !found.isEmpty() && !hasEvents(listed.id(), partition, from)) {
        break;
      }
      found.addFirst(partition);
      partition = before(listed, partition, from);
    }
    return found;
  }

  private @Nullable Long before(ListedId listed, long partition, long from) {
    for (long nr = partition - 1; nr >= Math.max(0, partition - EMPTY_PARTITIONS); nr--) {
      if (listed.partitions().contains(nr) || hasEvents(listed.id(), nr, from)) {
        return nr;
      }
    }
    return listed.partitions().lower(partition);
  }

  private boolean hasEvents(String id, long partition, long from) {
    return session.read(probe, id, partition, from).next() != null;
  }

  /** The rows of a partition from a sequence number on, by sequence number and then by time. */
  Rows events(String id, long partition, long from) {
    return session.read(events, id, partition, from);
  }

  SourceRows eventRows() {
    return eventRows;
  }
}

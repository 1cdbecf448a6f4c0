// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.importing.IdListing.Fact;
import io.holdfast.cli.importing.SourceSession.Rows;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.cassandra.table.TokenRange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An import's queries of the tables of pekko-persistence-cassandra: {@code messages} has the
 * events, {@code metadata} says how far they are deleted, and {@code snapshots} has the snapshots.
 * It never writes. Thread-safe.
 *
 * <p>An import first scans the keys of all ids (the <em>listing</em>), and then reads single ids.
 */
final class SourceTables {
  /**
   * How many partitions before a known one are probed. The old journal puts a batch that crosses a
   * border into the later partition, so one partition in between may be empty.
   */
  private static final int LOOK_BACK = 2;

  /** The condition that selects one persistence id. */
  static final String ID = " WHERE persistence_id = ?";

  private static final String WHERE_ROWS = ID + " AND partition_nr = ? AND sequence_nr >= ?";

  private record Metadata(PreparedStatement scan, PreparedStatement one) {}

  private final SourceSession session;
  private final String name;
  private final SourceKeys keys;
  private final PreparedStatement probe;
  private final PreparedStatement events;
  private final SourceRows eventRows;
  private final @Nullable Metadata metadata;
  private final @Nullable SourceSnapshots snapshots;

  /** Takes the names of the tables with their keyspaces; null for a table that does not exist. */
  SourceTables(
      SourceSession session,
      ConsistencyLevel consistency,
      String messages,
      @Nullable String metadata,
      @Nullable SourceSnapshots snapshots) {
    this.session = session;
    this.name = snapshots == null ? messages : messages + " and " + snapshots.table();
    this.probe =
        session.prepare(
            "SELECT sequence_nr FROM " + messages + WHERE_ROWS + " LIMIT 1", consistency);
    String columns = eventColumns(session, messages, consistency);
    this.events =
        session.prepare("SELECT " + columns + " FROM " + messages + WHERE_ROWS, consistency);
    this.eventRows =
        new SourceRows(messages, events, /* payload= */ "event", /* formerPayload= */ "message");
    this.keys = new SourceKeys(session, messages, consistency);
    this.metadata = metadata == null ? null : prepareMetadata(session, metadata, consistency);
    this.snapshots = snapshots;
  }

  /**
   * The columns of a row's checksum, and then all columns of the table. The latter depend on the
   * old plugin's version, and CQL cannot combine {@code *} with other selectors. So {@code SELECT
   * *} is prepared only to learn their names.
   */
  private static String eventColumns(
      SourceSession session, String messages, ConsistencyLevel consistency) {
    StringJoiner columns = new StringJoiner(", ").add(RowSum.COLUMNS);
    session
        .prepare("SELECT * FROM " + messages + WHERE_ROWS, consistency)
        .getResultSetDefinitions()
        .forEach(column -> columns.add(column.getName().asCql(false)));
    return columns.toString();
  }

  private static Metadata prepareMetadata(
      SourceSession session, String table, ConsistencyLevel consistency) {
    String select = "SELECT persistence_id, deleted_to FROM " + table;
    return new Metadata(
        session.prepare(select + inRange("persistence_id"), consistency),
        session.prepare(select + ID, consistency));
  }

  static String inRange(String key) {
    return String.format(Locale.ROOT, " WHERE token(%1$s) > ? AND token(%1$s) <= ?", key);
  }

  /** The tables of events and snapshots, for people. */
  String name() {
    return name;
  }

  void listDeletionsAndSnapshots(TokenRange range, IdListing listing) {
    if (metadata != null) {
      session
          .readKeys(metadata.scan(), range.after(), range.upTo())
          .forEach(row -> {
            String id = requireNonNull(row.getString(0));
            long deletedTo = row.getLong(1);
            long noSecondNumber = 0; // Other kinds of facts have two numbers.
            listing.add(id, Fact.DELETION, deletedTo, noSecondNumber);
          });
    }
    if (snapshots != null) {
      snapshots.list(range, listing);
    }
  }

  SourceKeys keys() {
    return keys;
  }

  long deletedTo(String id) {
    Row row = metadata == null ? null : session.read(metadata.one(), id).next();
    return row == null ? 0 : Math.max(0, row.getLong(1));
  }

  /** The timestamps of an id's snapshots, by sequence number. */
  NavigableMap<Long, Long> snapshotTimes(String id) {
    return snapshots == null ? new TreeMap<>() : snapshots.times(id);
  }

  /**
   * Returns null if the snapshot is deleted.
   *
   * @throws SourceRows.UnreadableException if its bytes cannot be imported
   */
  @Nullable SnapshotRow snapshot(String id, long sequenceNr) throws SourceRows.UnreadableException {
    return requireNonNull(snapshots).read(id, sequenceNr);
  }

  /**
   * The partitions that may have events from a sequence number on, ascending. It also finds
   * partitions that the listing has missed because they were begun while it ran.
   *
   * <p>The listing goes by token. So it may pass the place of partition 3 before the application
   * writes there, and later find partition 4. This method goes back from the highest listed
   * partition, and probes such holes.
   *
   * @param onlyTheEnd whether the caller skips events that an earlier run has compared. The search
   *     then stops at the first earlier partition that has no events from {@code from} on
   */
  Deque<Long> partitions(ListedId listed, long from, boolean onlyTheEnd) {
    Deque<Long> found = new ArrayDeque<>();
    Long partition = listed.partitions().floor(Long.MAX_VALUE); // the highest; null if none
    while (partition != null) {
      boolean isHighest = found.isEmpty();
      if (onlyTheEnd && !isHighest && !hasEvents(listed.id(), partition, from)) {
        break;
      }
      found.addFirst(partition);
      partition = previousPartition(listed, partition, from);
    }
    return found;
  }

  /** The nearest listed or non-empty partition within the look-back, else the next lower listed. */
  private @Nullable Long previousPartition(ListedId listed, long partition, long from) {
    for (long nr = partition - 1; nr >= Math.max(0, partition - LOOK_BACK); nr--) {
      if (listed.partitions().contains(nr) || hasEvents(listed.id(), nr, from)) {
        return nr;
      }
    }
    return listed.partitions().lower(partition);
  }

  boolean hasEvents(ListedId listed) {
    return listed.partitions().descendingSet().stream()
        .anyMatch(nr -> hasEvents(listed.id(), nr, 0));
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

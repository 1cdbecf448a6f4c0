// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.type.DataTypes;
import io.holdfast.cli.importing.IdListing.Fact;
import io.holdfast.cli.importing.SourceSession.Rows;
import io.holdfast.internal.cassandra.table.TokenRange;
import java.util.Objects;

/**
 * Reads the keys of the old journal's events without their payloads, and adds them up to
 * {@linkplain RowSum checksums}. An import compares these with its {@link Fingerprints}, to find
 * changed ids cheaply. Thread-safe.
 */
final class SourceKeys {

  /** The index of {@code persistence_id}, which follows {@link RowSum#COLUMNS}. */
  private static final int ID_COLUMN = 4;

  private final SourceSession session;
  private final PreparedStatement scan;
  private final PreparedStatement between;

  SourceKeys(SourceSession session, String table, ConsistencyLevel consistency) {
    this.session = session;
    String select = "SELECT " + RowSum.COLUMNS + ", persistence_id FROM " + table;
    this.scan =
        session.prepare(select + SourceTables.inRange("persistence_id, partition_nr"), consistency);
    if (!scan.getVariableDefinitions().get(0).getType().equals(DataTypes.BIGINT)) {
      throw new IllegalArgumentException(
          "The cluster of %s does not use the Murmur3Partitioner, which the import needs."
              .formatted(table));
    }
    this.between =
        session.prepare(
            select
                + SourceTables.ID
                + " AND partition_nr = ? AND sequence_nr > ? AND sequence_nr <= ?",
            consistency);
  }

  /**
   * Lists the partitions that have events. Others may have only the static column of an early
   * schema.
   */
  void list(TokenRange range, IdListing listing) {
    Rows rows = session.readKeys(scan, range.after(), range.upTo());
    Row row = rows.next();
    while (row != null) {
      // The rows of a partition are adjacent. Each turn of this loop adds up one partition.
      Row first = row;
      RowSum sum = RowSum.NONE;
      while (row != null
          && isSame(first, row, ID_COLUMN)
          && isSame(first, row, RowSum.PARTITION_NR)) {
        if (!row.isNull(RowSum.SEQUENCE_NR)) {
          sum = sum.plus(RowSum.of(row));
        }
        row = rows.next();
      }
      if (!sum.equals(RowSum.NONE)) {
        listing.add(
            requireNonNull(first.getString(ID_COLUMN)),
            Fact.PARTITION,
            first.getLong(RowSum.PARTITION_NR),
            sum.highest(),
            sum.hash());
      }
    }
  }

  private static boolean isSame(Row one, Row other, int column) {
    return Objects.equals(one.getBytesUnsafe(column), other.getBytesUnsafe(column));
  }

  /**
   * The checksum of an id's rows in a range of sequence numbers. It ignores rows beyond the end
   * that {@link #list} found for their partition, so that the result can be compared with the
   * listed sums.
   */
  RowSum sum(ListedId listed, long after, long upTo) {
    RowSum sum = RowSum.NONE;
    for (long partition : listed.partitions()) {
      long last = Math.min(upTo, listed.highestIn(partition));
      if (last > after) {
        Rows rows = session.readKeys(between, listed.id(), partition, after, last);
        for (Row row = rows.next(); row != null; row = rows.next()) {
          sum = sum.plus(RowSum.of(row));
        }
      }
    }
    return sum;
  }
}

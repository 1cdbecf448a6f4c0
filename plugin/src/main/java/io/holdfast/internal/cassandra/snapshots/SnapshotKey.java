// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.snapshots;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The columns that identify a snapshot, without its content.
 *
 * @param savedAt null if the row lacks this column
 * @param chunks -1 if the row lacks this column
 */
public record SnapshotKey(long sequenceNr, UUID id, @Nullable Instant savedAt, int chunks) {
  static SnapshotKey of(Row row) {
    return new SnapshotKey(
        row.getLong("seq_nr"),
        requireNonNull(row.getUuid("snapshot_id"), "snapshot_id"),
        row.getInstant("timestamp"),
        row.isNull("chunks") ? -1 : row.getInt("chunks"));
  }

  /** Checks only the time. The query has selected the sequence numbers. */
  boolean matches(SnapshotCriteria criteria) {
    return !criteria.hasTimeBounds()
        || (savedAt != null && criteria.matchesTimestamp(savedAt.toEpochMilli()));
  }

  /**
   * A new id that is above another one in the order of the table. It is needed if a clock that is
   * ahead has created the other snapshot's id.
   */
  static UUID idAbove(UUID other) {
    long time = other.timestamp() + 1;
    long low = time << 32;
    long middle = (time & 0xFFFF_0000_0000L) >>> 16;
    long high = (time >>> 48) & 0x0FFF;
    // Does not use this process's own node and clock sequence, because two ids may be made from the
    // same other id.
    return new UUID(low | middle | 0x1000 | high, UUID.randomUUID().getLeastSignificantBits());
  }
}

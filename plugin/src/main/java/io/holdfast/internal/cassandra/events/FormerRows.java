// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.cassandra.table.ObjectColumns;
import io.holdfast.internal.memory.SizeBound;
import java.time.Instant;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.UUID;

/**
 * Reads the rows of {@code events} that schema versions 1 and 2 wrote. In version 1, the values
 * that are now in the column {@code header} were in separate columns.
 */
final class FormerRows {
  /** The column that every row of version 1 has. */
  private static final int FORMER_HEADER =
      Columns.indexOf("batch_first_seq_nr", EventsTable.COLUMNS);

  private static final UUID NOBODY = new UUID(0, 0);

  private FormerRows() {}

  static boolean hasHeader(Row row) {
    return !row.isNull(FORMER_HEADER);
  }

  /** Reads the columns by name. Rows of version 1 are rare: only builds before 0.1.0 wrote them. */
  static EventHeader header(Row row) {
    Instant timestamp = row.getInstant("timestamp");
    return new EventHeader(
        row.getLong("batch_first_seq_nr"),
        /* batchLastSequenceNr= */ EventHeader.UNKNOWN,
        requireNonNullElse(row.getUuid("writer_id"), NOBODY),
        row.getLong("log_position"),
        timestamp == null ? 0 : timestamp.toEpochMilli(),
        ObjectColumns.text(row, "writer_uuid"),
        ObjectColumns.text(row, "manifest"),
        requireNonNull(row.getSet("tags", String.class), "tags"),
        row.isNull("ser_id")
            ? null
            : new EventHeader.Serializer(
                row.getInt("ser_id"), ObjectColumns.text(row, "ser_manifest")),
        ObjectColumns.metadata(row),
        /* columns= */ EventHeader.UNKNOWN,
        /* transaction= */ null,
        /* checksums= */ null,
        SizeBound.NONE);
  }

  /**
   * Before schema version 3, a header did not name the columns of its row, so the expected columns
   * are derived from the existing ones. A row that fills the sequence number of a rejected event
   * has no columns, and no timestamp.
   */
  static Set<ContentColumn> missing(Row row, EventHeader header) {
    if (ContentColumn.EVENT_ID.isIn(row)) { // an event of the event store
      if (!ContentColumn.JSON.isIn(row) && !ContentColumn.PAYLOAD.isIn(row)) {
        return EnumSet.of(ContentColumn.JSON); // stands for either form of the payload
      }
      return ContentColumn.EVENT_TYPE.isIn(row) ? Set.of() : EnumSet.of(ContentColumn.EVENT_TYPE);
    } else if (header.serializer() != null) { // an event of another persistent actor
      return ContentColumn.PAYLOAD.isIn(row) ? Set.of() : EnumSet.of(ContentColumn.PAYLOAD);
    }
    boolean isFiller =
        header.timestampMillis() == 0
            && Arrays.stream(ContentColumn.values()).noneMatch(column -> column.isIn(row));
    return isFiller ? Set.of() : EnumSet.of(ContentColumn.EVENT_ID);
  }
}

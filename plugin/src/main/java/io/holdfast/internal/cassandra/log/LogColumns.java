// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.type.codec.TypeCodec;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Decodes a row of {@code commit_log} that was read with all columns. A row has one of three forms.
 * By lane, its entries are in the map {@code lane_entries}, and all else is in a {@link
 * LaneHeader}. Otherwise its entries are in blobs, or in the lists of earlier builds.
 */
final class LogColumns {
  /** All but {@code lane_entries}, of which a query may select only some lanes. */
  static final String HEAD_COLUMNS =
      "position, batch_entries, settled_to, voided, after, adopted_entries, deletable_to, logged_at,"
          + " batches, adopted, lane_header, ";

  static final String COLUMNS = HEAD_COLUMNS + "lane_entries";

  // Columns are read by index, since readers of the feed read thousands of rows within a second.
  static final int POSITION = Columns.indexOf("position", COLUMNS);
  private static final int ENTRIES = Columns.indexOf("batch_entries", COLUMNS);
  private static final int FORMER_ENTRIES = Columns.indexOf("batches", COLUMNS);
  private static final int SETTLED_TO = Columns.indexOf("settled_to", COLUMNS);
  private static final int VOIDED = Columns.indexOf("voided", COLUMNS);
  private static final int AFTER = Columns.indexOf("after", COLUMNS);
  private static final int ADOPTED = Columns.indexOf("adopted_entries", COLUMNS);
  private static final int FORMER_ADOPTED = Columns.indexOf("adopted", COLUMNS);
  private static final int DELETABLE_TO = Columns.indexOf("deletable_to", COLUMNS);
  private static final int LOGGED_AT = Columns.indexOf("logged_at", COLUMNS);
  private static final int LANE_HEADER = Columns.indexOf("lane_header", COLUMNS);
  private static final int LANE_ENTRIES = Columns.indexOf("lane_entries", COLUMNS);

  // Created once, since the driver would look them up for each row. Not static: PrintSchema
  // initializes this class, and its output would have debug messages of the driver.
  final TypeCodec<Map<Long, Set<Integer>>> voidedType =
      TypeCodecs.mapOf(TypeCodecs.BIGINT, TypeCodecs.setOf(TypeCodecs.INT));
  final TypeCodec<Map<UUID, Long>> afterType =
      TypeCodecs.mapOf(TypeCodecs.TIMEUUID, TypeCodecs.BIGINT);

  final TypeCodec<Map<Long, ByteBuffer>> cellsType =
      TypeCodecs.mapOf(TypeCodecs.BIGINT, TypeCodecs.BLOB);

  static boolean isWhole(UUID writer, Row row) {
    return isComplete(writer, row, Lanes.ALL);
  }

  /**
   * Whether the row lacks nothing in the selected lanes; it is whole if that holds for all lanes. A
   * row that was stored at quorum always is. Of other rows, a replica may have only what a read has
   * repaired: some lanes, or the columns that a build before schema version 3 selected. Entries and
   * adopted batches are stored even if they are empty, so null means missing.
   */
  static boolean isComplete(UUID writer, Row row, Lanes selected) {
    if (isByLane(row)) {
      return header(writer, row).isComplete(cells(row), selected);
    }
    return !row.isNull(LOGGED_AT)
        && !(row.isNull(ENTRIES) && row.isNull(FORMER_ENTRIES))
        && !(row.isNull(ADOPTED) && row.isNull(FORMER_ADOPTED));
  }

  static boolean isByLane(Row row) {
    return row.isNull(ENTRIES) && !row.isNull(LANE_HEADER);
  }

  private static LaneHeader header(UUID writer, Row row) {
    return orDamage(
        writer,
        row,
        () -> {
          LaneHeader header = LaneHeader.decode(requireNonNull(row.getBytesUnsafe(LANE_HEADER)));
          if (header.row().position() != row.getLong(POSITION)) {
            throw new BufferUnderflowException(); // Reported as damage, like other malformed bytes.
          }
          return header;
        });
  }

  static long settledTo(UUID writer, Row row) {
    return isByLane(row) ? header(writer, row).row().settledTo() : row.getLong(SETTLED_TO);
  }

  /** The memory for a row. It adds the bytes that the form by lane saves only in storage. */
  static int sizeOf(UUID writer, Row row) {
    return isByLane(row) ? sizeOf(row, header(writer, row)) : Columns.sizeOf(row);
  }

  static int sizeOf(Row row, LaneHeader header) {
    int entries = header.order().remaining(); // The order has a byte for each entry.
    return Columns.sizeOf(row) + LaneCell.SAVED_BYTES * entries;
  }

  private static Cells cells(Row row) {
    return Cells.of(row, LANE_ENTRIES, row.size());
  }

  LogRow row(UUID writer, Row row) {
    if (isByLane(row)) {
      return orDamage(writer, row, () -> header(writer, row).with(cells(row), writer));
    }
    return new LogRow(
        row.getLong(POSITION),
        entries(writer, row, ENTRIES, FORMER_ENTRIES),
        row.getLong(SETTLED_TO),
        requireNonNull(row.get(VOIDED, voidedType), "voided"),
        requireNonNull(row.get(AFTER, afterType), "after"),
        entries(writer, row, ADOPTED, FORMER_ADOPTED),
        row.getLong(DELETABLE_TO),
        requireNonNull(row.getInstant(LOGGED_AT), "logged_at"));
  }

  /** Rows of earlier builds have the same bytes in a column of another type. */
  private static List<LogEntry> entries(UUID writer, Row row, int column, int formerColumn) {
    ByteBuffer bytes = row.getBytesUnsafe(row.isNull(column) ? formerColumn : column);
    return orDamage(writer, row, () -> LogEntries.decode(bytes, writer, row.getLong(POSITION)));
  }

  private static <T> T orDamage(UUID writer, Row row, Supplier<T> decoding) {
    try {
      return decoding.get();
    } catch (BufferUnderflowException malformed) {
      throw new DamageException(
          null,
          "row %s of the log of writer %s in the table 'commit_log' was changed after it was written: its entries are malformed. Restore the row from a backup, or begin with FeedOffset.streamsFirst, which needs no earlier rows"
              .formatted(row.getLong(POSITION), writer));
    }
  }
}

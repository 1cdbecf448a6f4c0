// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.cassandra.table.TableStatement;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * Replaces the content of a settled event. Only for the owner of its stream, and only while the
 * store is locked, because nodes cache events.
 *
 * <p>The header has the checksums, so it must change, too. But its write time is the row's epoch,
 * which must stay. Of two values with the same write time, Cassandra keeps the one whose bytes sort
 * higher. So the new header gets more {@linkplain EventHeader#encode(int) padding} than the old
 * one. The other columns get the present owner's epoch, which is above that of all earlier
 * rewrites, and below the write time of all later deletions.
 */
public final class EventRewrite {
  private static final String ROW =
      " WHERE persistence_id = ? AND partition_nr = ? AND seq_nr = ?;";

  /** Atomic, since it has one partition. Only rows of schema version 1 have a meta_payload. */
  public static final TableStatement STATEMENT =
      new TableStatement(
          "BEGIN UNLOGGED BATCH UPDATE %s.events USING TIMESTAMP ? SET header = ?"
              + ROW
              + " UPDATE %<s.events USING TIMESTAMP ?"
              + " SET content_type = ?, json = ?, payload = ?, metadata = ?, meta_payload = null"
              + ROW
              + " APPLY BATCH");

  private EventRewrite() {}

  /**
   * The writes to make, each after the previous one is acknowledged. There are two, because a write
   * of an interrupted rewrite may still arrive. Its header may beat that of the first write, which
   * has the same padding, but never that of the second.
   *
   * @param stored the intact row, as {@link EventsTable#SCAN_PARTITION} selects it
   * @param event differs from the stored one only in payload, content type and metadata
   */
  public static List<BoundStatement> writes(
      PreparedStatement statement, Row stored, EventRow event, long ownersEpoch) {
    Map<ContentColumn, ByteBuffer> columns = ContentColumn.of(event.content());
    EventHeader header = header(HeaderColumns.read(stored), event, columns);
    String id = event.persistenceId();
    long partitionNr = stored.getLong("partition_nr");
    BoundStatement content =
        statement
            .bind(BatchRows.epoch(stored), null, id, partitionNr, event.sequenceNr(), ownersEpoch)
            .setString("persistence_id", id) // Sets each variable of this name.
            .setLong("partition_nr", partitionNr)
            .setLong("seq_nr", event.sequenceNr())
            .setBytesUnsafe("content_type", columns.get(ContentColumn.CONTENT_TYPE))
            .setBytesUnsafe("json", columns.get(ContentColumn.JSON))
            .setBytesUnsafe("payload", columns.get(ContentColumn.PAYLOAD))
            .setBytesUnsafe("metadata", columns.get(ContentColumn.METADATA));
    ByteBuffer before = stored.getBytesUnsafe("header");
    int padding = before == null ? 0 : EventHeader.paddingOf(before);
    return List.of(
        content.setBytesUnsafe("header", header.encode(padding + 1)),
        content.setBytesUnsafe("header", header.encode(padding + 2)));
  }

  private static EventHeader header(
      EventHeader stored, EventRow event, Map<ContentColumn, ByteBuffer> columns) {
    // Before schema version 3, a header names no end, and readers take the row's own number for it.
    long batchLast = Math.max(event.sequenceNr(), stored.batchLastSequenceNr());
    return EventHeader.of(
        new EventHeader.Place(
            stored.batchFirstSequenceNr(),
            batchLast,
            stored.writer(),
            stored.logPosition(),
            stored.transaction(),
            stored.sizes()),
        event,
        ContentColumn.bits(columns.keySet()),
        EventChecksums.of(Columns.of(event.persistenceId()), event.sequenceNr(), columns::get));
  }
}

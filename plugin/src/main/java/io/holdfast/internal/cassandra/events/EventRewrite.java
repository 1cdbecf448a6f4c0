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
 *
 * <p>Writes of interrupted rewrites may arrive at any time. Header and content still match, because
 * of two writes with different content, the later one has both more padding and a higher write
 * time. A rewrite that reads the padding p ensures this in three steps:
 *
 * <ol>
 *   <li>It writes the content that it has read again, with s, the first odd padding from p + 3 on.
 *       This write beats all earlier ones, except the same step of a rewrite that has read the same
 *       content.
 *   <li>It writes the new content with s + 2. Each later rewrite reads at least s, so already its
 *       first step beats this one.
 *   <li>It writes that content again, with s + 3. This even padding shows that no later rewrite has
 *       read the old content, and could bring it back.
 * </ol>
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
   * The writes to make, each after the previous one is acknowledged. The caller must confirm its
   * ownership before each.
   *
   * @param stored the intact row, as {@link EventsTable#SCAN_PARTITION} selects it
   * @param before the event of that row
   * @param after differs from it only in payload, content type and metadata
   */
  public static List<BoundStatement> writes(
      PreparedStatement statement, Row stored, EventRow before, EventRow after, long ownersEpoch) {
    int first = (padding(stored) + 3) | 1;
    // Epochs are at least two apart. The clearing in between covers only rows after the settled
    // ones.
    return List.of(
        write(statement, stored, before, first, ownersEpoch - 1),
        write(statement, stored, after, first + 2, ownersEpoch),
        write(statement, stored, after, first + 3, ownersEpoch));
  }

  /** Whether a late write may still change the content. Another rewrite prevents that. */
  public static boolean isUnfinished(Row stored) {
    return padding(stored) % 2 == 1;
  }

  private static int padding(Row stored) {
    ByteBuffer header = stored.getBytesUnsafe("header");
    return header == null ? 0 : EventHeader.paddingOf(header);
  }

  private static BoundStatement write(
      PreparedStatement statement, Row stored, EventRow event, int padding, long writeTime) {
    Map<ContentColumn, ByteBuffer> columns = ContentColumn.of(event.content());
    EventHeader header = header(HeaderColumns.read(stored), event, columns);
    String id = event.persistenceId();
    long partitionNr = stored.getLong("partition_nr");
    return statement
        .bind(
            BatchRows.epoch(stored),
            header.encode(padding),
            id,
            partitionNr,
            event.sequenceNr(),
            writeTime)
        .setString("persistence_id", id) // Sets each variable of this name.
        .setLong("partition_nr", partitionNr)
        .setLong("seq_nr", event.sequenceNr())
        .setBytesUnsafe("content_type", columns.get(ContentColumn.CONTENT_TYPE))
        .setBytesUnsafe("json", columns.get(ContentColumn.JSON))
        .setBytesUnsafe("payload", columns.get(ContentColumn.PAYLOAD))
        .setBytesUnsafe("metadata", columns.get(ContentColumn.METADATA));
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

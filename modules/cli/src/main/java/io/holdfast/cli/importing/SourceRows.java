// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.ColumnDefinitions;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.serialization.SerializedObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Converts the rows of one table of the source, without deserializing anything. Tables that earlier
 * versions created may lack the columns of metadata and tags, and may have {@code tag1} to {@code
 * tag3}. Thread-safe.
 */
final class SourceRows {
  /** The row has no bytes that can be imported. */
  static final class UnreadableException extends Exception {
    UnreadableException(String message) {
      super(message);
    }
  }

  private static final List<String> TAG_COLUMNS = List.of("tag1", "tag2", "tag3");

  /** The positions of the columns by name. The driver's own lookup is slow. */
  private final Map<String, Integer> positions = new HashMap<>();

  private final String payload;
  private final String formerPayload;

  /**
   * @param select selects all columns
   * @param payload the column with the bytes of the event or snapshot
   * @param formerPayload the column in which early versions stored a serialized envelope
   */
  SourceRows(String table, PreparedStatement select, String payload, String formerPayload) {
    this.payload = payload;
    this.formerPayload = formerPayload;
    ColumnDefinitions columns = select.getResultSetDefinitions();
    for (int i = 0; i < columns.size(); i++) {
      positions.put(columns.get(i).getName().asInternal(), i);
    }
    for (String column : List.of("timestamp", "ser_id", "ser_manifest", payload)) {
      if (!positions.containsKey(column)) {
        throw new IllegalArgumentException(
            "Table %s has no column %s. Migrate it to the schema of akka-persistence-cassandra 1.0 first."
                .formatted(table, column));
      }
    }
  }

  long sequenceNr(Row row) {
    return row.getLong(position("sequence_nr"));
  }

  EventRow event(String id, Row row) throws UnreadableException {
    Set<String> tags = new HashSet<>();
    if (has(row, "tags")) {
      tags.addAll(requireNonNull(row.getSet(position("tags"), String.class)));
    }
    for (String column : TAG_COLUMNS) {
      if (has(row, column)) {
        tags.add(text(row, column));
      }
    }
    return new EventRow(
        id,
        sequenceNr(row),
        Uuids.unixTimestamp(requireNonNull(row.getUuid(position("timestamp")))),
        text(row, "writer_uuid"),
        text(row, "event_manifest"),
        tags,
        new EventRow.ActorEvent(content(row)),
        metadata(row));
  }

  SnapshotRow snapshot(String id, Row row) throws UnreadableException {
    return new SnapshotRow(
        id, sequenceNr(row), row.getLong(position("timestamp")), content(row), metadata(row));
  }

  private SerializedObject content(Row row) throws UnreadableException {
    if (has(row, formerPayload)) {
      throw new UnreadableException(
          "it is in the column '%s' of an early akka-persistence-cassandra; store it anew in '%s', or delete it"
              .formatted(formerPayload, payload));
    }
    if (!has(row, payload) || !has(row, "ser_id")) {
      throw new UnreadableException(
          "its column '%s' or 'ser_id' is null; restore the row, or delete it".formatted(payload));
    }
    return object(row, payload, "ser_id", "ser_manifest");
  }

  private @Nullable SerializedObject metadata(Row row) {
    return has(row, "meta") ? object(row, "meta", "meta_ser_id", "meta_ser_manifest") : null;
  }

  private SerializedObject object(Row row, String bytes, String serializer, String manifest) {
    return new SerializedObject(
        row.getInt(position(serializer)),
        text(row, manifest),
        ByteString.fromByteBuffer(requireNonNull(row.getByteBuffer(position(bytes)))));
  }

  private String text(Row row, String column) {
    return has(row, column) ? requireNonNull(row.getString(position(column))) : "";
  }

  private boolean has(Row row, String column) {
    Integer position = positions.get(column);
    return position != null && !row.isNull(position);
  }

  private int position(String column) {
    return requireNonNull(positions.get(column), column);
  }
}

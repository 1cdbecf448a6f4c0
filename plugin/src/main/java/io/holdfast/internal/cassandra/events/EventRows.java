// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.Objects.requireNonNullElse;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.events.EventRow.ActorEvent;
import io.holdfast.internal.cassandra.events.EventRow.Content;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializedPayload;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts between an {@link EventRow} and the columns of the table {@code events}, and verifies a
 * row when it is read. Columns that do not apply are left unset, which costs nothing.
 *
 * <p>Each row's header lists the columns that were written, and has their checksums. A row that
 * lacks a listed column is incomplete, and reading it fails. A row whose header lists no columns is
 * a <em>filler</em>, which only takes up the sequence number of a rejected event.
 */
@SuppressWarnings("CheckReturnValue") // the driver's builders change in place
public final class EventRows {
  /** The values that all rows of one batch share. */
  record Position(
      ByteBuffer persistenceId, ByteBuffer partitionNr, EventHeader.Place place, ByteBuffer epoch) {

    Position(String persistenceId, long partitionNr, EventHeader.Place place, long epoch) {
      this(Columns.of(persistenceId), Columns.of(partitionNr), place, Columns.of(epoch));
    }
  }

  // The indexes of the columns when a row is written. The epoch comes after all columns.
  private static final int PERSISTENCE_ID = written("persistence_id");
  private static final int PARTITION_NR = written("partition_nr");
  private static final int SEQUENCE_NR = written("seq_nr");
  private static final int HEADER = written("header");
  private static final int ACTOR_EVENT_EPOCH = Columns.count(EventsTable.ACTOR_EVENT_COLUMNS);
  private static final int STREAM_EVENT_EPOCH = Columns.count(EventsTable.WRITTEN_COLUMNS);

  private static final int READ_SEQUENCE_NR = Columns.indexOf("seq_nr", EventsTable.COLUMNS);

  private final PreparedStatement insertActorEvent;
  private final PreparedStatement insertStreamEvent;

  EventRows(PreparedStatement insertActorEvent, PreparedStatement insertStreamEvent) {
    this.insertActorEvent = insertActorEvent;
    this.insertStreamEvent = insertStreamEvent;
  }

  private static int written(String column) {
    return Columns.indexOf(column, EventsTable.WRITTEN_COLUMNS);
  }

  BoundStatement bind(Position position, EventRow row) {
    long sequenceNr = row.sequenceNr();
    Map<ContentColumn, ByteBuffer> columns = ContentColumn.of(row.content());
    EventHeader header =
        EventHeader.of(
            position.place(),
            row,
            ContentColumn.bits(columns.keySet()),
            EventChecksums.of(position.persistenceId(), sequenceNr, columns::get));
    BoundStatementBuilder bound =
        row.content() instanceof StreamEvent
            ? start(insertStreamEvent, position, sequenceNr, header, STREAM_EVENT_EPOCH)
            : start(insertActorEvent, position, sequenceNr, header, ACTOR_EVENT_EPOCH);
    columns.forEach((column, value) -> bound.setBytesUnsafe(column.writtenIndex(), value));
    return bound.build();
  }

  BoundStatement bindFiller(Position position, long sequenceNr) {
    EventHeader header =
        EventHeader.ofFiller(
            position.place(),
            EventChecksums.of(position.persistenceId(), sequenceNr, column -> null));
    return start(insertActorEvent, position, sequenceNr, header, ACTOR_EVENT_EPOCH).build();
  }

  private static BoundStatementBuilder start(
      PreparedStatement insert,
      Position position,
      long sequenceNr,
      EventHeader header,
      int epochIndex) {
    return insert
        .boundStatementBuilder()
        .setBytesUnsafe(PERSISTENCE_ID, position.persistenceId())
        .setBytesUnsafe(PARTITION_NR, position.partitionNr())
        .setBytesUnsafe(SEQUENCE_NR, Columns.of(sequenceNr))
        .setBytesUnsafe(HEADER, header.encode())
        .setBytesUnsafe(epochIndex, position.epoch());
  }

  public static long sequenceNr(Row row) {
    return Columns.bigint(row, READ_SEQUENCE_NR);
  }

  /** The type by which readers of all streams select events. */
  static String type(Row row, EventHeader header) {
    String streamEventType = ContentColumn.EVENT_TYPE.text(row);
    return streamEventType == null || streamEventType.isEmpty() ? header.type() : streamEventType;
  }

  /** The columns that the row was written with and now lacks; empty for a complete row. */
  public static Set<ContentColumn> missing(Row row, EventHeader header) {
    return header.columns() == EventHeader.UNKNOWN
        ? FormerRows.missing(row, header)
        : ContentColumn.missing(header.columns(), row);
  }

  /** How a complete row differs from its checksums; empty if it matches them, or has none. */
  public static Optional<String> change(String persistenceId, Row row, EventHeader header) {
    EventChecksums written = header.checksums();
    return written == null
        ? Optional.empty()
        : written.difference(
            EventChecksums.of(
                Columns.of(persistenceId), sequenceNr(row), column -> column.value(row)));
  }

  /**
   * The event of a row; empty for a row that fills the sequence number of a rejected event.
   *
   * @throws StorageException if the row is incomplete or was changed
   */
  public static Optional<EventRow> read(String persistenceId, Row row) {
    if (!HeaderColumns.isIn(row)) {
      throw Damage.incomplete(persistenceId, sequenceNr(row), "its header");
    }
    return read(persistenceId, row, HeaderColumns.read(persistenceId, row));
  }

  /** The same for a row whose header was read already. */
  static Optional<EventRow> read(String persistenceId, Row row, EventHeader header) {
    long sequenceNr = sequenceNr(row);
    Set<ContentColumn> missing = missing(row, header);
    if (!missing.isEmpty()) {
      throw Damage.incomplete(persistenceId, sequenceNr, missing);
    }
    Optional<String> change = change(persistenceId, row, header);
    if (change.isPresent()) {
      throw Damage.changed(persistenceId, sequenceNr, change.get());
    }
    Content content = content(row, header);
    if (content == null) {
      return Optional.empty();
    }
    return Optional.of(
        new EventRow(
            persistenceId,
            sequenceNr,
            header.timestampMillis(),
            header.writerUuid(),
            header.manifest(),
            header.tags(),
            content,
            header.metadata()));
  }

  private static @Nullable Content content(Row row, EventHeader header) {
    EventHeader.Serializer serializer = header.serializer();
    if (serializer != null) {
      return new ActorEvent(
          new SerializedObject(
              serializer.id(), serializer.manifest(), ContentColumn.PAYLOAD.bytes(row)));
    }
    String eventId = ContentColumn.EVENT_ID.text(row);
    return eventId == null
        ? null
        : new StreamEvent(streamEvent(row, eventId, header.tags()), header.transaction());
  }

  private static EventData streamEvent(Row row, String eventId, Set<String> tags) {
    // Uses the column that is set, because today's code may have another definition of JSON than
    // the code that wrote the row.
    ContentColumn payload =
        ContentColumn.JSON.isIn(row) ? ContentColumn.JSON : ContentColumn.PAYLOAD;
    return new EventData(
        eventId,
        requireNonNullElse(ContentColumn.EVENT_TYPE.text(row), ""),
        new SerializedPayload(
            requireNonNullElse(ContentColumn.CONTENT_TYPE.text(row), SerializedPayload.JSON),
            payload.bytes(row)),
        ContentColumn.METADATA.text(row),
        tags);
  }
}

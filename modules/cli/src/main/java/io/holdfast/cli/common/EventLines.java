// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.cloudevents.StoredForm;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.ActorEvent;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.eventstore.codec.ImportedJson;
import io.holdfast.internal.eventstore.codec.MetadataJson;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.serialization.CompressingEventSerializer;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;

/**
 * Writes stored events as CloudEvents. A payload that only the application can read, such as an
 * encrypted one, is written as its bytes.
 */
public final class EventLines {
  private static final String CONTENT_TYPE = "datacontenttype";

  private final CloudEventWriter writer = new CloudEventWriter(Json.MAPPER);
  private final EventSerializer json = CompressingEventSerializer.of(JsonEventSerializer.of());

  public ObjectNode write(EventRow row) {
    return row.content() instanceof StreamEvent stream
        ? asJsonOrBytes(row, stream.data())
        : ofActor(row, ((ActorEvent) row.content()).event());
  }

  /**
   * The same for an export, which must not pass broken JSON off as bytes.
   *
   * @throws DamageException if the payload or the metadata should be JSON, and is not
   */
  private ObjectNode writeIntact(EventRow row) {
    try {
      return row.content() instanceof StreamEvent stream && stream.data().payload().isJson()
          ? asJson(row, stream.data())
          : write(row);
    } catch (SerializationException e) {
      throw new DamageException(
          row.persistenceId(),
          "event %s of '%s' has no valid JSON: %s. Restore the row from a backup, or export the later events with --from %s"
              .formatted(
                  row.sequenceNr(), row.persistenceId(), e.getMessage(), row.sequenceNr() + 1));
    }
  }

  /** The line of an export. Throws a {@link DamageException} for broken JSON. */
  public ObjectNode export(EventRow row, StreamReply.Info stream) {
    boolean followsCut = stream.deletedTo() > 0 && row.sequenceNr() == stream.deletedTo() + 1;
    return forImport(writeIntact(row), row, followsCut && !stream.truncated());
  }

  /** Adds to an event's line what {@code stream import} needs to store the same bytes. */
  public static ObjectNode forImport(ObjectNode line, EventRow row, boolean beginsAnew) {
    if (row.content() instanceof StreamEvent event) {
      new StoredForm(event.data(), row.sequenceNr(), row.timestampMillis(), beginsAnew).addTo(line);
    }
    return line;
  }

  private ObjectNode asJson(EventRow row, EventData data) {
    EventMetadata metadata = MetadataJson.read(data.metadata());
    SerializedPayload stored = data.payload();
    Object payload = json.deserialize(data.type(), stored).get(0).payload();
    // A compressed payload has its original content type in the parameter "content".
    String contentType =
        stored.isJson() ? stored.contentType() : stored.parameter("content").orElseThrow();
    return asStored(
        ImportedJson.naming(contentType, event(row, data.id(), data.type(), payload, metadata)));
  }

  private ObjectNode asJsonOrBytes(EventRow row, EventData data) {
    try {
      return json.unwrap(data.type(), data.payload()).isJson()
          ? asJson(row, data)
          : asBytes(row, data);
    } catch (SerializationException e) {
      return asBytes(row, data);
    }
  }

  private ObjectNode asBytes(EventRow row, EventData data) {
    return cloudEvent(
        row,
        data.id(),
        data.type(),
        data.payload().bytes().toArrayUnsafe(),
        MetadataJson.read(data.metadata()).with(CONTENT_TYPE, data.payload().contentType()));
  }

  /** The event of a persistent actor. Its id is unique, as it ends with the sequence number. */
  private ObjectNode ofActor(EventRow row, SerializedObject event) {
    EventMetadata serializer = EventMetadata.empty().with("serializerid", event.serializerId());
    if (!event.manifest().isEmpty()) {
      serializer = serializer.with("serializermanifest", event.manifest());
    }
    return cloudEvent(
        row,
        row.persistenceId() + "-" + row.sequenceNr(),
        row.type(),
        event.bytes().toArrayUnsafe(),
        serializer.with(CONTENT_TYPE, "application/octet-stream"));
  }

  private ObjectNode cloudEvent(
      EventRow row, String id, String type, Object payload, EventMetadata metadata) {
    return asStored(event(row, id, type, payload, metadata));
  }

  private ObjectNode asStored(StreamDomainEvent<?> event) {
    return writer.write(event).without(CloudEventWriter.CONVERTED);
  }

  private static StreamDomainEvent<?> event(
      EventRow row, String id, String type, Object payload, EventMetadata metadata) {
    return new StreamDomainEvent<>(
        id,
        row.persistenceId(),
        type,
        row.sequenceNr(),
        row.timestampMillis(),
        payload,
        metadata,
        row.tags());
  }
}

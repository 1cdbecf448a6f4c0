// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.console.internal.common.Json;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.codec.ContentReading;
import io.holdfast.internal.eventstore.codec.ImportedJson;
import io.holdfast.internal.eventstore.codec.StoredPayload;
import io.holdfast.serialization.SerializedPayload;
import java.io.IOException;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Carries the stored content type, with its schema version, through exports and imports. */
public final class PayloadTypes {
  private PayloadTypes() {}

  /** The payload that a CloudEvent stands for: {@code data_base64} as bytes, and else JSON. */
  static SerializedPayload payloadOf(NewEvent<JsonNode> event) {
    try {
      if (isBinary(event)) {
        return new SerializedPayload(
            declared(event.metadata()).orElse("application/octet-stream"),
            ByteString.fromArrayUnsafe(event.payload().binaryValue()));
      }
      return new SerializedPayload(
          ImportedJson.declaredBy(event.metadata()).contentType(),
          ByteString.fromArrayUnsafe(Json.MAPPER.writeValueAsBytes(event.payload())));
    } catch (IOException e) {
      throw new IllegalArgumentException("its data cannot be stored: " + e.getMessage(), e);
    }
  }

  static boolean isBinary(NewEvent<JsonNode> event) {
    return Boolean.TRUE.equals(event.metadata().entries().get(CloudEventWriter.DATA_BASE64))
        && Attributes.isBase64(event.payload());
  }

  private static Optional<String> declared(EventMetadata metadata) {
    return Optional.ofNullable(metadata.entries().get(Attributes.CONTENT_TYPE))
        .map(Object::toString);
  }

  /** The event for an append that keeps its schema version. */
  public static NewEvent<?> toAppend(NewEvent<JsonNode> event) {
    return ImportedJson.declaredBy(event.metadata()).schemaVersion() == 1 || isBinary(event)
        ? event
        : new NewEvent<>(
            event.id(),
            event.type(),
            new ImportedJson(payloadOf(event)),
            event.metadata(),
            event.tags());
  }

  /** A stream's events for an export. Their metadata names each type other than plain JSON. */
  public static Source<StreamDomainEvent<?>, NotUsed> toExport(EventStore store, String streamId) {
    return Destination.viewOf(
            store, new ContentReading(/* withObjects= */ true, /* prefersRedacted= */ false))
        .orElse(store)
        .streamEvents(streamId, ReadStreamOptions.all())
        .map(PayloadTypes::withContentType);
  }

  private static StreamDomainEvent<?> withContentType(StreamDomainEvent<?> event) {
    if (!(event.payload() instanceof StoredPayload.OfStream stored)) {
      return event;
    }
    String type = stored.content().payload().contentType();
    return ImportedJson.naming(type, event.withPayload(requireNonNull(stored.object())));
  }
}

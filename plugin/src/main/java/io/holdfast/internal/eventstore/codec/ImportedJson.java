// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializedPayload;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * A payload that is appended with its own schema version, instead of the serializer's. An export
 * names that version in the metadata entry {@code datacontenttype}.
 */
public record ImportedJson(SerializedPayload json) {
  private static final String CONTENT_TYPE = "datacontenttype";

  /**
   * An empty payload with the JSON type that an import gives to an event with this metadata. Other
   * systems also have types such as {@code text/xml}, or a URL as their {@code schema}.
   */
  public static SerializedPayload declaredBy(EventMetadata metadata) {
    return Optional.ofNullable(metadata.entries().get(CONTENT_TYPE))
        .map(type -> new SerializedPayload(type.toString(), ByteString.emptyByteString()))
        .filter(empty -> empty.isJson() && empty.problem().isEmpty())
        .orElse(SerializedPayload.json(1, ByteString.emptyByteString()));
  }

  /**
   * The event for an export. Its metadata names each type other than plain JSON. An entry with
   * another schema version gives way, because an import would believe it.
   */
  public static <T> StreamDomainEvent<T> naming(String contentType, StreamDomainEvent<T> event) {
    EventMetadata metadata = event.metadata();
    if (contentType.equals(SerializedPayload.JSON) && declaredBy(metadata).schemaVersion() == 1) {
      return event;
    }
    return new StreamDomainEvent<>(
        event.id(),
        event.streamId(),
        event.type(),
        event.version(),
        event.timestamp(),
        event.payload(),
        metadata.with(CONTENT_TYPE, contentType),
        event.tags());
  }

  /** Any other serializer may have to encrypt the payload, so it must not be bypassed. */
  SerializedPayload storedBy(EventSerializer serializer) {
    if (!(serializer instanceof JsonEventSerializer)) {
      throw new IllegalArgumentException(
          "this store's serializer cannot keep its content type '%s'; use `holdfast stream import`"
              .formatted(json.contentType()));
    }
    return json;
  }
}

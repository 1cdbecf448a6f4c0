// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.internal.eventstore.encryption.RedactedForms;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.serialization.EventContent;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads events for passing them on. Their payloads are {@link StoredPayload}s, with the stored
 * bytes. An object of this build's classes would lack the fields that a newer build has added.
 *
 * @param withObjects whether the payloads are also deserialized. Those of actors always are,
 *     because Pekko chooses event adapters by their classes
 * @param prefersRedacted whether an event with a redacted form is read as if it were erased
 */
public record ContentReading(boolean withObjects, boolean prefersRedacted) {
  Optional<SerializedPayload> preferredForm(SerializedPayload stored) {
    return prefersRedacted ? RedactedForms.of(stored) : Optional.empty();
  }

  List<TypedPayload> payloads(EventSerializer withKeys, VersionedEvent event) {
    if (event.origin() != null) {
      return ofActor(event.origin(), requireNonNull(event.payloads()).join());
    }
    EventData data = event.event().data();
    SerializedPayload payload = preferredForm(data.payload()).orElse(data.payload());
    List<EventContent> contents = withKeys.contents(data.type(), payload);
    if (contents.isEmpty()) { // It is dropped or erased.
      return withKeys.deserialize(data.type(), payload).stream()
          .filter(part -> part.payload() instanceof ErasedPayload)
          .toList();
    }
    List<TypedPayload> objects = withObjects ? withKeys.deserialize(data.type(), payload) : null;
    if (objects != null && objects.size() != contents.size()) {
      throw SerializationException.withSummary(
          "the serializer's deserialize returns %s events, but its contents returns %s; let both return the same events"
              .formatted(objects.size(), contents.size()));
    }
    List<TypedPayload> parts = new ArrayList<>(contents.size());
    for (EventContent content : contents) {
      Object object = objects == null ? null : objects.get(parts.size()).payload();
      parts.add(new TypedPayload(content.type(), new StoredPayload.OfStream(content, object)));
    }
    return parts;
  }

  @SuppressWarnings("ReferenceEquality") // An equal object may differ in what it serializes.
  private static List<TypedPayload> ofActor(
      VersionedEvent.Origin origin, List<TypedPayload> adapted) {
    List<TypedPayload> parts = new ArrayList<>(adapted.size());
    for (TypedPayload part : adapted) {
      boolean isAdapted = part.payload() != origin.object().join();
      parts.add(
          new TypedPayload(
              part.type(), new StoredPayload.OfActor(origin.stored(), part.payload(), isAdapted)));
    }
    return parts;
  }
}

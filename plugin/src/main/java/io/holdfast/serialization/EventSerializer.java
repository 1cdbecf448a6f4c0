// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts payload objects to bytes and back, on the caller's side of the API. Actors, the network
 * and Cassandra handle only the bytes, with a logical type name and a content type.
 *
 * <p>Implementations must be thread-safe and must not block. Any exception from them fails the API
 * call as <em>rejected</em>; in that case, nothing is stored.
 */
public interface EventSerializer {
  /**
   * The logical type name for the payload of an event that has none.
   *
   * @return empty if this serializer has no name for the payload; the caller must then give one
   */
  Optional<String> typeOf(Object payload);

  /**
   * Converts a payload to bytes. The same payload must always give the same content type, and the
   * same bytes apart from the order of unordered contents, so that a retry can be recognized.
   *
   * @param type the logical type name that the event is stored with
   */
  SerializedPayload serialize(String type, Object payload);

  /**
   * Converts bytes back to payloads. {@link #serialize} wrote the bytes on this node or another
   * one, recently or years ago.
   *
   * @param type the logical type name that the event was stored with
   * @return usually one payload; none or several in order, if the stored event has that meaning
   *     today
   */
  List<TypedPayload> deserialize(String type, SerializedPayload payload);

  /**
   * A payload without its compression and encryption. A retry is compared in this form. A
   * serializer that wraps another one removes its own layer, and forwards the call.
   *
   * @param type the logical type name that the event was stored with
   * @throws SerializationException if the payload cannot be read, for example without its key
   */
  default SerializedPayload unwrap(String type, SerializedPayload payload) {
    return payload;
  }

  /**
   * The events of {@link #deserialize} as bytes, for publishing them. They keep the fields that
   * this build's classes lack. A serializer that wraps another one removes its own layer, and
   * forwards the call.
   *
   * <p>The default deserializes the event, and returns the result serialized again. But if the
   * stored JSON differs from that only by additional fields, it returns the stored JSON. Override
   * it for other formats, or if {@code deserialize} hides fields on purpose.
   *
   * @param type the logical type name that the event was stored with
   * @return one element for each that {@link #deserialize} returns, in the same order
   */
  default List<EventContent> contents(String type, SerializedPayload payload) {
    return DefaultContents.of(this, type, payload);
  }

  /**
   * The cases in which {@link #deserialize} returns a type other than the stored one. They must
   * never change. With them, a type in a filter, query or condition includes the stored types that
   * become it. A serializer that wraps another one must return the changes of the wrapped
   * serializer.
   */
  default List<TypeChange> typeChanges() {
    return List.of();
  }

  /**
   * The event types that this serializer has classes for, each with its highest schema version,
   * from 1. While these differ between nodes, durable subscriptions run on the nodes that know
   * more. A serializer that wraps another one must return the types of the wrapped serializer.
   */
  default Map<String, Integer> knownTypes() {
    return Map.of();
  }

  /**
   * The class of each registered type, with which queries and filters select events by class. It is
   * called often, so return a constant. A serializer that wraps another one forwards the call.
   */
  default Map<String, Class<?>> payloadClasses() {
    return Map.of();
  }

  /**
   * Whether a payload that has this type after upcasting can be an instance of a class; true if in
   * doubt. A decision fails if its model queries a type for which this is false. A serializer that
   * wraps another one forwards the call.
   */
  default boolean mayReadAs(String type, Class<?> payloadClass) {
    return true;
  }

  /**
   * Whether {@link #deserialize} is declared to return nothing for JSON of this type and schema
   * version. Such an event stays hidden when its subject is erased, and its payload cannot be read
   * to find out. A serializer that wraps another one forwards the call.
   */
  default boolean drops(String type, int schemaVersion) {
    return false;
  }
}

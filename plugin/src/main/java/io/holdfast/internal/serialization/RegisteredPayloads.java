// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.TypedPayload;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Treats a payload that readers get as a registered class like an object of that class. It may be a
 * map or a tree under the class's name, or under a name that an upcaster converts. Otherwise the
 * function that finds personal data would not recognize it.
 */
public final class RegisteredPayloads {
  private RegisteredPayloads() {}

  /** The events that readers get for such a payload; empty for any other payload. */
  public static List<TypedPayload> asRead(EventSerializer serializer, String type, Object payload) {
    Class<?> registered = serializer.payloadClasses().get(type);
    boolean isConverted =
        registered == null
            ? serializer.typeChanges().stream().anyMatch(change -> change.type().equals(type))
            : !registered.isInstance(payload);
    return isConverted
        ? serializer.deserialize(type, serializer.serialize(type, payload)).stream()
            .filter(part -> serializer.payloadClasses().containsKey(part.type()))
            .toList()
        : List.of();
  }

  /**
   * The subject or key of a new payload: that of its class, or else that of the payload itself.
   *
   * @param keyOf the application's function
   */
  public static Optional<String> keyOf(
      EventSerializer serializer,
      String type,
      Object payload,
      BiFunction<String, Object, Optional<String>> keyOf) {
    List<String> keys =
        asRead(serializer, type, payload).stream()
            .flatMap(part -> keyOf.apply(part.type(), part.payload()).stream())
            .distinct()
            .toList();
    if (keys.size() > 1) {
      throw SerializationException.withSummary(
          "an upcaster splits event type '%s' into events for %s different keys, but an event is encrypted with one; append the parts instead"
              .formatted(type, keys.size()));
    }
    return keys.isEmpty() ? keyOf.apply(type, payload) : Optional.of(keys.getFirst());
  }
}

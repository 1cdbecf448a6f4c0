// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.internal.serialization.PayloadLayers;
import io.holdfast.internal.serialization.StoredJson;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** Finds the content of a payload with only the methods that every serializer has. */
final class DefaultContents {
  private static final JsonMapper JSON =
      JsonMapper.builder(StoredJson.factory())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();

  private DefaultContents() {}

  /** The default of {@link EventSerializer#contents}. */
  static List<EventContent> of(EventSerializer serializer, String type, SerializedPayload payload) {
    List<EventContent> today =
        serializer.deserialize(type, payload).stream()
            .map(part -> written(serializer, part.type(), part.payload()))
            .toList();
    if (today.isEmpty()) {
      return today; // It may have been skipped because it cannot be unwrapped.
    }
    EventContent stored = unwrapped(serializer, type, payload);
    EventContent first = today.get(0);
    if (today.size() == 1
        && first.type().equals(type)
        && hasAllOf(stored.payload(), first.payload())) {
      return List.of(first.confidential() ? stored.asConfidential() : stored);
    }
    return stored.confidential()
        ? today.stream().map(EventContent::asConfidential).toList()
        : today;
  }

  /** Whether both are JSON of one schema version, and differ at most in further stored fields. */
  private static boolean hasAllOf(SerializedPayload stored, SerializedPayload today) {
    try {
      return stored.isJson()
          && stored.contentType().equals(today.contentType())
          && (stored.equals(today)
              || hasAllOf(
                  JSON.readTree(stored.bytes().utf8String()),
                  JSON.readTree(today.bytes().utf8String())));
    } catch (IOException onlyItsSerializerReadsIt) {
      return false;
    }
  }

  private static boolean hasAllOf(JsonNode stored, JsonNode today) {
    if (stored.isObject() && today.isObject()) {
      return today.properties().stream()
          .allMatch(field -> hasAllOf(stored.path(field.getKey()), field.getValue()));
    } else if (stored.isArray() && today.isArray() && stored.size() == today.size()) {
      return IntStream.range(0, today.size()).allMatch(i -> hasAllOf(stored.get(i), today.get(i)));
    }
    return stored.equals(today);
  }

  /** The content that an object would be stored with. */
  static EventContent written(EventSerializer serializer, String type, Object payload) {
    return unwrapped(serializer, type, serializer.serialize(type, payload));
  }

  private static EventContent unwrapped(
      EventSerializer serializer, String type, SerializedPayload stored) {
    return PayloadLayers.content(type, stored, serializer.unwrap(type, stored));
  }
}

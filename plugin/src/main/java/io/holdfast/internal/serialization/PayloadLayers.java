// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import io.holdfast.serialization.EventContent;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializedPayload;
import java.util.List;
import java.util.Optional;

/** Finds the content of a payload with only the methods that every serializer has. */
public final class PayloadLayers {
  private PayloadLayers() {}

  /** The default of {@link EventSerializer#contents}. */
  public static List<EventContent> contents(
      EventSerializer serializer, String type, SerializedPayload payload) {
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
        && first.payload().contentType().equals(stored.payload().contentType())) {
      return List.of(first.confidential() ? stored.asConfidential() : stored);
    }
    return stored.confidential()
        ? today.stream().map(EventContent::asConfidential).toList()
        : today;
  }

  /** The content that an object would be stored with. */
  public static EventContent written(EventSerializer serializer, String type, Object payload) {
    return unwrapped(serializer, type, serializer.serialize(type, payload));
  }

  /**
   * Any layer but compression counts as encryption. A compressed payload names the content type of
   * the layer below it in its parameter "content".
   */
  private static EventContent unwrapped(
      EventSerializer serializer, String type, SerializedPayload stored) {
    SerializedPayload plain = serializer.unwrap(type, stored);
    boolean isAtMostCompressed =
        stored.equals(plain)
            || (stored.mediaType().equals(GzipPayloads.MEDIA_TYPE)
                && stored.parameter("content").equals(Optional.of(plain.contentType())));
    return new EventContent(type, plain, !isAtMostCompressed);
  }
}

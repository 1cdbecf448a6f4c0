// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.eventstore.codec.EventEncoding;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.EventSerializer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An event to append.
 *
 * @param id the event's id, or {@code null} if the store's {@link IdGenerator} should generate one.
 *     An id identifies exactly one event: an append whose id the stream already has is treated as a
 *     retry, or refused
 * @param type the logical type name, or {@code null} if the serializer should derive it from the
 *     payload
 * @param payload the event's content: any object that the store's serializer supports
 * @param metadata the event's metadata; may be empty
 * @param tags say what the event is about, such as {@code course:c1}; may be empty. Readers of the
 *     feed and an {@link EventQuery} can select events by tags
 */
public record NewEvent<T>(
    @Nullable String id,
    @Nullable String type,
    T payload,
    EventMetadata metadata,
    Set<String> tags) {
  public NewEvent {
    requireNonNull(payload, "payload");
    requireNonNull(metadata, "metadata");
    requireNonNull(tags, "tags");
    for (String tag : tags) {
      requireNonNull(tag, "tags: one of them");
    }
    tags = Set.copyOf(tags);
  }

  /** An event without tags. */
  public NewEvent(@Nullable String id, @Nullable String type, T payload, EventMetadata metadata) {
    this(id, type, payload, metadata, Set.of());
  }

  /** An event with a type and a payload. */
  public static <T> NewEvent<T> of(String type, T payload) {
    return new NewEvent<>(
        null, requireNonNull(type, "type"), payload, EventMetadata.empty(), Set.of());
  }

  /** An event whose type the serializer derives from the payload's class. */
  public static <T> NewEvent<T> of(T payload) {
    return new NewEvent<>(null, null, payload, EventMetadata.empty(), Set.of());
  }

  public NewEvent<T> withId(String id) {
    return new NewEvent<>(requireNonNull(id, "id"), type, payload, metadata, tags);
  }

  public NewEvent<T> withMetadata(EventMetadata metadata) {
    return new NewEvent<>(id, type, payload, metadata, tags);
  }

  /** This event with these tags in place of its own. */
  public NewEvent<T> withTags(String... tags) {
    return withTags(new HashSet<>(Arrays.asList(requireNonNull(tags, "tags"))));
  }

  /** This event with these tags in place of its own. */
  public NewEvent<T> withTags(Set<String> tags) {
    return new NewEvent<>(id, type, payload, metadata, tags);
  }

  /**
   * Serializes this event for a {@linkplain io.holdfast.eventstore.protocol.StreamCommand message
   * to a stream}, with a store's serializer. An event without an id gets a random UUID, so keep the
   * result for retries. Does not block.
   *
   * @throws RejectedException if the serializer refuses the payload, or if the store would encrypt
   *     it for a {@linkplain Subjects subject}, which only an append through the store can do
   * @throws IllegalArgumentException if the store does not tell its serializer
   */
  public EventData toEventData(EventStore store) {
    return toEventData(
        requireNonNull(store, "store")
            .serializer()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "%s does not tell its serializer; let it forward serializer()"
                        .formatted(store.getClass().getName()))));
  }

  /** Like {@link #toEventData(EventStore)}, for a node without a store. It knows of no subjects. */
  public EventData toEventData(EventSerializer serializer) {
    return new EventEncoding(requireNonNull(serializer, "serializer"))
        .forMessage(id, type, payload, metadata, tags);
  }
}

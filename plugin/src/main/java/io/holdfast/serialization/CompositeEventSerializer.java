// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Combines serializers for several content types in one event store. The payload's class selects
 * the serializer that writes, and the stored content type selects the one that reads.
 *
 * <pre>{@code
 * EventSerializer serializer =
 *     CompositeEventSerializer.of(json).with("application/protobuf", protobuf);
 * }</pre>
 *
 * <p>The first serializer that has a name for a payload ({@link #typeOf}) writes it. If none has a
 * name, the one given to {@link #of} writes it. Immutable; thread-safe if the serializers are.
 */
public final class CompositeEventSerializer implements EventSerializer {
  private final EventSerializer otherwise;
  private final Map<String, EventSerializer> byMediaType;
  private final Map<String, Class<?>> classes;

  private CompositeEventSerializer(
      EventSerializer otherwise, Map<String, EventSerializer> byMediaType) {
    this.otherwise = otherwise;
    this.byMediaType = byMediaType;
    Map<String, Class<?>> all = new LinkedHashMap<>();
    Stream.concat(byMediaType.values().stream(), Stream.of(otherwise))
        .forEach(one -> one.payloadClasses().forEach(all::putIfAbsent));
    this.classes = Map.copyOf(all);
  }

  /** Begins with one serializer for all payloads. */
  public static CompositeEventSerializer of(EventSerializer otherwise) {
    return new CompositeEventSerializer(requireNonNull(otherwise, "otherwise"), Map.of());
  }

  /**
   * Adds a serializer for a media type. It is asked after the serializers that were added before,
   * and before the one given to {@link #of}.
   *
   * @param mediaType the content type that the serializer writes and reads, without parameters
   * @throws IllegalArgumentException if the media type already has a serializer
   */
  public CompositeEventSerializer with(String mediaType, EventSerializer serializer) {
    requireNonNull(mediaType, "mediaType");
    requireNonNull(serializer, "serializer");
    Map<String, EventSerializer> more = new LinkedHashMap<>(byMediaType);
    if (more.putIfAbsent(mediaType.toLowerCase(Locale.ROOT), serializer) != null) {
      throw new IllegalArgumentException(
          "media type '%s' has a serializer already".formatted(mediaType));
    }
    return new CompositeEventSerializer(otherwise, Collections.unmodifiableMap(more));
  }

  @Override
  public boolean drops(String type, int schemaVersion) {
    return byMediaType.getOrDefault(SerializedPayload.JSON, otherwise).drops(type, schemaVersion);
  }

  @Override
  public List<TypeChange> typeChanges() {
    return Stream.concat(Stream.of(otherwise), byMediaType.values().stream())
        .flatMap(serializer -> serializer.typeChanges().stream())
        .toList();
  }

  @Override
  public Map<String, Class<?>> payloadClasses() {
    return classes;
  }

  @Override
  public boolean mayReadAs(String type, Class<?> payloadClass) {
    return otherwise.mayReadAs(type, payloadClass)
        || byMediaType.values().stream().anyMatch(one -> one.mayReadAs(type, payloadClass));
  }

  @Override
  public Map<String, Integer> knownTypes() {
    return Stream.concat(Stream.of(otherwise), byMediaType.values().stream())
        .flatMap(serializer -> serializer.knownTypes().entrySet().stream())
        .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue, Math::max));
  }

  @Override
  public Optional<String> typeOf(Object payload) {
    return writerOf(payload).typeOf(payload);
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public SerializedPayload serialize(String type, Object payload) {
    EventSerializer writer = writerOf(payload);
    SerializedPayload serialized = writer.serialize(type, payload);
    if (readerOf(serialized) != writer) {
      throw SerializationException.withSummary(
          "event type '%s' was written with content type '%s', which another serializer would read; register its serializer for that media type"
              .formatted(type, serialized.contentType()));
    }
    return serialized;
  }

  @Override
  public SerializedPayload unwrap(String type, SerializedPayload payload) {
    return readerOf(payload).unwrap(type, payload);
  }

  @Override
  public List<EventContent> contents(String type, SerializedPayload payload) {
    List<EventContent> contents = readerOf(payload).contents(type, payload);
    return isEncryptedToday(type, payload)
        ? contents.stream().map(EventContent::asConfidential).toList()
        : contents;
  }

  /** The event's class may have moved to a serializer that encrypts. */
  @SuppressWarnings("ReferenceEquality")
  private boolean isEncryptedToday(String type, SerializedPayload payload) {
    List<TypedPayload> parts;
    try {
      parts = deserialize(type, payload);
    } catch (SerializationException hasNoClassHere) {
      return false;
    }
    return parts.stream()
        .filter(part -> writerOf(part.payload()) != readerOf(payload))
        .anyMatch(
            part -> DefaultContents.written(this, part.type(), part.payload()).confidential());
  }

  @Override
  public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
    EventSerializer reader = readerOf(payload);
    List<TypedPayload> parts = reader.deserialize(type, payload);
    if (classes.containsKey(type)
        && !reader.payloadClasses().containsKey(type)
        && parts.stream().anyMatch(part -> part.payload() instanceof byte[])) {
      throw SerializationException.withSummary(
          "event type '%s' is registered, but not for content type '%s'; register it for that, too"
              .formatted(type, payload.contentType()));
    }
    return parts;
  }

  private EventSerializer writerOf(Object payload) {
    return byMediaType.values().stream()
        .filter(serializer -> serializer.typeOf(payload).isPresent())
        .findFirst()
        .orElse(otherwise);
  }

  private EventSerializer readerOf(SerializedPayload payload) {
    return byMediaType.getOrDefault(payload.mediaType(), otherwise);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.criteria.ClassTypes;
import io.holdfast.internal.serialization.ErrorsAsExceptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.util.ByteString;

/**
 * A serializer for one content type that writes and reads payloads with given functions. It is
 * meant for formats whose classes have their own functions, such as Protobuf. It writes only
 * registered types, and reads others as {@code byte[]}.
 *
 * <pre>{@code
 * EventSerializer protobuf =
 *     BinaryEventSerializer.builder("application/protobuf")
 *         .register("ParcelMoved", ParcelMoved.class, ParcelMoved::toByteArray, ParcelMoved::parseFrom)
 *         .build();
 * }</pre>
 *
 * <p>Usually part of a {@link CompositeEventSerializer}. Thread-safe if the functions are.
 */
public final class BinaryEventSerializer implements EventSerializer {
  /** Reads a payload from bytes. Any exception means that the bytes cannot be read. */
  @FunctionalInterface
  public interface Reader<T> {
    T read(byte[] bytes) throws Exception;
  }

  private record Format<T>(Class<T> payloadClass, Function<T, byte[]> writer, Reader<T> reader) {
    byte[] write(Object payload) {
      return writer.apply(payloadClass.cast(payload));
    }
  }

  private final String contentType;
  private final Map<String, Format<?>> formats;
  private final Map<Class<?>, String> names;
  private final Map<String, Class<?>> classes;

  private BinaryEventSerializer(Builder builder) {
    this.contentType = builder.contentType;
    this.formats = Map.copyOf(builder.formats);
    this.names = Map.copyOf(builder.names);
    this.classes =
        names.entrySet().stream()
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getValue, Map.Entry::getKey));
  }

  /**
   * Configures a serializer for one content type.
   *
   * @param contentType the content type that is stored with each event, for example {@code
   *     application/protobuf}
   */
  public static Builder builder(String contentType) {
    return new Builder(contentType);
  }

  @Override
  public Map<String, Class<?>> payloadClasses() {
    return classes;
  }

  @Override
  public boolean mayReadAs(String type, Class<?> payloadClass) {
    Class<?> read = classes.get(type);
    return read == null ? payloadClass == byte[].class : ClassTypes.overlap(read, payloadClass);
  }

  @Override
  public Map<String, Integer> knownTypes() {
    return formats.keySet().stream().collect(Collectors.toUnmodifiableMap(type -> type, type -> 1));
  }

  @Override
  public Optional<String> typeOf(Object payload) {
    return Optional.ofNullable(names.get(JsonEventSerializer.classOf(payload)));
  }

  @Override
  public SerializedPayload serialize(String type, Object payload) {
    Format<?> format = format(type);
    if (!format.payloadClass().isInstance(payload)) {
      throw SerializationException.withSummary(
          "event type '%s' is registered for %s, and its payload is a %s"
              .formatted(type, format.payloadClass().getName(), payload.getClass().getName()));
    }
    return new SerializedPayload(contentType, ByteString.fromArrayUnsafe(format.write(payload)));
  }

  @Override
  public List<EventContent> contents(String type, SerializedPayload payload) {
    if (!isReadAsBytes(type, payload)) {
      requireOwnContentType(type, payload);
    }
    return List.of(new EventContent(type, payload, /* confidential= */ false));
  }

  private boolean isReadAsBytes(String type, SerializedPayload payload) {
    return RawBytes.fit(payload) && !formats.containsKey(type);
  }

  private void requireOwnContentType(String type, SerializedPayload payload) {
    if (!payload.mediaType().equals(MediaType.nameOf(contentType))) {
      throw SerializationException.withSummary(
          "event type '%s' has content type '%s'; this serializer reads '%s' only"
              .formatted(type, payload.contentType(), contentType));
    }
  }

  @Override
  public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
    if (isReadAsBytes(type, payload)) {
      return RawBytes.read(type, payload);
    }
    requireOwnContentType(type, payload);
    Format<?> format = format(type);
    try {
      byte[] bytes = payload.bytes().toArray();
      return List.of(
          new TypedPayload(type, ErrorsAsExceptions.call(() -> format.reader().read(bytes))));
    } catch (Exception e) { // any exception of a reader
      throw SerializationException.withSummary(
          "event type '%s' cannot be read as %s".formatted(type, format.payloadClass().getName()),
          e.getMessage(),
          e);
    }
  }

  private Format<?> format(String type) {
    Format<?> format = formats.get(type);
    if (format == null) {
      throw SerializationException.withSummary(
          "event type '%s' is not registered for content type '%s'; register it"
              .formatted(type, contentType));
    }
    return format;
  }

  /** Collects the types that a {@link BinaryEventSerializer} supports. Not thread-safe. */
  public static final class Builder {
    private final String contentType;
    private final Map<String, Format<?>> formats = new HashMap<>();
    private final Map<Class<?>, String> names = new HashMap<>();

    private Builder(String contentType) {
      this.contentType = requireNonNull(contentType, "contentType");
    }

    /**
     * Registers a class under a logical type name.
     *
     * @param writer must always return the same bytes for the same payload
     * @param reader receives its own copy of the array
     * @throws IllegalArgumentException if the name or the class is already registered
     */
    public <T> Builder register(
        String name, Class<T> payloadClass, Function<T, byte[]> writer, Reader<T> reader) {
      requireNonNull(name, "name");
      requireNonNull(payloadClass, "payloadClass");
      requireNonNull(writer, "writer");
      requireNonNull(reader, "reader");
      if (formats.putIfAbsent(name, new Format<>(payloadClass, writer, reader)) != null) {
        throw new IllegalArgumentException("type name '%s' is registered already".formatted(name));
      }
      String otherName = names.putIfAbsent(payloadClass, name);
      if (otherName != null) {
        throw new IllegalArgumentException(
            "%s is registered as '%s' already".formatted(payloadClass.getName(), otherName));
      }
      return this;
    }

    public BinaryEventSerializer build() {
      return new BinaryEventSerializer(this);
    }
  }
}

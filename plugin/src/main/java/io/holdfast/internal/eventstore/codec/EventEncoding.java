// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.IdGenerator;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.internal.eventstore.encryption.WithholdingSerializer;
import io.holdfast.internal.serialization.ErrorsAsExceptions;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializedPayload;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Finds an event's type and serializes its payload, and turns the serializer's exceptions into a
 * {@link RejectedException}. Appends through the event store and messages that an application sends
 * directly to a stream's actor share this code, so that both store the same bytes.
 *
 * <p>A {@code type} of {@code null} means that the serializer derives it from the payload's class.
 */
public record EventEncoding(EventSerializer serializer) {
  /** Serializes an event for a direct message to a stream's actor, which cannot be encrypted. */
  public EventData forMessage(
      @Nullable String id,
      @Nullable String type,
      Object payload,
      EventMetadata metadata,
      Set<String> tags) {
    if (encrypts(Refusals.ALL_STREAMS, type, payload)) {
      throw new RejectedException(
          Refusals.ALL_STREAMS,
          "this %s belongs to a subject, and a message would store it unencrypted; append it with the EventStore"
              .formatted(payload.getClass().getName()));
    }
    return orRejected(
        Refusals.ALL_STREAMS,
        () -> {
          String named = typeOf(type, payload);
          return new EventData(
              id == null ? IdGenerator.randomUuid().nextId() : id,
              named,
              serialize(named, payload),
              MetadataJson.write(metadata),
              tags);
        });
  }

  /** Runs a step that calls the serializer, which may throw any exception. */
  static <T> T orRejected(String streamId, Callable<T> step) {
    try {
      return ErrorsAsExceptions.call(step);
    } catch (Exception e) {
      throw rejection(streamId, e);
    }
  }

  private static RejectedException rejection(String streamId, Exception reason) {
    return new RejectedException(
        streamId,
        "event for stream '%s' was not taken: %s".formatted(streamId, reason.getMessage()),
        reason);
  }

  SerializedPayload serialize(String type, Object payload) {
    return payload instanceof ImportedJson imported
        ? imported.storedBy(serializer)
        : serializer.serialize(type, payload);
  }

  String typeOf(@Nullable String type, Object payload) {
    if (type != null) {
      requireKnownVersion(type, payload);
      return type;
    }
    return serializer
        .typeOf(payload)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "it has no type, and %s is not registered with the serializer; give the event a type or register the class"
                    .formatted(payload.getClass().getName())));
  }

  /** A map in an earlier form would be stored as the current version, and skip its upcasters. */
  private void requireKnownVersion(String type, Object payload) {
    Class<?> registered = serializer.payloadClasses().get(type);
    if (registered == null
        || registered.isInstance(payload)
        || payload instanceof ImportedJson
        || serializer.typeOf(payload).isPresent()) {
      return;
    }
    int version = serializer.knownTypes().getOrDefault(type, 1);
    if (version > 1) {
      throw new IllegalArgumentException(
          "event type '%s' has %s schema versions, and a %s does not say which one it has; append a %s"
              .formatted(type, version, payload.getClass().getName(), registered.getName()));
    }
  }

  /**
   * Whether an event would be encrypted for a subject.
   *
   * @throws RejectedException if its subject cannot be determined
   */
  boolean encrypts(String streamId, @Nullable String type, Object payload) {
    try {
      return serializer instanceof WithholdingSerializer withSubjects
          && withSubjects.subjectOfNew(typeOf(type, payload), payload).isPresent();
    } catch (RuntimeException e) {
      throw rejection(streamId, e);
    }
  }
}

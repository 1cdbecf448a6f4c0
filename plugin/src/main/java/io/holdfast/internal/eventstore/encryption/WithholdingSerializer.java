// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.encryption;

import io.holdfast.internal.serialization.RegisteredPayloads;
import io.holdfast.internal.serialization.WithheldFailures;
import io.holdfast.serialization.EventContent;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypeChange;
import io.holdfast.serialization.TypedPayload;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Wraps the application's serializer, and {@linkplain WithheldFailures removes the messages} of its
 * failures if the payload may belong to a <em>subject</em>, a person whose data can be erased. A
 * message such as "cannot write Ann Smith" would stay in a log after that. Reads pass unchanged,
 * because decrypted payloads are read through {@link #ofSubject}.
 */
public record WithholdingSerializer(
    EventSerializer plain, BiFunction<String, Object, Optional<String>> subjects)
    implements EventSerializer {
  /** For payloads that are known to belong to a subject. Also withholds failures of reads. */
  static EventSerializer ofSubject(EventSerializer plain) {
    return new EventSerializer() {
      @Override
      public Optional<String> typeOf(Object payload) {
        return WithheldFailures.call(() -> plain.typeOf(payload));
      }

      @Override
      public SerializedPayload serialize(String type, Object payload) {
        return WithheldFailures.call(() -> plain.serialize(type, payload));
      }

      @Override
      public SerializedPayload unwrap(String type, SerializedPayload payload) {
        return WithheldFailures.call(() -> plain.unwrap(type, payload));
      }

      @Override
      public List<EventContent> contents(String type, SerializedPayload payload) {
        return WithheldFailures.call(() -> plain.contents(type, payload));
      }

      @Override
      public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
        return WithheldFailures.call(() -> plain.deserialize(type, payload));
      }
    };
  }

  public Optional<String> subjectOf(String type, Object payload) {
    return WithheldFailures.call(() -> subjects.apply(type, payload));
  }

  /** The same for a payload that is appended, which may be a map in place of its class. */
  public Optional<String> subjectOfNew(String type, Object payload) {
    return WithheldFailures.call(() -> RegisteredPayloads.keyOf(plain, type, payload, subjects));
  }

  @Override
  public Optional<String> typeOf(Object payload) {
    return WithheldFailures.call(() -> plain.typeOf(payload));
  }

  @Override
  public SerializedPayload serialize(String type, Object payload) {
    try {
      return plain.serialize(type, payload);
    } catch (OutOfMemoryError e) {
      throw e;
    } catch (Throwable failure) {
      if (mayHaveSubject(type, payload)) {
        throw WithheldFailures.replace(failure);
      }
      throw failure;
    }
  }

  @Override
  public boolean drops(String type, int schemaVersion) {
    return plain.drops(type, schemaVersion);
  }

  @Override
  public List<TypeChange> typeChanges() {
    return plain.typeChanges();
  }

  @Override
  public Map<String, Class<?>> payloadClasses() {
    return plain.payloadClasses();
  }

  @Override
  public boolean mayReadAs(String type, Class<?> payloadClass) {
    return plain.mayReadAs(type, payloadClass);
  }

  @Override
  public Map<String, Integer> knownTypes() {
    return plain.knownTypes();
  }

  private boolean mayHaveSubject(String type, Object payload) {
    try {
      return subjectOfNew(type, payload).isPresent();
    } catch (RuntimeException unknown) {
      return true;
    }
  }

  @Override
  public SerializedPayload unwrap(String type, SerializedPayload payload) {
    return plain.unwrap(type, payload);
  }

  @Override
  public List<EventContent> contents(String type, SerializedPayload payload) {
    return plain.contents(type, payload);
  }

  @Override
  public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
    return plain.deserialize(type, payload);
  }
}

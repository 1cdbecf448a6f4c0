// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.encryption;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.internal.eventstore.encryption.SubjectKeys.SubjectKey;
import io.holdfast.internal.serialization.EncryptedForms;
import io.holdfast.internal.serialization.SubjectPayloads;
import io.holdfast.serialization.EncryptingEventSerializer;
import io.holdfast.serialization.EncryptionKeys;
import io.holdfast.serialization.EventContent;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import javax.crypto.SecretKey;

/**
 * Encrypts each payload with the key of its <em>subject</em>, the person whom it is about. {@link
 * SubjectEncryption} creates one for each operation, with the keys loaded. After a subject is
 * erased, readers get the payload's <em>redacted form</em>, a stored copy without personal data, or
 * else an {@link ErasedPayload}. Thread-safe if the arguments of its constructor are.
 */
public final class SubjectSerializer implements EventSerializer {
  /** The loaded keys, as the serializer that encrypts wants them. */
  private record Loaded(
      BiFunction<String, Object, Optional<String>> subjectOf, Map<String, SubjectKey> keys)
      implements EncryptionKeys {
    @Override
    public Optional<String> keyIdFor(String type, Object payload) {
      return subjectOf.apply(type, payload).map(SubjectPayloads::keyId);
    }

    @Override
    public Optional<SecretKey> key(String keyId) {
      SubjectKey key = keys.get(SubjectPayloads.subject(keyId));
      return key == null ? Optional.empty() : Optional.ofNullable(key.secret());
    }
  }

  private final EventSerializer plain;
  private final Loaded loaded;
  private final EventSerializer encrypting;
  private final BiFunction<String, Object, Optional<SerializedPayload>> redactedFormOf;

  /** Writes no redacted forms. Throws if the library that encrypts is not on the class path. */
  SubjectSerializer(
      EventSerializer plain,
      BiFunction<String, Object, Optional<String>> subjectOf,
      Map<String, SubjectKey> keys) {
    this(plain, subjectOf, (type, payload) -> Optional.empty(), keys);
  }

  SubjectSerializer(
      EventSerializer plain,
      BiFunction<String, Object, Optional<String>> subjectOf,
      BiFunction<String, Object, Optional<SerializedPayload>> redactedFormOf,
      Map<String, SubjectKey> keys) {
    this.redactedFormOf = redactedFormOf;
    this.plain = plain;
    this.loaded = new Loaded(subjectOf, keys);
    // The plain serializer's failures may quote personal data, so their messages are withheld.
    this.encrypting =
        EncryptingEventSerializer.aesSiv(WithholdingSerializer.ofSubject(plain), loaded);
  }

  @Override
  public Optional<String> typeOf(Object payload) {
    return plain.typeOf(payload);
  }

  @Override
  public SerializedPayload serialize(String type, Object payload) {
    Optional<String> subject = loaded.subjectOf().apply(type, payload);
    SubjectKey key = subject.isEmpty() ? null : loaded.keys().get(subject.get());
    Optional<SerializedPayload> form = redactedFormOf.apply(type, payload);
    if (key != null && key.isErased()) {
      if (form.isPresent() && form.get().means(plain.serialize(type, payload))) {
        return form.get(); // Redacting has changed nothing, so it has no personal data.
      }
      throw new SerializationException(
          "subject '%s' was erased, and nothing more can be stored for it; give new data another subject"
              .formatted(subject.get()));
    }
    SerializedPayload encrypted = encrypting.serialize(type, payload);
    return form.map(readable -> RedactedForms.join(encrypted, readable)).orElse(encrypted);
  }

  /** Whether {@link #deserialize} gives the redacted form of this payload of a subject. */
  public boolean redacts(String subject, SerializedPayload payload) {
    SubjectKey key = loaded.keys().get(subject);
    return key != null && key.isErased() && RedactedForms.split(payload).redacted().isPresent();
  }

  @Override
  public SerializedPayload unwrap(String type, SerializedPayload payload) {
    String subject = SubjectPayloads.subjectOf(payload);
    if (subject == null) {
      return plain.unwrap(type, payload);
    }
    RedactedForms.Parts stored = RedactedForms.split(payload);
    return redacts(subject, payload)
        ? plain.unwrap(type, stored.redacted().orElseThrow())
        : encrypting.unwrap(type, stored.encrypted());
  }

  /** Returns none for a payload that is erased and has no redacted form. */
  @Override
  public List<EventContent> contents(String type, SerializedPayload payload) {
    return read(
        payload, (reader, readable) -> reader.contents(type, readable), erased -> List.of());
  }

  @Override
  public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
    return read(
        payload,
        (reader, readable) -> reader.deserialize(type, readable),
        subject -> erased(type, payload, subject));
  }

  private <T> List<T> read(
      SerializedPayload payload,
      BiFunction<EventSerializer, SerializedPayload, List<T>> read,
      Function<String, List<T>> ifErased) {
    String subject = SubjectPayloads.subjectOf(payload);
    if (subject == null) {
      return read.apply(plain, payload);
    }
    SubjectKey key = loaded.keys().get(subject);
    if (key == null) {
      throw new SerializationException(
          "it is encrypted for subject '%s', which was not erased and has no key: restore the table subject_keys from a backup"
              .formatted(subject));
    }
    RedactedForms.Parts stored = RedactedForms.split(payload);
    if (!key.isErased()) {
      return read.apply(encrypting, stored.encrypted());
    }
    return stored.redacted().isPresent()
        ? read.apply(plain, stored.redacted().get())
        : ifErased.apply(subject);
  }

  private List<TypedPayload> erased(String type, SerializedPayload payload, String subject) {
    int schemaVersion = EncryptedForms.jsonVersion(payload); // 0 unless it is JSON
    return schemaVersion > 0 && plain.drops(type, schemaVersion)
        ? List.of() // The serializer hides such events, and an erasure must not reveal them.
        : List.of(new TypedPayload(type, new ErasedPayload(subject)));
  }
}

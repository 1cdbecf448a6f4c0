// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static io.holdfast.internal.serialization.EncryptedForms.AES_GCM;
import static io.holdfast.internal.serialization.EncryptedForms.AES_SIV;
import static io.holdfast.internal.serialization.EncryptedForms.isEncrypted;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.holdfast.internal.serialization.RegisteredPayloads;
import io.holdfast.internal.serialization.Tink;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.crypto.SecretKey;
import org.apache.pekko.util.ByteString;

/**
 * Encrypts and authenticates the output of another serializer with AES-SIV (RFC 5297) and your own
 * keys. The new content type names the key and contains the original content type: {@code
 * application/vnd.holdfast.aes-siv; key="person-7"; content="application/json"}. Unencrypted
 * payloads remain readable, so encryption can be turned on at any time. To compress as well, wrap a
 * {@link CompressingEventSerializer} in this serializer.
 *
 * <p>AES-SIV needs {@code com.google.crypto.tink:tink} on the class path. This serializer also
 * reads stored payloads of the type {@code application/vnd.holdfast.aes-gcm}.
 *
 * <p>Encryption is deterministic, so that a retried append has the same bytes. An observer can
 * therefore see whether two payloads of the same type and key are equal. The length of a payload is
 * visible too. The stream, id, type, time, metadata, content type and key id of an event are not
 * encrypted. The type, the content type and the key id are authenticated. One key is sufficient for
 * 2^48 events.
 *
 * <p>Reading an event whose key is deleted fails with a {@link SerializationException} that names
 * the key, unless such events are {@linkplain #skippingDeletedKeys() skipped}. Immutable;
 * thread-safe if its parts are.
 */
public final class EncryptingEventSerializer implements EventSerializer {
  private static final int KEY_BYTES = 32;

  private static final String KEY = "key";
  private static final String CONTENT = "content";

  private final EventSerializer inner;
  private final EncryptionKeys keys;
  private final boolean skipDeletedKeys;

  private EncryptingEventSerializer(
      EventSerializer inner, EncryptionKeys keys, boolean skipDeletedKeys) {
    this.inner = requireNonNull(inner, "inner");
    this.keys = requireNonNull(keys, "keys");
    this.skipDeletedKeys = skipDeletedKeys;
  }

  /**
   * A serializer that encrypts the payloads of another one.
   *
   * @throws IllegalStateException if Tink is not on the class path
   */
  public static EncryptingEventSerializer aesSiv(EventSerializer inner, EncryptionKeys keys) {
    Tink.require();
    return new EncryptingEventSerializer(inner, keys, /* skipDeletedKeys= */ false);
  }

  /** Returns a copy whose reads leave out events whose key is deleted. */
  public EncryptingEventSerializer skippingDeletedKeys() {
    return new EncryptingEventSerializer(inner, keys, true);
  }

  @Override
  public boolean drops(String type, int schemaVersion) {
    return inner.drops(type, schemaVersion);
  }

  @Override
  public List<TypeChange> typeChanges() {
    return inner.typeChanges();
  }

  @Override
  public Map<String, Class<?>> payloadClasses() {
    return inner.payloadClasses();
  }

  @Override
  public boolean mayReadAs(String type, Class<?> payloadClass) {
    return inner.mayReadAs(type, payloadClass);
  }

  @Override
  public Map<String, Integer> knownTypes() {
    return inner.knownTypes();
  }

  @Override
  public Optional<String> typeOf(Object payload) {
    return inner.typeOf(payload);
  }

  @Override
  public SerializedPayload serialize(String type, Object payload) {
    SerializedPayload plain = inner.serialize(type, payload);
    Optional<String> keyId = RegisteredPayloads.keyOf(inner, type, payload, keys::keyIdFor);
    if (keyId.isEmpty()) {
      return plain;
    }
    SecretKey key = keys.key(keyId.get()).orElseThrow(() -> deleted(type, keyId.get()));
    String contentType =
        MediaType.of(AES_SIV).with(KEY, keyId.get()).with(CONTENT, plain.contentType()).toString();
    try {
      byte[] header = header(type, contentType);
      byte[] plaintext = plain.bytes().toArrayUnsafe();
      byte[] encrypted = AesSivCipher.encrypt(bytes(key), header, plaintext);
      return new SerializedPayload(contentType, ByteString.fromArrayUnsafe(encrypted));
    } catch (GeneralSecurityException e) {
      throw SerializationException.withSummary(
          "event type '%s' cannot be encrypted with key '%s'".formatted(type, keyId.get()),
          e.getMessage(),
          e);
    }
  }

  @Override
  public SerializedPayload unwrap(String type, SerializedPayload payload) {
    if (!isEncrypted(payload)) {
      return inner.unwrap(type, payload);
    }
    return inner.unwrap(type, decrypted(type, payload, /* maySkip= */ false).orElseThrow());
  }

  @Override
  public List<EventContent> contents(String type, SerializedPayload payload) {
    if (!isEncrypted(payload)) {
      // It may be older than the encryption of its type. Only its objects can tell.
      boolean hasKey =
          inner.deserialize(type, payload).stream()
              .anyMatch(part -> keys.keyIdFor(part.type(), part.payload()).isPresent());
      return hasKey ? confidential(type, payload) : inner.contents(type, payload);
    }
    return decrypted(type, payload, skipDeletedKeys)
        .map(plain -> confidential(type, plain))
        .orElse(List.of());
  }

  private List<EventContent> confidential(String type, SerializedPayload plain) {
    return inner.contents(type, plain).stream().map(EventContent::asConfidential).toList();
  }

  @Override
  public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
    if (!isEncrypted(payload)) {
      return inner.deserialize(type, payload);
    }
    Optional<SerializedPayload> plain = decrypted(type, payload, skipDeletedKeys);
    return plain.isEmpty() ? List.of() : inner.deserialize(type, plain.get());
  }

  /** Empty if the key is deleted, and the payload may be skipped. */
  private Optional<SerializedPayload> decrypted(
      String type, SerializedPayload payload, boolean maySkip) {
    String keyId = parameter(KEY, type, payload);
    String contentType = parameter(CONTENT, type, payload);
    Optional<SecretKey> key = keys.key(keyId);
    if (key.isEmpty() && maySkip) {
      return Optional.empty();
    }
    byte[] plaintext = decrypt(type, payload, keyId, key.orElseThrow(() -> deleted(type, keyId)));
    return Optional.of(new SerializedPayload(contentType, ByteString.fromArrayUnsafe(plaintext)));
  }

  private static byte[] decrypt(
      String type, SerializedPayload payload, String keyId, SecretKey key) {
    byte[] header = header(type, payload.contentType());
    byte[] encrypted = payload.bytes().toArrayUnsafe();
    try {
      return payload.mediaType().equals(AES_GCM)
          ? AesGcmCipher.decrypt(bytes(key), header, encrypted)
          : AesSivCipher.decrypt(bytes(key), header, encrypted);
    } catch (GeneralSecurityException e) {
      throw SerializationException.withSummary(
          "event type '%s' cannot be decrypted with key '%s'; it is another key, or what is stored was changed"
              .formatted(type, keyId),
          e.getMessage(),
          e);
    }
  }

  private static byte[] bytes(SecretKey key) throws GeneralSecurityException {
    byte[] encoded = key.getEncoded();
    if (encoded == null || encoded.length != KEY_BYTES) {
      throw new GeneralSecurityException(
          "the key has %s bytes; it must have %s"
              .formatted(encoded == null ? "no" : encoded.length, KEY_BYTES));
    }
    return encoded;
  }

  private static String parameter(String name, String type, SerializedPayload payload) {
    return payload
        .parameter(name)
        .orElseThrow(() ->
            SerializationException.withSummary(
                "event type '%s' has content type '%s', which has no parameter '%s'"
                    .formatted(type, payload.contentType(), name)));
  }

  private static SerializationException deleted(String type, String keyId) {
    return SerializationException.withSummary(
        "event type '%s' needs key '%s', which is not there (any more)".formatted(type, keyId));
  }

  /** Puts the length before each string, so that two different pairs never have the same header. */
  private static byte[] header(String type, String contentType) {
    byte[] typeBytes = type.getBytes(UTF_8);
    byte[] contentTypeBytes = contentType.getBytes(UTF_8);
    return ByteBuffer.allocate(2 * Integer.BYTES + typeBytes.length + contentTypeBytes.length)
        .putInt(typeBytes.length)
        .put(typeBytes)
        .putInt(contentTypeBytes.length)
        .put(contentTypeBytes)
        .array();
  }
}

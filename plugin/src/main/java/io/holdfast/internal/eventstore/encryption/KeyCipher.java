// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.serialization.MasterKey;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/** Calls the master key, on threads that may block. Thread-safe. */
record KeyCipher(Streams streams, MasterKey masterKey) {
  private static final int KEY_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** A new key, which is not stored yet. */
  CompletionStage<StoredKey> generate(String subject) {
    return streams.blocking(() -> {
      byte[] key = new byte[KEY_BYTES];
      RANDOM.nextBytes(key);
      return new StoredKey(subject, encrypted(subject, key), Instant.now(), null);
    });
  }

  CompletionStage<byte[]> decrypt(StoredKey stored) {
    return streams.blocking(() -> decrypted(stored));
  }

  CompletionStage<ByteString> encrypt(String subject, byte[] key) {
    return streams.blocking(() -> encrypted(subject, key));
  }

  private ByteString encrypted(String subject, byte[] key) {
    try {
      return ByteString.fromArray(masterKey.encrypt(key, subject.getBytes(UTF_8)));
    } catch (Exception e) {
      throw new IllegalStateException("the master key cannot be used now: " + e.getMessage(), e);
    }
  }

  private byte[] decrypted(StoredKey stored) {
    try {
      return masterKey.decrypt(stored.encrypted().toArray(), stored.subject().getBytes(UTF_8));
    } catch (Exception e) { // a client of a KMS may throw any exception
      throw new IllegalStateException(
          ("the key of subject '%s' cannot be decrypted: the master key is not the one that encrypted it, or cannot be used now: %s."
                  + " If the master key was replaced, give this node the new and the former one, and call reencryptKeys()")
              .formatted(stored.subject(), e.getMessage()),
          e);
    }
  }
}

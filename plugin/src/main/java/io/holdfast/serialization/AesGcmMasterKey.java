// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import com.google.crypto.tink.Aead;
import com.google.crypto.tink.subtle.AesGcmJce;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Master keys whose bytes are known. They encrypt with AES-256-GCM, as Tink implements it: a random
 * nonce of 12 bytes, the ciphertext, and a tag of 16 bytes. The library is optional; besides this
 * class, only {@link AesSivCipher} uses it.
 *
 * @param keys the first one encrypts; all of them are tried to decrypt
 */
record AesGcmMasterKey(List<Aead> keys) implements MasterKey {
  private static final int KEY_BYTES = 32;

  static MasterKey parse(String text, String sourceName) {
    List<Aead> keys = new ArrayList<>();
    for (String key : text.strip().split("\\s+", -1)) {
      try {
        byte[] bytes = Base64.getDecoder().decode(key);
        if (bytes.length != KEY_BYTES) {
          throw new IllegalArgumentException("it has %s bytes".formatted(bytes.length));
        }
        keys.add(new AesGcmJce(bytes));
      } catch (IllegalArgumentException | GeneralSecurityException e) {
        // The message of the decoder names a character, and never the key.
        throw new IllegalArgumentException(
            "master key %s in %s cannot be used: %s. It must be %s random bytes in base64, as `openssl rand -base64 %s` makes them"
                .formatted(keys.size() + 1, sourceName, e.getMessage(), KEY_BYTES, KEY_BYTES),
            e);
      }
    }
    return new AesGcmMasterKey(List.copyOf(keys));
  }

  @Override
  public byte[] encrypt(byte[] key, byte[] subject) throws GeneralSecurityException {
    return keys.get(0).encrypt(key, subject);
  }

  @Override
  public byte[] decrypt(byte[] encrypted, byte[] subject) throws GeneralSecurityException {
    GeneralSecurityException wrong = new GeneralSecurityException("there is no master key");
    for (Aead key : keys) {
      try {
        return key.decrypt(encrypted, subject);
      } catch (GeneralSecurityException e) {
        wrong = e;
      }
    }
    throw wrong;
  }

  /** Names no key. */
  @Override
  public String toString() {
    return "%s master key(s)".formatted(keys.size());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts stored payloads of the type {@code aes-gcm}: AES-256-GCM (NIST SP 800-38D). A payload is
 * the nonce, the ciphertext, and the tag of 16 bytes. The key is derived from the data key by
 * HKDF-Expand (RFC 5869, section 2.3).
 */
final class AesGcmCipher {
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final String HMAC = "HmacSHA256";

  private AesGcmCipher() {}

  /** Throws if the key, the header or the bytes differ from those of the encryption. */
  static byte[] decrypt(byte[] dataKey, byte[] header, byte[] encrypted)
      throws GeneralSecurityException {
    if (encrypted.length < NONCE_BYTES + TAG_BYTES) {
      throw new GeneralSecurityException(
          "%s bytes are too few for a nonce and a tag".formatted(encrypted.length));
    }
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        Cipher.DECRYPT_MODE,
        new SecretKeySpec(derive(dataKey), "AES"),
        new GCMParameterSpec(8 * TAG_BYTES, encrypted, 0, NONCE_BYTES));
    cipher.updateAAD(header);
    return cipher.doFinal(encrypted, NONCE_BYTES, encrypted.length - NONCE_BYTES);
  }

  /** HKDF-Expand with an output of one hash length. */
  private static byte[] derive(byte[] dataKey) throws GeneralSecurityException {
    Mac mac = Mac.getInstance(HMAC);
    mac.init(new SecretKeySpec(dataKey, HMAC));
    mac.update("holdfast aes-gcm encryption".getBytes(US_ASCII));
    mac.update((byte) 1);
    return mac.doFinal();
  }
}

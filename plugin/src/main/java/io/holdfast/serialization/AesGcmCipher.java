// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The deprecated encryption, which needs no library: AES-256-GCM (NIST SP 800-38D), with a nonce
 * that is a keyed hash of the input. A payload is the nonce, the ciphertext, and the tag of 16
 * bytes. Both keys are derived from the data key by HKDF-Expand (RFC 5869, section 2.3).
 */
final class AesGcmCipher {
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final String HMAC = "HmacSHA256";

  private AesGcmCipher() {}

  /** The header is authenticated, but not encrypted. */
  static byte[] encrypt(byte[] dataKey, byte[] header, byte[] plaintext)
      throws GeneralSecurityException {
    Mac mac = hmac(derive(dataKey, "holdfast aes-gcm nonce"));
    mac.update(header);
    byte[] nonce = Arrays.copyOf(mac.doFinal(plaintext), NONCE_BYTES);
    byte[] output = Arrays.copyOf(nonce, NONCE_BYTES + plaintext.length + TAG_BYTES);
    cipher(Cipher.ENCRYPT_MODE, dataKey, header, nonce)
        .doFinal(plaintext, 0, plaintext.length, output, NONCE_BYTES);
    return output;
  }

  /** Throws if the key, the header or the bytes differ from those of the encryption. */
  static byte[] decrypt(byte[] dataKey, byte[] header, byte[] encrypted)
      throws GeneralSecurityException {
    if (encrypted.length < NONCE_BYTES + TAG_BYTES) {
      throw new GeneralSecurityException(
          "%s bytes are too few for a nonce and a tag".formatted(encrypted.length));
    }
    return cipher(Cipher.DECRYPT_MODE, dataKey, header, Arrays.copyOf(encrypted, NONCE_BYTES))
        .doFinal(encrypted, NONCE_BYTES, encrypted.length - NONCE_BYTES);
  }

  private static Cipher cipher(int mode, byte[] dataKey, byte[] header, byte[] nonce)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(derive(dataKey, "holdfast aes-gcm encryption"), "AES"),
        new GCMParameterSpec(8 * TAG_BYTES, nonce));
    cipher.updateAAD(header);
    return cipher;
  }

  /** HKDF-Expand with an output of one hash length. */
  private static byte[] derive(byte[] dataKey, String purpose) throws GeneralSecurityException {
    Mac mac = hmac(dataKey);
    mac.update(purpose.getBytes(US_ASCII));
    mac.update((byte) 1);
    return mac.doFinal();
  }

  private static Mac hmac(byte[] key) throws GeneralSecurityException {
    Mac mac = Mac.getInstance(HMAC);
    mac.init(new SecretKeySpec(key, HMAC));
    return mac;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.crypto.tink.DeterministicAead;
import com.google.crypto.tink.subtle.AesSiv;
import com.google.crypto.tink.subtle.Hkdf;
import java.security.GeneralSecurityException;

/**
 * Deterministic authenticated encryption: AES-SIV (RFC 5297), as Tink implements it. The library is
 * optional.
 *
 * <p>The 64 bytes of the AES-SIV key are derived from the data key by HKDF-SHA-256 (RFC 5869),
 * without a salt and with the info {@code holdfast aes-siv}. The output is the synthetic IV of 16
 * bytes and the ciphertext.
 */
final class AesSivCipher {
  private static final int KEY_BYTES = 64;
  private static final byte[] NO_SALT = {};
  private static final byte[] INFO = "holdfast aes-siv".getBytes(US_ASCII);

  private AesSivCipher() {}

  /** The header is authenticated, but not encrypted. */
  static byte[] encrypt(byte[] dataKey, byte[] header, byte[] plaintext)
      throws GeneralSecurityException {
    return cipher(dataKey).encryptDeterministically(plaintext, header);
  }

  /** Throws if the key, the header or the bytes differ from those of the encryption. */
  static byte[] decrypt(byte[] dataKey, byte[] header, byte[] encrypted)
      throws GeneralSecurityException {
    return cipher(dataKey).decryptDeterministically(encrypted, header);
  }

  private static DeterministicAead cipher(byte[] dataKey) throws GeneralSecurityException {
    return new AesSiv(Hkdf.computeHkdf("HMACSHA256", dataKey, NO_SALT, INFO, KEY_BYTES));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import io.holdfast.internal.serialization.Tink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Encrypts the keys of subjects, which Holdfast keeps in Cassandra. The master key itself is kept
 * elsewhere: in a key management service (KMS), a file or an environment variable. Anyone who has
 * only Cassandra's data, such as a backup, cannot read encrypted events.
 *
 * <p>For a KMS, implement the two methods with its client. Google's Tink library has clients for
 * several services, and their {@code Aead} has the same two methods. The methods may block, and are
 * called for each subject that a node has not used recently. Must be thread-safe. An exception
 * means that the key cannot be used now: then appends and reads that need it fail as unavailable.
 *
 * <p>To replace a master key, first let all nodes decrypt with the new one as well, then let them
 * encrypt with it. After that, {@link io.holdfast.eventstore.Subjects#reencryptKeys} makes the old
 * one unnecessary.
 */
public interface MasterKey {
  /**
   * Encrypts and authenticates the key of a subject.
   *
   * @param key 32 bytes
   * @param subject the subject's id in UTF-8, which must be authenticated, and not encrypted
   */
  byte[] encrypt(byte[] key, byte[] subject) throws Exception;

  /**
   * Decrypts a key that {@link #encrypt} has returned on any node, recently or years ago.
   *
   * @throws Exception on any failure, including if a different master key or subject was passed to
   *     {@code encrypt}
   */
  byte[] decrypt(byte[] encrypted, byte[] subject) throws Exception;

  /**
   * Master keys in a file, which is read once: 32 random bytes each, in base64, separated by white
   * space. The first one encrypts, and all of them decrypt. {@code openssl rand -base64 32}
   * generates one. Needs {@code com.google.crypto.tink:tink} on the class path.
   *
   * @throws IllegalArgumentException if the file cannot be read, or contains anything else
   */
  static MasterKey ofFile(Path file) {
    String keys;
    try {
      keys = Files.readString(file).replace("\uFEFF", ""); // Some editors add a byte order mark.
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the file %s with the master key cannot be read: %s".formatted(file, e), e);
    }
    return ofText(keys, "the file " + file);
  }

  /**
   * Master keys in an environment variable, in the form that {@link #ofFile} describes.
   *
   * @throws IllegalArgumentException if there is no such variable, or it contains anything else
   */
  static MasterKey ofEnvironment(String variable) {
    String keys = System.getenv(variable);
    if (keys == null) {
      throw new IllegalArgumentException(
          "the environment variable %s is not set; it must have the master key"
              .formatted(variable));
    }
    return ofText(keys, "the environment variable " + variable);
  }

  private static MasterKey ofText(String keys, String source) {
    Tink.require();
    return AesGcmMasterKey.parse(keys, source);
  }
}

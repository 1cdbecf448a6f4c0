// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The key of a subject, as it is stored.
 *
 * @param encrypted the key, encrypted with the master key; empty if the subject was erased
 * @param createdAt {@code null} if the subject was erased before it had a key. Otherwise it
 *     identifies the key, whichever master key has encrypted it
 * @param erasedAt {@code null} if the subject was not erased
 */
public record StoredKey(
    String subject, ByteString encrypted, @Nullable Instant createdAt, @Nullable Instant erasedAt) {
  /**
   * A subject without payloads. A node makes no key before it has decrypted the key of this one.
   * Otherwise, a node with a wrong master key would store keys that no other node could use.
   */
  public static final String MASTER_KEY_CHECK = "holdfast:master-key";

  public StoredKey {
    requireNonNull(subject, "subject");
    requireNonNull(encrypted, "encrypted");
  }

  /** Why an application cannot have a subject with this id; empty if it can. */
  public static Optional<String> problem(String subject) {
    if (subject.startsWith(ErasureLog.PREFIX)) {
      return Optional.of(
          "subject '%s' begins with '%s', which belongs to Holdfast's log of erasures; use another id"
              .formatted(subject, ErasureLog.PREFIX));
    }
    return subject.equals(MASTER_KEY_CHECK)
        ? Optional.of(
            "subject '%s' belongs to Holdfast: its key shows whether a master key is the right one"
                .formatted(subject))
        : Optional.empty();
  }

  public boolean isErased() {
    return erasedAt != null;
  }
}

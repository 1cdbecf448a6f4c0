// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.reserved.ReservedSubjects;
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
  public StoredKey {
    requireNonNull(subject, "subject");
    requireNonNull(encrypted, "encrypted");
  }

  /** Why an application cannot have a subject with this id; empty if it can. */
  public static Optional<String> problem(String subject) {
    if (ReservedSubjects.isInErasureLog(subject)) {
      return Optional.of(
          "subject '%s' begins with '%s', which belongs to Holdfast's log of erasures; use another id"
              .formatted(subject, ReservedSubjects.ERASURE_PREFIX));
    }
    return subject.equals(ReservedSubjects.MASTER_KEY_CHECK)
        ? Optional.of(
            "subject '%s' belongs to Holdfast: its key shows whether a master key is the right one"
                .formatted(subject))
        : Optional.empty();
  }

  public boolean isErased() {
    return erasedAt != null;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;

/**
 * Stores the encrypted keys of subjects. An erased subject stays erased. Each operation may be
 * retried after a failure. Thread-safe.
 */
public interface SubjectKeyStore {
  /** The key of a subject; empty if the subject never had one and was never erased. */
  CompletionStage<Optional<StoredKey>> read(String subject);

  /**
   * Stores a key, unless something is stored for its subject. Returns what is stored then, which
   * all later reads find.
   */
  CompletionStage<StoredKey> create(StoredKey key);

  /**
   * Destroys the key of a subject, which gets no other one.
   *
   * @return whether the subject ever had a key
   */
  CompletionStage<Boolean> erase(String subject);

  /**
   * Stores the same key in another encrypted form. Returns false if it is no longer stored in the
   * former one.
   */
  CompletionStage<Boolean> replace(StoredKey former, ByteString encrypted);

  /** Reads everything that is stored. Each call returns the next part; the end is empty. */
  Supplier<CompletionStage<List<StoredKey>>> readAll();

  /**
   * Stores a row of the {@link ErasureLog} without a condition. Of several such writes, any may
   * stay. Never use it for a key.
   */
  CompletionStage<Void> overwrite(StoredKey row);

  /** Begins several operations that belong together. A graceful shutdown waits for their end. */
  default <T> CompletionStage<T> asOneChange(Supplier<CompletionStage<T>> operations) {
    return operations.get();
  }
}

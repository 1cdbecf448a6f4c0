// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.encryption;

import static io.holdfast.internal.reserved.ReservedSubjects.MASTER_KEY_CHECK;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.reserved.ReservedSubjects;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.serialization.SubjectKeyStore;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a store with a wrong master key from making keys that other nodes cannot read: it must
 * decrypt the test key {@link ReservedSubjects#MASTER_KEY_CHECK}. Each check reads that key,
 * because a {@link KeyRotation} on any node may have changed it. Only its decryption is cached.
 * Thread-safe.
 */
final class MasterKeyCheck {
  private record Passed(ByteString encrypted, long sinceNanos) {}

  private final SubjectKeyStore store;
  private final KeyCipher cipher;
  private final long maxAgeNanos;
  private volatile @Nullable Passed passed;

  /**
   * @param maxAge how long an answer of the master key is used
   */
  MasterKeyCheck(SubjectKeyStore store, KeyCipher cipher, Duration maxAge) {
    this.store = store;
    this.cipher = cipher;
    this.maxAgeNanos = maxAge.toNanos();
  }

  /** Fails if the master key cannot decrypt what other nodes have encrypted. */
  CompletionStage<Void> run() {
    return read().thenCompose(key -> hasPassed(key) ? completedFuture(null) : decrypt(key));
  }

  private boolean hasPassed(StoredKey key) {
    Passed last = passed;
    return last != null
        && last.encrypted().equals(key.encrypted())
        && System.nanoTime() - last.sinceNanos() < maxAgeNanos;
  }

  /** Reads the key again afterwards, because a rotation may begin while the master key answers. */
  private CompletionStage<Void> decrypt(StoredKey key) {
    return cipher
        .decrypt(key)
        .thenCompose(secret -> {
          passed = new Passed(key.encrypted(), System.nanoTime());
          return read();
        })
        .thenCompose(
            now -> now.encrypted().equals(key.encrypted()) ? completedFuture(null) : decrypt(now));
  }

  private CompletionStage<StoredKey> read() {
    return completedFuture(MASTER_KEY_CHECK)
        .thenCompose(store::read)
        .thenCompose(found ->
            found.isPresent()
                ? completedFuture(found.get())
                : cipher.generate(MASTER_KEY_CHECK).thenCompose(store::create));
  }
}

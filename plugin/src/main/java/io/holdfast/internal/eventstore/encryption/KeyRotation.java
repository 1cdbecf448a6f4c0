// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.encryption;

import static io.holdfast.internal.reserved.ReservedSubjects.MASTER_KEY_CHECK;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.serialization.SubjectKeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Encrypts all keys of subjects with a new master key, for {@link
 * io.holdfast.eventstore.Subjects#reencryptKeys}. A node with only the former master key could add
 * a key behind the scan, which would be lost with that master key. So the order is:
 *
 * <ol>
 *   <li>Encrypt the test key of the {@link MasterKeyCheck}. Such a node now fails to create keys.
 *   <li>Wait for the keys that it has sent already. Their appends fail, but the keys stay.
 *   <li>Scan all keys. Skip those that cannot be decrypted, and report them at the end.
 * </ol>
 */
final class KeyRotation {
  /** The wait of step 2: Cassandra's default write timeout. */
  private static final Duration IN_FLIGHT = Duration.ofSeconds(2);

  private static final int MAX_NAMED = 10;

  private final SubjectKeyStore store;
  private final KeyCipher cipher;

  @GuardedBy("this")
  private final List<String> skippedSubjects = new ArrayList<>();

  private long keys; // Needs no lock: one thread counts a page, and pages follow each other.

  @GuardedBy("this")
  private long skipped;

  @GuardedBy("this")
  private String lastFailure = "";

  private KeyRotation(SubjectKeyStore store, KeyCipher cipher) {
    this.store = store;
    this.cipher = cipher;
  }

  /** Returns the number of keys. Fails at the end if some of them cannot be decrypted. */
  static CompletionStage<Long> run(SubjectKeyStore store, KeyCipher cipher) {
    KeyRotation rotation = new KeyRotation(store, cipher);
    return store
        .read(MASTER_KEY_CHECK)
        .thenCompose(check -> check.map(rotation::lockOutNodes).orElse(completedFuture(null)))
        .thenCompose(done -> rotation.scan(store.readAll()));
  }

  private CompletionStage<Void> lockOutNodes(StoredKey check) {
    return cipher
        .decrypt(check)
        .thenCompose(secret -> replace(check, secret))
        .thenCompose(replaced -> Stages.after(IN_FLIGHT));
  }

  private CompletionStage<Long> scan(Supplier<CompletionStage<List<StoredKey>>> pages) {
    return pages
        .get()
        .thenCompose(page ->
            page.isEmpty()
                ? result()
                : Stages.all(page.stream().filter(key -> !key.isErased()).toList(), this::reencrypt)
                    .thenCompose(done -> scan(pages)));
  }

  private CompletionStage<Boolean> reencrypt(StoredKey key) {
    keys++;
    return cipher
        .decrypt(key)
        .handle((secret, failure) -> failure == null ? replace(key, secret) : skip(key, failure))
        .thenCompose(replaced -> replaced);
  }

  /** Leaves a key that has changed meanwhile: it was erased, or another node has encrypted it. */
  private CompletionStage<Boolean> replace(StoredKey key, byte[] secret) {
    return cipher
        .encrypt(key.subject(), secret)
        .thenCompose(encrypted -> store.replace(key, encrypted));
  }

  private synchronized CompletionStage<Boolean> skip(StoredKey key, Throwable failure) {
    lastFailure = String.valueOf(Stages.unwrap(failure).getMessage());
    if (skipped++ < MAX_NAMED) {
      skippedSubjects.add(key.subject());
    }
    return completedFuture(false);
  }

  private synchronized CompletionStage<Long> result() {
    return skipped == 0
        ? completedFuture(keys)
        : failedFuture(
            new IllegalStateException(
                String.format(
                    Locale.ROOT,
                    "%,d of %,d keys are left as they were, among them those of %s: %s",
                    skipped,
                    keys,
                    skippedSubjects,
                    lastFailure)));
  }
}

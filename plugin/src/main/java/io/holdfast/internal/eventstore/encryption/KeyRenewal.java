// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.encryption;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.serialization.StoredKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Saves calls of the master key for cached keys whose rows are unchanged. Only one of them is
 * decrypted again in each {@code maxAge}, as a probe. So a node still stops decrypting in that time
 * if it loses access to the master key. Thread-safe.
 */
final class KeyRenewal {
  /** A renewed key expires together with its probe. */
  record Probe(CompletableFuture<Boolean> hasPassed, long sinceNanos) {}

  /** One call that hangs must not hold up all keys. */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  private final KeyCipher cipher;
  private final long maxAgeNanos;

  @GuardedBy("this")
  private @Nullable Probe probe;

  KeyRenewal(KeyCipher cipher, Duration maxAge) {
    this.cipher = cipher;
    this.maxAgeNanos = maxAge.toNanos();
  }

  /** A recent probe. Unless it passes, the caller must decrypt its key itself. */
  Probe probeWith(StoredKey cached) {
    Probe next;
    synchronized (this) {
      if (probe != null && System.nanoTime() - probe.sinceNanos() < maxAgeNanos) {
        return probe;
      }
      next = new Probe(new CompletableFuture<>(), System.nanoTime());
      probe = next;
    }
    var _ =
        Stages.limited(
                PROBE_TIMEOUT,
                completedFuture(cached).thenCompose(cipher::decrypt),
                SharedThreads.workers())
            .handle((key, failure) -> next.hasPassed().complete(failure == null));
    return next;
  }
}

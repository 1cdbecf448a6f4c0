// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A writer's cache of the streams that it uses, with least-recently-used eviction. An evicted
 * stream is read from storage again when it is needed. Thread-safe.
 *
 * <p>A stream is pinned, and never evicted, while the cache knows something that storage does not:
 * an operation is in flight, a deletion is incomplete, or the stream is <em>in doubt</em> because a
 * failed write may still arrive. The last case ends when this writer takes the stream anew, or
 * learns that another one has.
 */
final class StreamCache {
  @GuardedBy("this")
  private final Map<String, CachedStream> pinned = new HashMap<>();

  @GuardedBy("this")
  private final LinkedHashMap<String, CachedStream> idle = new LinkedHashMap<>();

  private final int maxIdle;

  @GuardedBy("this")
  private boolean wasAnyUnpinnedOwned;

  StreamCache(int maxIdle) {
    this.maxIdle = maxIdle;
  }

  /** Returns the stream, and pins it until the matching call of {@link #release}. */
  synchronized CachedStream acquire(String persistenceId) {
    CachedStream stream = pinned.get(persistenceId);
    if (stream == null) {
      stream = idle.remove(persistenceId);
      if (stream == null) {
        stream = new CachedStream(persistenceId);
      }
      pinned.put(persistenceId, stream);
    }
    stream.operations++;
    return stream;
  }

  /** Runs an operation on a stream after all earlier ones. */
  <T> CompletionStage<T> inOrder(
      String persistenceId, Function<CachedStream, CompletionStage<T>> operation) {
    CachedStream stream = acquire(persistenceId);
    return stream
        .enqueue(() -> operation.apply(stream))
        .whenComplete((result, failure) -> release(stream));
  }

  /** The remembered stream, if there is one. For tests. */
  synchronized @Nullable CachedStream find(String persistenceId) {
    CachedStream stream = pinned.get(persistenceId);
    return stream == null ? idle.get(persistenceId) : stream;
  }

  /** The streams that cannot be forgotten now. */
  synchronized List<CachedStream> pinned() {
    return List.copyOf(pinned.values());
  }

  /** Waits for the operations that wait or run now, and returns the streams in doubt after them. */
  CompletionStage<List<String>> awaitDoubts() {
    return Stages.results(pinned(), stream -> stream.enqueue(() -> idIfInDoubt(stream)))
        .thenApply(ids -> ids.stream().flatMap(Optional::stream).toList());
  }

  private static CompletionStage<Optional<String>> idIfInDoubt(CachedStream stream) {
    return completedFuture(
        stream.isInDoubt() ? Optional.of(stream.persistenceId) : Optional.empty());
  }

  /** Whether the writer has ever owned a stream (had an epoch). Exact only if no operation runs. */
  synchronized boolean hasOwnedAny() {
    return wasAnyUnpinnedOwned || pinned.values().stream().anyMatch(stream -> stream.epoch() > 0);
  }

  /** The streams whose deletion is recorded, but whose rows are not all removed (purged) yet. */
  synchronized List<String> halfDeleted() {
    return pinned.values().stream()
        .filter(stream -> !stream.isPurged())
        .map(stream -> stream.persistenceId)
        .toList();
  }

  synchronized void release(CachedStream stream) {
    if (--stream.operations > 0 || stream.mustBeRemembered()) {
      return;
    }
    wasAnyUnpinnedOwned |= stream.epoch() > 0;
    pinned.remove(stream.persistenceId);
    if (!stream.isEmpty()) { // "Empty" means that nothing is known of it.
      idle.put(stream.persistenceId, stream);
    }
    if (idle.size() > maxIdle) {
      String leastRecentlyUsed = idle.keySet().iterator().next();
      idle.remove(leastRecentlyUsed);
    }
  }
}

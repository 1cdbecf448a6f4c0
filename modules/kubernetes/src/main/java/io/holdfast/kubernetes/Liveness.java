// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.jspecify.annotations.Nullable;

/**
 * Whether Kubernetes must restart the pod. A node that the cluster has downed shuts itself down,
 * but one actor that never stops keeps its process alive. Thread-safe.
 */
final class Liveness {
  private final CoordinatedShutdown shutdown;
  private volatile @Nullable Long shutdownBeganNanos;

  Liveness(ActorSystem system) {
    this.shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
        "holdfast-liveness",
        () -> {
          shutdownBeganNanos = System.nanoTime();
          return CompletableFuture.completedFuture(Done.getInstance());
        });
  }

  Optional<String> problem() {
    Long began = shutdownBeganNanos;
    if (began == null) {
      return Optional.empty();
    }
    Duration limit = Duration.ofNanos(shutdown.totalTimeout().toNanos());
    return System.nanoTime() - began > limit.toNanos()
        ? Optional.of(
            "this node's shutdown has overrun its timeouts of %s s".formatted(limit.toSeconds()))
        : Optional.empty();
  }
}

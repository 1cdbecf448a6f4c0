// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.util.Arrays;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Background work on many items, a few at a time. */
public final class Parallel {

  private static final int AT_A_TIME = 16;

  private Parallel() {}

  /** Runs a step for each item, also after a failure. Then fails if a step has failed. */
  public static <T> CompletionStage<Void> forEach(
      Collection<T> items, Function<T, CompletionStage<?>> step) {
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    CompletableFuture<?>[] chains = new CompletableFuture<?>[Math.min(AT_A_TIME, items.size())];
    Arrays.fill(chains, completedFuture(null));
    int chain = 0;
    for (T item : items) {
      chains[chain] =
          chains[chain]
              .thenCompose(done -> step.apply(item).thenAccept(result -> {}))
              .exceptionally(
                  failed -> {
                    failure.set(failed);
                    return null;
                  });
      chain = (chain + 1) % chains.length;
    }
    return CompletableFuture.allOf(chains)
        .thenCompose(
            done -> {
              Throwable failed = failure.get();
              return failed == null ? completedFuture(null) : failedFuture(failed);
            });
  }
}

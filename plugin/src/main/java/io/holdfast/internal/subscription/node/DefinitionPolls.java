// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads the definitions of a node's subscriptions together, once in each interval. Thread-safe. */
public final class DefinitionPolls {
  /** Guardrails of Cassandra may limit the partitions of a query. */
  private static final int MAX_NAMES = 20;

  private final SubscriptionStore store;
  private final Clocks clocks;
  private final Duration interval;

  @GuardedBy("this")
  private final Map<String, CompletableFuture<Optional<Subscription>>> waiting = new HashMap<>();

  DefinitionPolls(SubscriptionStore store, Clocks clocks, Duration interval) {
    this.store = store;
    this.clocks = clocks;
    this.interval = interval;
  }

  /** The result of the next poll; empty if that fails. */
  CompletionStage<Optional<Subscription>> next(String name) {
    boolean isFirst;
    CompletionStage<Optional<Subscription>> result;
    synchronized (this) {
      isFirst = waiting.isEmpty();
      result = waiting.computeIfAbsent(name, added -> new CompletableFuture<>());
    }
    if (isFirst) {
      clocks.pause(interval).thenRun(this::poll);
    }
    return result;
  }

  private void poll() {
    Map<String, CompletableFuture<Optional<Subscription>>> due;
    synchronized (this) {
      due = Map.copyOf(waiting);
      waiting.clear();
    }
    List<String> all = List.copyOf(due.keySet());
    for (int from = 0; from < all.size(); from += MAX_NAMES) {
      List<String> names = all.subList(from, Math.min(all.size(), from + MAX_NAMES));
      completedStage(names)
          .thenCompose(store::readEach)
          .exceptionally(failure -> Map.of())
          .thenAccept(found ->
              names.forEach(name ->
                  requireNonNull(due.get(name)).complete(Optional.ofNullable(found.get(name)))));
    }
  }
}

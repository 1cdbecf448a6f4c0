// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;

/** Runs the operations on each id one after the other, in the order of the calls. Thread-safe. */
public final class OrderedOperations {
  /** The end of the last operation on each id that has one in progress. */
  private final ConcurrentMap<String, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

  public <T> CompletionStage<T> run(String persistenceId, Supplier<CompletionStage<T>> operation) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    CompletableFuture<Void> before = last.put(requireNonNull(persistenceId, "persistenceId"), end);
    return (before == null ? completedFuture(null) : before)
        .thenCompose(ended -> operation.get())
        .whenComplete((result, failure) -> {
          last.remove(persistenceId, end);
          end.complete(null);
        });
  }
}

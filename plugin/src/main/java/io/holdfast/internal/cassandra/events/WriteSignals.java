// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Wakes readers that wait for the next write to a stream from this actor system. This is only a
 * notification: the written events may not be settled. It costs almost nothing while no reader
 * waits. Thread-safe.
 */
public final class WriteSignals {
  private final ConcurrentHashMap<String, List<CompletableFuture<Void>>> waiting =
      new ConcurrentHashMap<>();

  /** Completes with the next write. A caller that stops waiting must complete the future. */
  public CompletableFuture<Void> next(String persistenceId) {
    CompletableFuture<Void> signal = new CompletableFuture<>();
    waiting.merge(persistenceId, List.of(signal), WriteSignals::joined);
    CompletionStage<Void> over = signal;
    over.whenComplete((written, failure) -> forget(persistenceId, signal));
    return signal;
  }

  public void written(String persistenceId) {
    if (waiting.isEmpty()) {
      return;
    }
    List<CompletableFuture<Void>> woken = waiting.remove(persistenceId);
    if (woken != null) {
      woken.forEach(signal -> signal.complete(null));
    }
  }

  boolean isIdle() {
    return waiting.isEmpty();
  }

  private void forget(String persistenceId, CompletableFuture<Void> signal) {
    waiting.computeIfPresent(persistenceId, (id, signals) -> without(signals, signal));
  }

  private static List<CompletableFuture<Void>> joined(
      List<CompletableFuture<Void>> some, List<CompletableFuture<Void>> others) {
    return Stream.concat(some.stream(), others.stream()).toList();
  }

  @SuppressWarnings("ReferenceEquality")
  private static @Nullable List<CompletableFuture<Void>> without(
      List<CompletableFuture<Void>> signals, CompletableFuture<Void> signal) {
    List<CompletableFuture<Void>> rest = signals.stream().filter(other -> other != signal).toList();
    return rest.isEmpty() ? null : rest;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.async.DeferredActions;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The parts of transactions that wait for their decisions in one writer. Each stream hears the
 * decision separately. The first would send a log row alone, and the others would wait a sync for
 * the next row. A decision is heard only after it is stored, so all parts act when the first one
 * hears it. Thread-safe.
 */
final class PreparedParts {
  private final Map<UUID, CompletableFuture<Decision>> undecided = new ConcurrentHashMap<>();

  /**
   * Runs an action when any part has heard the decision. The stage also waits until this part has
   * heard it, because the stream's actor must still be there to answer that message.
   *
   * @param decision reports the part as prepared. If it fails first, the action never runs
   */
  CompletionStage<Void> onDecision(
      UUID transaction,
      Supplier<CompletionStage<Decision>> decision,
      Function<Decision, CompletionStage<Void>> action) {
    CompletableFuture<Decision> ofAny =
        undecided.computeIfAbsent(transaction, first -> new CompletableFuture<>());
    CompletableFuture<Decision> known = ofAny.copy();
    CompletionStage<Void> acted = known.thenCompose(action);
    return decision
        .get()
        .handle((heard, failure) -> {
          undecided.remove(transaction, ofAny);
          return failure == null
              ? DeferredActions.getAndRun(() -> ofAny.complete(heard))
              : known.completeExceptionally(failure);
        })
        .thenCompose(done -> acted);
  }
}

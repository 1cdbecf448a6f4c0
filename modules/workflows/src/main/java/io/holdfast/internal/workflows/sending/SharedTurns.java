// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.sending;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.workflows.common.Lanes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Lets overlapping calls with the same key take only one turn of a limit. So a few slow targets
 * with many commands leave room for the others. Thread-safe.
 */
final class SharedTurns {
  private static final class Turn {
    final CompletableFuture<Void> begun = new CompletableFuture<>();
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    int calls;
  }

  private final Lanes limit;

  @GuardedBy("this")
  private final Map<String, Turn> turns = new HashMap<>();

  SharedTurns(Lanes limit) {
    this.limit = limit;
  }

  <T> CompletionStage<T> run(String key, Supplier<CompletionStage<T>> call) {
    Turn turn;
    boolean isFirst;
    synchronized (this) {
      turn = turns.computeIfAbsent(key, added -> new Turn());
      isFirst = turn.calls++ == 0;
    }
    if (isFirst) {
      var _ =
          limit.run(
              "",
              () -> {
                turn.begun.complete(null);
                return turn.ended;
              });
    }
    return turn.begun
        .thenCompose(begun -> call.get())
        .whenComplete((result, failure) -> leave(key, turn));
  }

  private void leave(String key, Turn turn) {
    synchronized (this) {
      if (--turn.calls > 0) {
        return;
      }
      turns.remove(key);
    }
    turn.ended.complete(null);
  }
}

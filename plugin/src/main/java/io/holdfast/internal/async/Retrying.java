// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Retries an operation that fails. To wait for a certain result of one that succeeds, use {@link
 * Polling}.
 *
 * @param clocks their pauses begin the attempts after the first one
 */
public record Retrying(Clocks clocks, Backoff backoff) {
  /** Decides after each failure. It is called for one failure at a time. */
  public interface Rule {
    /** Gets the number of failures so far, and the last one unwrapped. A throw fails the result. */
    boolean retries(int failures, Throwable failure);
  }

  /**
   * Makes attempts until one succeeds or the rule gives up. An attempt that throws has failed.
   *
   * @return the outcome of the last attempt. If the caller completes it, as at a timeout, no
   *     further attempt begins
   */
  public <T> CompletableFuture<T> run(Supplier<? extends CompletionStage<T>> attempt, Rule rule) {
    CompletableFuture<T> result = new CompletableFuture<>();
    run(attempt, rule, 1, result);
    return result;
  }

  private <T> void run(
      Supplier<? extends CompletionStage<T>> attempt,
      Rule rule,
      int number,
      CompletableFuture<T> result) {
    if (result.isDone()) {
      return;
    }
    CompletableFuture.completedStage(attempt)
        .<T>thenCompose(Supplier::get)
        .whenComplete((value, failure) -> {
          try {
            if (failure != null && rule.retries(number, Stages.unwrap(failure))) {
              clocks
                  .pause(backoff.after(number))
                  .thenRun(() -> run(attempt, rule, number + 1, result));
            } else {
              Stages.complete(result, value, failure);
            }
          } catch (RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
  }
}

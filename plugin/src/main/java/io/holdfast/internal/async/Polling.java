// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks.Moment;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads something again and again until it is as wanted, or the time is over. A failed read ends
 * the polling.
 *
 * @param executor begins the reads after the first one
 */
public record Polling(Clocks clocks, Backoff pauses, Duration timeout, Executor executor) {
  /** Returns the wanted result, or the last one when the timeout since {@code began} is over. */
  public <T> CompletionStage<T> until(
      Moment began, Supplier<CompletionStage<T>> read, Predicate<T> isWanted) {
    return until(began, read, isWanted, 1);
  }

  private <T> CompletionStage<T> until(
      Moment began, Supplier<CompletionStage<T>> read, Predicate<T> isWanted, int reads) {
    return read.get()
        .thenCompose(found -> {
          Duration left = clocks.remaining(timeout, began);
          if (left.isZero() || isWanted.test(found)) {
            return completedFuture(found);
          }
          Duration pause = pauses.after(reads);
          return clocks
              .pause(pause.compareTo(left) < 0 ? pause : left)
              .thenComposeAsync(passed -> until(began, read, isWanted, reads + 1), executor);
        });
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.common;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** Waits for stages on the main thread, and pauses without a thread. */
public final class Stages {
  private Stages() {}

  /**
   * Waits for a stage, and rethrows its failure unwrapped.
   *
   * @throws TimeoutException if it is not complete in time
   */
  public static <T> T await(CompletionStage<T> stage, Duration timeout)
      throws TimeoutException, InterruptedException {
    try {
      return stage.toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      Throwable cause = unwrap(e);
      if (cause instanceof RuntimeException known) {
        throw known;
      }
      throw new IllegalStateException(String.valueOf(cause.getMessage()), cause);
    }
  }

  /**
   * Waits for a stage as long as it makes progress.
   *
   * @param progress a number that grows while the stage makes progress
   * @param patience how long the number may stay the same
   * @throws TimeoutException if the number stays the same for longer
   */
  public static <T> T await(CompletionStage<T> stage, LongSupplier progress, Duration patience)
      throws TimeoutException, InterruptedException {
    while (true) {
      long before = progress.getAsLong();
      try {
        return await(stage, patience);
      } catch (TimeoutException e) {
        if (progress.getAsLong() == before) {
          throw new TimeoutException(
              "nothing has happened for %s s".formatted(patience.toSeconds()));
        }
      }
    }
  }

  /** Completes after a delay. */
  public static CompletionStage<Void> pause(long millis) {
    return CompletableFuture.runAsync(
        () -> {}, CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS));
  }

  /** The original failure, without the exceptions that futures wrap around it. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    boolean wrapper =
        failure instanceof CompletionException || failure instanceof ExecutionException;
    return wrapper && cause != null ? unwrap(cause) : failure;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Helpers for asynchronous code. */
public final class Stages {
  private Stages() {}

  /** The failure of a stage, without the wrapper that dependent stages add. */
  public static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  /**
   * Completes a future as a stage has ended.
   *
   * @param failure {@code null} if the stage has a value. The future fails without its wrapper
   */
  public static <T> void complete(
      CompletableFuture<T> future, @Nullable T value, @Nullable Throwable failure) {
    if (failure == null) {
      future.complete(value);
    } else {
      future.completeExceptionally(unwrap(failure));
    }
  }

  /** The same result as the stage has, with a failure that has no wrapper. */
  public static <T> CompletableFuture<T> unwrapped(CompletionStage<T> stage) {
    return translated(stage, failure -> failure);
  }

  /**
   * The same result as the stage has, with another failure.
   *
   * @param translation takes and returns failures without a wrapper
   */
  public static <T> CompletableFuture<T> translated(
      CompletionStage<T> stage, UnaryOperator<Throwable> translation) {
    CompletableFuture<T> result = new CompletableFuture<>();
    stage.whenComplete(
        (value, failure) ->
            complete(result, value, failure == null ? null : translation.apply(unwrap(failure))));
    return result;
  }

  /**
   * The same result as the future has, if it comes in time. The future must not have a time-out of
   * its own.
   *
   * @param late the failure if it does not
   */
  public static <T> CompletableFuture<T> within(
      Duration limit, CompletableFuture<T> future, UnaryOperator<Throwable> late) {
    return translated(
        limited(limit, future, SharedThreads.workers()),
        failure ->
            failure instanceof TimeoutException && failure.getMessage() == null
                ? late.apply(failure)
                : failure);
  }

  /**
   * Fails the future with a {@link TimeoutException}, on the executor, unless it is done in time.
   */
  public static <T> CompletableFuture<T> limited(
      Duration limit, CompletableFuture<T> future, Executor executor) {
    return unlessDone(
        future, limit, () -> future.completeExceptionally(new TimeoutException()), executor);
  }

  /**
   * Completes on the executor after a delay of any length, even if the actor system has ended: its
   * own timers would never fire then.
   */
  public static CompletionStage<Void> after(Duration pause, Executor executor) {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    return unlessDone(passed, pause, () -> passed.complete(null), executor);
  }

  /** Completes on one of the {@link SharedThreads} after a delay. */
  public static CompletionStage<Void> after(Duration pause) {
    return after(pause, SharedThreads.workers());
  }

  /** Runs an action after a delay, unless the future completes earlier. Returns the future. */
  public static <T> CompletableFuture<T> unlessDone(
      CompletableFuture<T> future, Duration delay, Runnable action, Executor executor) {
    if (!future.isDone()) {
      Future<?> timer = SharedThreads.schedule(delay, action, executor);
      var unused = future.handle((value, failure) -> timer.cancel(false));
    }
    return future;
  }

  /**
   * The same result as the stage has: on the executor, or at once if it is there already. Stages of
   * Pekko's Java API need this: they run their callbacks on the JDK's default executor.
   */
  public static <T> CompletionStage<T> on(Executor executor, CompletionStage<T> stage) {
    boolean isDone = stage.toCompletableFuture().isDone();
    return stage.whenCompleteAsync((value, failure) -> {}, isDone ? Runnable::run : executor);
  }
}

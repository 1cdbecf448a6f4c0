// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.SharedThreads;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;

/**
 * Calls a subscription's handler on threads that do no other work, and gives up calls that hang.
 * Each call in progress has a thread, so a handler that blocks delays only its own instance.
 * Thread-safe.
 */
public final class HandlerCalls {
  /** The subscription no longer waits for a call. */
  static final class GivenUpException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    GivenUpException(String reason) {
      super(reason);
    }
  }

  /** The most threads that may stay in calls which were given up. */
  private static final int MAX_LOST_THREADS = 100;

  private static final Executor THREADS =
      Executors.newCachedThreadPool(SharedThreads.named("holdfast-handler-"));

  private static final ThreadLocal<CompletionStage<?>> RUNNING = new ThreadLocal<>();

  /**
   * Reads of offsets are shared, so each must end. A handler's timeout may be far below a pool's.
   */
  private static final Duration MIN_READ_TIMEOUT = Duration.ofMinutes(1);

  private final Executor executor;
  private final Clocks clocks;
  private final Optional<Duration> timeout;

  @GuardedBy("this")
  private final Set<Call<?>> inProgress = new LinkedHashSet<>();

  private final Set<Call<?>> lost = ConcurrentHashMap.newKeySet();

  public HandlerCalls(Executor executor, Clocks clocks, Optional<Duration> timeout) {
    this.executor = executor;
    this.clocks = clocks;
    this.timeout = timeout;
  }

  /**
   * The threads for handlers. Tasks get the context class loader of the thread that calls this
   * method.
   */
  public static Executor threads() {
    return SharedThreads.withLoaderOfCaller(THREADS);
  }

  /**
   * Runs an action, which may block, if the call that this thread is in is given up. It frees what
   * an interrupt does not reach.
   */
  static void whenGivenUp(Runnable action) {
    CompletionStage<?> call = RUNNING.get();
    if (call != null) {
      call.whenComplete(
          (value, failure) -> {
            if (failure != null && failure.getCause() instanceof GivenUpException) {
              THREADS.execute(action);
            }
          });
    }
  }

  /** Calls the application. Its failure comes in the stage, as a {@link HandlerException}. */
  <T> CompletionStage<T> call(Callable<? extends CompletionStage<? extends T>> handler) {
    return call(
        handler, timeout, "the handler has not completed within its handlerTimeout of %s ms");
  }

  /** Like {@link #call}, for a read of offsets. */
  <T> CompletionStage<T> ask(Callable<? extends CompletionStage<? extends T>> read) {
    return call(
        read,
        Optional.of(
            timeout.filter(time -> time.compareTo(MIN_READ_TIMEOUT) > 0).orElse(MIN_READ_TIMEOUT)),
        "the handler has not read its offset within %s ms");
  }

  private <T> CompletionStage<T> call(
      Callable<? extends CompletionStage<? extends T>> handler,
      Optional<Duration> limit,
      String late) {
    lost.removeIf(call -> !call.hasThread);
    if (lost.size() >= MAX_LOST_THREADS) {
      return failedFuture(
          HandlerException.of(
              new GivenUpException(
                  "%s earlier calls of the handler ignore their interrupts; end what blocks them, or restart the node"
                      .formatted(MAX_LOST_THREADS))));
    }
    Call<T> call = new Call<>(handler);
    CompletionStage<T> result = call.result;
    began(call);
    result.handle((value, failure) -> ended(call));
    limit.ifPresent(
        time -> clocks.onTimeout(result, time, () -> call.giveUp(late.formatted(time.toMillis()))));
    executor.execute(call.task);
    return result;
  }

  /** Calls the application on this thread. Each failure becomes a {@link HandlerException}. */
  static <T> void callHere(
      Callable<? extends CompletionStage<? extends T>> handler, CompletableFuture<T> result) {
    try {
      requireNonNull(handler.call(), "the handler returned null in place of a stage")
          .handle(
              (value, failure) ->
                  failure == null
                      ? result.complete(value)
                      : result.completeExceptionally(HandlerException.of(failure)));
    } catch (Throwable thrown) {
      result.completeExceptionally(HandlerException.of(thrown));
    }
  }

  private synchronized void began(Call<?> call) {
    inProgress.add(call);
  }

  private synchronized boolean ended(Call<?> call) {
    return inProgress.remove(call);
  }

  /**
   * An action that gives up the calls which are in progress now, unless they have completed by
   * then.
   */
  public synchronized Runnable interruption(String reason) {
    List<Call<?>> calls = List.copyOf(inProgress);
    return () -> calls.forEach(call -> call.giveUp(reason));
  }

  private final class Call<T> {
    final CompletableFuture<T> result = new CompletableFuture<>();
    final FutureTask<Boolean> task;
    volatile boolean hasThread;

    Call(Callable<? extends CompletionStage<? extends T>> handler) {
      this.task = new FutureTask<>(() -> run(handler), true);
    }

    private void run(Callable<? extends CompletionStage<? extends T>> handler) {
      hasThread = true;
      RUNNING.set(result);
      try {
        callHere(handler, result);
      } finally {
        RUNNING.remove();
        hasThread = false;
      }
    }

    void giveUp(String reason) {
      if (result.completeExceptionally(HandlerException.of(new GivenUpException(reason)))) {
        task.cancel(true);
        lost.add(this);
      }
    }
  }
}

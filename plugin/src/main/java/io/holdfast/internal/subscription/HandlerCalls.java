// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.SharedThreads;
import java.time.Duration;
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

  private final Executor executor;
  private final Optional<Duration> timeout;
  private final Set<Call<?>> inProgress = ConcurrentHashMap.newKeySet();
  private final Set<Call<?>> lost = ConcurrentHashMap.newKeySet();

  public HandlerCalls(Executor executor, Optional<Duration> timeout) {
    this.executor = executor;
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
  public static void whenGivenUp(Runnable action) {
    CompletionStage<?> call = RUNNING.get();
    if (call != null) {
      call.whenComplete(
          (value, failure) -> {
            if (failure instanceof GivenUpException) {
              THREADS.execute(action);
            }
          });
    }
  }

  /** Calls the application. Its failure comes in the stage, without a wrapper. */
  public <T> CompletionStage<T> call(Callable<? extends CompletionStage<? extends T>> handler) {
    lost.removeIf(call -> !call.hasThread);
    if (lost.size() >= MAX_LOST_THREADS) {
      return failedFuture(
          new GivenUpException(
              "%s earlier calls of the handler ignore their interrupts; end what blocks them, or restart the node"
                  .formatted(MAX_LOST_THREADS)));
    }
    Call<T> call = new Call<>(handler);
    CompletionStage<T> result = call.result;
    inProgress.add(call);
    result.handle((value, failure) -> inProgress.remove(call));
    timeout.ifPresent(
        time ->
            Clocks.system()
                .onTimeout(
                    result,
                    time,
                    () ->
                        call.giveUp(
                            "the handler has not completed within its handlerTimeout of %s ms"
                                .formatted(time.toMillis()))));
    executor.execute(call.task);
    return result;
  }

  /**
   * An action that gives up the calls which are in progress now, unless they have completed by
   * then.
   */
  public Runnable interruption(String reason) {
    List<Call<?>> calls = List.copyOf(inProgress);
    return () -> calls.forEach(call -> call.giveUp(reason));
  }

  /** A handler whose transactions and reads go through {@link #call}. */
  TransactionalFeedHandler around(TransactionalFeedHandler handler) {
    return handler instanceof LedgerHandler ledger
        ? new AroundLedger(ledger)
        : new Around<>(handler);
  }

  private class Around<H extends TransactionalFeedHandler> implements TransactionalFeedHandler {
    final H handler;

    Around(H handler) {
      this.handler = handler;
    }

    @Override
    public CompletionStage<Optional<String>> offset(int instance) {
      return call(() -> handler.offset(instance));
    }

    @Override
    public CompletionStage<?> handle(FeedBatch batch) {
      return HandlerCalls.this.<Object>call(() -> handler.handle(batch));
    }
  }

  private final class AroundLedger extends Around<LedgerHandler> implements LedgerHandler {
    AroundLedger(LedgerHandler handler) {
      super(handler);
    }

    @Override
    public void attach(LocalSubscription local) {
      handler.attach(local);
    }

    @Override
    public CompletionStage<?> park(OffsetChange change, List<Delivery> parked) {
      return HandlerCalls.this.<Object>call(() -> handler.park(change, parked));
    }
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
        requireNonNull(handler.call(), "the handler returned null in place of a stage")
            .handle(
                (value, failure) ->
                    failure == null
                        ? result.complete(value)
                        : result.completeExceptionally(failure));
      } catch (Throwable thrown) {
        result.completeExceptionally(thrown);
      } finally {
        RUNNING.remove();
        hasThread = false;
      }
    }

    void giveUp(String reason) {
      if (result.completeExceptionally(new GivenUpException(reason))) {
        task.cancel(true);
        lost.add(this);
      }
    }
  }
}

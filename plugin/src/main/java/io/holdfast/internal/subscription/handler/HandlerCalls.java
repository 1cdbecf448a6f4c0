// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.SharedThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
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
 * Runs the application's handler for a subscription, isolated from Holdfast's own threads, and
 * abandons calls that hang. Each running call has its own thread, so a handler that blocks delays
 * only its own instance of the subscription. Calls with the same {@link Turn} run one after the
 * other. Thread-safe.
 *
 * <p>A call waits for its turn, runs the handler's method, and then waits for the stage that this
 * returns. A timeout, an operator or a stop may give the call up: its result fails, and its thread
 * is interrupted. A thread that ignores the interrupt counts as lost until it returns, and too many
 * lost threads make further calls fail.
 */
public final class HandlerCalls {
  /** The subscription no longer waits for a call. */
  static final class GivenUpException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    GivenUpException(String reason) {
      super(reason);
    }
  }

  /**
   * Names the queue in which a call waits: that of one instance of the subscription.
   *
   * @param awaitsReturn whether a call that is given up blocks the queue until its method returns.
   *     Its stage is not awaited, because it may never complete
   */
  public record Turn(int instance, boolean awaitsReturn) {
    /** No queue: the call neither waits for others nor blocks them. */
    public static final Turn NONE = new Turn(-1, false);
  }

  /** The most threads that may stay in calls which were given up. */
  private static final int MAX_LOST_THREADS = 100;

  private static final Executor THREADS =
      Executors.newCachedThreadPool(SharedThreads.named("holdfast-handler-"));

  private static final ThreadLocal<CompletionStage<?>> RESULT_OF_RUNNING_CALL = new ThreadLocal<>();

  /**
   * The least timeout for reading the handler's offsets. Callers share such a read, so it must end
   * even without a {@code handlerTimeout}, and a short one may not suffice to get a pooled
   * connection.
   */
  private static final Duration MIN_READ_TIMEOUT = Duration.ofMinutes(1);

  private final Executor executor;
  private final Clocks clocks;
  private final Optional<Duration> timeout;

  @GuardedBy("this")
  private final Set<Call<?>> inProgress = new LinkedHashSet<>();

  private final Set<Call<?>> withLostThread = ConcurrentHashMap.newKeySet();
  private final InstanceQueues<Call<?>> turns = new InstanceQueues<>();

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

  /** Runs the action if this thread's call is given up; see {@link LedgerStore#whenGivenUp}. */
  static void whenGivenUp(Runnable action) {
    CompletionStage<?> call = RESULT_OF_RUNNING_CALL.get();
    if (call != null) {
      call.whenComplete((value, failure) -> {
        if (failure != null && failure.getCause() instanceof GivenUpException) {
          THREADS.execute(action);
        }
      });
    }
  }

  /** Calls the application. Its failure comes in the stage, as a {@link HandlerException}. */
  public <T> CompletionStage<T> call(
      Turn turn, Callable<? extends CompletionStage<? extends T>> handler) {
    return submit(new Call<T>(turn, /* isRead= */ false, handler));
  }

  /** Like {@link #call}, for a read of offsets. */
  public <T> CompletionStage<T> ask(
      Turn turn, Callable<? extends CompletionStage<? extends T>> read) {
    return submit(new Call<T>(turn, /* isRead= */ true, read));
  }

  /** Whether a call, other than a read of offsets, is running or queued for the instance. */
  public boolean isHandling(int instance) {
    return turns.hasAny(instance, call -> !call.isRead);
  }

  private <T> CompletionStage<T> submit(Call<T> call) {
    withLostThread.removeIf(earlier -> !earlier.occupiesThread);
    if (withLostThread.size() < MAX_LOST_THREADS) {
      return enqueue(call);
    }
    String reason =
        "%s earlier calls of the handler ignore their interrupts; end what blocks them, or restart the node"
            .formatted(MAX_LOST_THREADS);
    return failedFuture(HandlerException.of(new GivenUpException(reason)));
  }

  private <T> CompletionStage<T> enqueue(Call<T> call) {
    boolean hasTurn = call.turn.equals(Turn.NONE) || turns.add(call.turn.instance(), call);
    // The turn passes on before the caller's callbacks run, because those may block.
    CompletableFuture<T> reply = new CompletableFuture<>();
    CompletionStage<T> result = call.result;
    result.handle((value, failure) -> {
      untrack(call);
      call.passTurnIfOver();
      return failure == null ? reply.complete(value) : reply.completeExceptionally(failure);
    });
    track(call);
    if (hasTurn) {
      call.begin(); // Otherwise the call before it does this, in passTurnIfOver().
    }
    return reply;
  }

  /** Calls the application on this thread. Each failure becomes a {@link HandlerException}. */
  public static <T> void callHere(
      Callable<? extends CompletionStage<? extends T>> handler, CompletableFuture<T> result) {
    try {
      requireNonNull(handler.call(), "the handler returned null in place of a stage")
          .handle((value, failure) ->
              failure == null
                  ? result.complete(value)
                  : result.completeExceptionally(HandlerException.of(failure)));
    } catch (Throwable thrown) {
      result.completeExceptionally(HandlerException.of(thrown));
    }
  }

  private synchronized void track(Call<?> call) {
    if (!call.result.isDone()) {
      inProgress.add(call);
    }
  }

  private synchronized void untrack(Call<?> call) {
    inProgress.remove(call);
  }

  /**
   * An action that gives up the calls which are in progress now or wait for their turn, unless they
   * have completed by then.
   */
  public synchronized Runnable interruption(String reason) {
    List<Call<?>> calls = new ArrayList<>(inProgress);
    Collections.reverse(calls); // Otherwise a waiting call would begin just before its interrupt.
    return () -> calls.forEach(call -> call.giveUp(reason));
  }

  private final class Call<T> {
    final Turn turn;
    final boolean isRead;
    final CompletableFuture<T> result = new CompletableFuture<>();
    final FutureTask<Boolean> task;
    volatile boolean occupiesThread; // Unlike isInMethod, this includes the result's callbacks.

    /** Set before the result is checked, so either giveUp sees it, or the method never runs. */
    private volatile boolean isInMethod;

    Call(Turn turn, boolean isRead, Callable<? extends CompletionStage<? extends T>> handler) {
      this.turn = turn;
      this.isRead = isRead;
      this.task = new FutureTask<>(() -> occupyThread(handler), /* result= */ true);
    }

    /** The wait for the turn does not count towards the timeout. */
    void begin() {
      if (isRead) {
        limit(
            timeout.filter(time -> time.compareTo(MIN_READ_TIMEOUT) > 0).orElse(MIN_READ_TIMEOUT),
            "the handler has not read its offset within");
      } else {
        timeout.ifPresent(
            time -> limit(time, "the handler has not completed within its handlerTimeout of"));
      }
      executor.execute(task);
    }

    private void limit(Duration time, String prefix) {
      clocks.onTimeout(result, time, () -> giveUp("%s %s ms".formatted(prefix, time.toMillis())));
    }

    private void occupyThread(Callable<? extends CompletionStage<? extends T>> handler) {
      occupiesThread = true;
      RESULT_OF_RUNNING_CALL.set(result);
      try {
        callHere(() -> runMethod(handler), result);
      } finally {
        RESULT_OF_RUNNING_CALL.remove();
        occupiesThread = false;
      }
    }

    private CompletionStage<? extends T> runMethod(
        Callable<? extends CompletionStage<? extends T>> handler) throws Exception {
      isInMethod = true;
      try {
        return result.isDone() ? result : handler.call(); // It may be given up already.
      } finally {
        isInMethod = false;
        passTurnIfOver();
      }
    }

    void passTurnIfOver() {
      boolean isOver = result.isDone() && !(isInMethod && turn.awaitsReturn());
      if (isOver && !turn.equals(Turn.NONE)) {
        turns.remove(turn.instance(), this).ifPresent(next -> next.begin());
      }
    }

    void giveUp(String reason) {
      if (result.completeExceptionally(HandlerException.of(new GivenUpException(reason)))) {
        task.cancel(true);
        withLostThread.add(this); // until submit() finds that its thread has returned
      }
    }
  }
}

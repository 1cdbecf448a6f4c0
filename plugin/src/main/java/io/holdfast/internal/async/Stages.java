// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Helpers for asynchronous code. */
public final class Stages {
  /** Enough to hide the latency of requests, and too few to crowd the callers' requests out. */
  private static final int BACKGROUND_CHAINS = 16;

  private Stages() {}

  /** The failure of a stage, without the wrapper that dependent stages add. */
  public static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  /** Completes a future with the value, or with the {@linkplain #unwrap unwrapped} failure. */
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

  /** The stage's result, but its failure is {@linkplain #unwrap unwrapped} and then translated. */
  public static <T> CompletableFuture<T> translated(
      CompletionStage<T> stage, UnaryOperator<Throwable> translation) {
    CompletableFuture<T> result = new ReplyFuture<>();
    stage.whenComplete((value, failure) ->
        complete(result, value, failure == null ? null : translation.apply(unwrap(failure))));
    return result;
  }

  /**
   * Like {@link #limited}, but {@code late} replaces the timeout's exception. That exception is
   * recognized by its missing message, so the future must not have a timeout of its own.
   */
  public static <T> CompletableFuture<T> within(
      Duration limit, CompletableFuture<T> future, UnaryOperator<Throwable> late) {
    return translated(
        limited(limit, future, SharedThreads.workers()),
        e -> e instanceof TimeoutException && e.getMessage() == null ? late.apply(e) : e);
  }

  /** Fails the future with a {@link TimeoutException}, on the executor, if it is late. */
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
      var _ = future.handle((value, failure) -> timer.cancel(false));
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

  /** Completes when all stages have ended, and fails if one of them has failed. */
  public static CompletableFuture<Void> all(Collection<? extends CompletionStage<?>> stages) {
    return all(stages, stage -> stage);
  }

  /** Begins a step for each item at once, and waits for {@linkplain #all(Collection) all}. */
  public static <T> CompletableFuture<Void> all(
      Collection<T> items, Function<T, CompletionStage<?>> step) {
    return CompletableFuture.allOf(
        items.stream()
            .map(item -> step.apply(item).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Begins a step for each item at once. The results are in the order of the items. */
  public static <T, R> CompletionStage<List<R>> results(
      Collection<T> items, Function<T, CompletionStage<R>> step) {
    List<CompletableFuture<R>> begun =
        items.stream().map(item -> step.apply(item).toCompletableFuture()).toList();
    return all(begun).thenApply(done -> begun.stream().map(CompletableFuture::join).toList());
  }

  /** The same for the numbers from 0 to below a count. */
  public static <R> CompletionStage<List<R>> results(
      int count, Function<Integer, CompletionStage<R>> step) {
    return results(IntStream.range(0, count).boxed().toList(), step);
  }

  /** The same in a new map, with the items as its keys. */
  public static <T, R> CompletionStage<Map<T, R>> resultsByItem(
      Collection<T> items, Function<T, CompletionStage<R>> step) {
    return results(items, item -> step.apply(item).thenApply(result -> Map.entry(item, result)))
        .thenApply(entries -> {
          Map<T, R> byItem = new LinkedHashMap<>();
          entries.forEach(entry -> byItem.put(entry.getKey(), entry.getValue()));
          return byItem;
        });
  }

  /** Runs a step for one item after the other, until one fails. */
  public static <T> CompletionStage<Void> oneByOne(
      Collection<T> items, Function<T, CompletionStage<?>> step) {
    return atATime(1, items, step);
  }

  /** Deals the items out to some chains that run side by side. A failed step ends its chain. */
  public static <T> CompletionStage<Void> atATime(
      int chains, Collection<T> items, Function<T, CompletionStage<?>> step) {
    Queue<CompletionStage<?>> lastSteps = new ArrayDeque<>(); // One for each chain, used in turn.
    for (T item : items) {
      CompletionStage<?> previous =
          lastSteps.size() < chains ? CompletableFuture.completedFuture(null) : lastSteps.remove();
      lastSteps.add(previous.thenCompose(done -> step.apply(item)));
    }
    return all(lastSteps);
  }

  /** Runs a step for every item, a few at a time. Ends with the last failure, if there was one. */
  public static <T> CompletionStage<Void> tryEach(
      Collection<T> items, Function<T, CompletionStage<?>> step) {
    AtomicReference<CompletionStage<Void>> outcome =
        new AtomicReference<>(CompletableFuture.completedFuture(null));
    Function<T, CompletionStage<?>> stepThatNeverFails =
        item ->
            CompletableFuture.completedFuture(item) // Turns a thrown exception into a failure.
                .thenCompose(step::apply)
                .exceptionally(failure -> {
                  outcome.set(CompletableFuture.failedFuture(failure));
                  return null;
                });
    return atATime(BACKGROUND_CHAINS, items, stepThatNeverFails).thenCompose(done -> outcome.get());
  }

  /** The result of a call on an executor. Also fails if the executor has ended. */
  public static <T> CompletableFuture<T> call(Executor executor, Callable<T> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable task =
        () -> {
          try {
            result.complete(call.call());
          } catch (Throwable e) { // the caller gets it
            result.completeExceptionally(e);
          }
        };
    try {
      executor.execute(task);
    } catch (RejectedExecutionException ended) {
      result.completeExceptionally(ended);
    }
    return result;
  }
}

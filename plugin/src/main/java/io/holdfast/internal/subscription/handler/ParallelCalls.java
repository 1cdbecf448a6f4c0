// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedEventHandler;
import io.holdfast.internal.async.Stages;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/** Implements {@code FeedBatchHandler.parallel}: streams run at the same time, each in order. */
public final class ParallelCalls {
  private ParallelCalls() {}

  /** Completes when no call is in progress any more, also after a failure. */
  public static CompletionStage<?> run(List<FeedEvent> events, FeedEventHandler handler) {
    Map<String, CompletableFuture<Object>> lastCalls = new HashMap<>();
    // A call may block, so it must not run on the unknown thread that completes the earlier one.
    Executor threads = oneAtATime(HandlerCalls.threads());
    for (FeedEvent event : events) {
      Callable<CompletionStage<?>> call = () -> handler.handle(event);
      lastCalls.compute(
          event.event().streamId(),
          (stream, earlier) ->
              earlier == null
                  ? callHere(call)
                  : earlier.thenComposeAsync(
                      done -> callHere(call), earlier.isDone() ? Runnable::run : threads));
    }
    return Stages.all(lastCalls.values());
  }

  /** Keeps a large batch from starting a thread for each stream. */
  private static Executor oneAtATime(Executor threads) {
    AtomicReference<CompletionStage<Void>> last = new AtomicReference<>(completedFuture(null));
    return task -> {
      CompletableFuture<Void> done = new CompletableFuture<>();
      requireNonNull(last.getAndSet(done))
          .thenRunAsync(task, threads)
          .handle((ran, failure) -> done.complete(null));
    };
  }

  private static CompletableFuture<Object> callHere(Callable<CompletionStage<?>> handler) {
    CompletableFuture<Object> result = new CompletableFuture<>();
    HandlerCalls.callHere(handler, result);
    return result;
  }
}

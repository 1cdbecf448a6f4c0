// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import io.holdfast.eventstore.subscription.FeedEventHandler;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Stages;
import io.holdfast.internal.subscription.handler.HandlerCalls.Turn;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Calls the application's handler, after the earlier calls of the instance that a {@link Turn}
 * names. Thread-safe. The static {@link #inParallel} adapts a handler of single events to batches.
 *
 * @param maxEvents the most stored events of a batch; {@link #ONE_BY_ONE} if the handler gets one
 *     event at a time. Each part of a split event then has a call of its own
 * @param handler handles events without their offset
 * @param transactional the same handler, if it stores the offset
 * @param payloadType the handler gets no events of other known types
 */
public record EventHandling(
    int maxEvents,
    FeedBatchHandler handler,
    Optional<TransactionalFeedHandler> transactional,
    FailurePolicy policy,
    HandlerCalls calls,
    Class<?> payloadType,
    Optional<ErasureHandling> erasures) {
  public static final int ONE_BY_ONE = 0;

  private EventHandling(
      int maxEvents, FeedBatchHandler handler, Optional<TransactionalFeedHandler> transactional) {
    this(
        maxEvents,
        handler,
        transactional,
        FailurePolicy.parkEvent(),
        new HandlerCalls(Runnable::run, Clocks.system(), Optional.empty()),
        transactional.orElse(null) instanceof LedgerStore ledger
            ? ledger.payloadType()
            : Object.class,
        Optional.empty());
  }

  /** Replaces the defaults, which park failed events and call on the caller's thread. */
  public EventHandling with(FailurePolicy onFailure, HandlerCalls newCalls) {
    return new EventHandling(
        maxEvents, handler, transactional, onFailure, newCalls, payloadType, erasures);
  }

  /** The same handler for the events of typed streams. */
  public EventHandling of(Class<?> payloads) {
    return new EventHandling(maxEvents, handler, transactional, policy, calls, payloads, erasures);
  }

  public EventHandling withErasures(Optional<ErasureHandling> given) {
    return new EventHandling(maxEvents, handler, transactional, policy, calls, payloadType, given);
  }

  public static EventHandling oneByOne(FeedEventHandler handler) {
    return new EventHandling(ONE_BY_ONE, events -> handler.handle(events.get(0)), Optional.empty());
  }

  public static EventHandling inBatches(int maxEvents, FeedBatchHandler handler) {
    return new EventHandling(maxEvents, handler, Optional.empty());
  }

  public static EventHandling inTransactions(int maxEvents, TransactionalFeedHandler handler) {
    return new EventHandling(
        maxEvents,
        events -> handler.handle(new FeedBatch(events, Optional.empty())),
        Optional.of(handler));
  }

  /** Passes events to the handler, without an offset. If there are none, it is not called. */
  public CompletionStage<?> handle(Turn turn, List<FeedEvent> events) {
    return handle(turn, events, handler);
  }

  /** Calls {@code target}, which wraps the handler, in its place. */
  public CompletionStage<?> handle(Turn turn, List<FeedEvent> events, FeedBatchHandler target) {
    boolean isOneCall = maxEvents == ONE_BY_ONE ? events.size() == 1 : !events.isEmpty();
    return isOneCall
        ? handleTogether(turn, events, target)
        : Stages.oneByOne(events, event -> handleTogether(turn, List.of(event), target));
  }

  /** A failure quotes no payload of a subject. */
  private CompletionStage<?> handleTogether(
      Turn turn, List<FeedEvent> events, FeedBatchHandler target) {
    return Stages.translated(
        calls.<Object>call(turn, () -> target.handle(events)),
        failure -> HandlerException.at(events, failure));
  }

  /** Runs the callback for an erasure. A failure drops messages that may quote personal data. */
  public CompletionStage<Object> erase(Turn turn, String subject, Optional<OffsetChange> offset) {
    return Stages.translated(
        calls.<Object>call(turn, () -> erasures.orElseThrow().callback().onErased(subject, offset)),
        HandlerException::withheld);
  }

  /** With a callback for erasures: fails if the event was read in clear, but is erased by now. */
  public CompletionStage<Void> requireUnerased(List<FeedEvent> parts) {
    return erasures.map(given -> given.requireUnerased(parts)).orElse(completedFuture(null));
  }

  /**
   * Implements {@link FeedBatchHandler#parallel}: streams run at the same time, each in order.
   * Completes when no call is in progress any more, also after a failure.
   */
  public static CompletionStage<?> inParallel(List<FeedEvent> events, FeedEventHandler handler) {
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import io.holdfast.eventstore.subscription.FeedEventHandler;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.handler.HandlerCalls.Turn;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Calls the application's handler, after the earlier calls of the instance that a {@link Turn}
 * names. Thread-safe.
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
}

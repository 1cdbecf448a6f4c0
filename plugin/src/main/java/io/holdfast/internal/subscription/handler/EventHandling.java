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
 * A subscription's handler, together with the options for calling it. The three kinds of handlers,
 * for single events, for batches and for transactions, are all adapted to a {@link
 * FeedBatchHandler} here. Each call takes a {@link Turn}, which orders it after the earlier calls
 * of the same instance. Thread-safe.
 *
 * @param maxEvents the most stored events of a batch; {@link #ONE_BY_ONE} if the handler gets one
 *     event at a time. If an upcaster splits an event, each part then has a call of its own
 * @param handler handles events, without storing their offset
 * @param transactional the same handler, if it stores the offset in its own transactions
 * @param policy what to do with an event that keeps failing
 * @param calls runs the calls, and times them out
 * @param payloadType the class of the payloads that the handler takes; it gets no events of other
 *     known types. The default is {@code Object}, but a {@link LedgerStore}, the transactional
 *     handler of a read model in SQL, names its own class
 * @param erasures the callback for erased personal data, if the application has set one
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

  /** Makes one call. Its failure is cleaned of messages that may quote an encrypted payload. */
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

  /**
   * If erasures are followed, fails if the event was decrypted but its subject is erased by now.
   */
  public CompletionStage<Void> requireUnerased(List<FeedEvent> parts) {
    return erasures.map(given -> given.requireUnerased(parts)).orElse(completedFuture(null));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.internal.subscription.handler.ParallelCalls;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Handles the events of a durable subscription in batches. Events may be delivered more than once,
 * as with {@link FeedEventHandler}, so the handler must be idempotent.
 */
@FunctionalInterface
public interface FeedBatchHandler {
  /**
   * Handles the events that have arrived, at least one. This method runs on its own thread, and may
   * block. An instance calls it for the next events only after the stage has completed. Different
   * instances on a node call it at the same time.
   *
   * @param events in feed order, so that those of each stream are in version order
   * @return completes with any value when all events are handled. If it fails, the events are
   *     passed to this method again, each in a batch of its own, so that only those that fail
   *     repeatedly are parked. A stage that never completes blocks its instance until a {@linkplain
   *     DurableSubscriptionBuilder#handlerTimeout timeout} or an {@linkplain
   *     DurableSubscription#interrupt interrupt}
   * @throws Exception has the same effect as a failed stage
   */
  CompletionStage<?> handle(List<FeedEvent> events) throws Exception;

  /**
   * Passes the events of a batch to another handler, one by one. Events of different streams are
   * handled at the same time, and those of each stream one after the other, in version order. The
   * next batch comes when all events of this one are handled.
   *
   * @param handler is called by several threads at the same time. If it fails on an event, it is
   *     not called for the later events of that stream, and all events of the batch are
   *     redelivered, one after the other
   */
  static FeedBatchHandler parallel(FeedEventHandler handler) {
    requireNonNull(handler, "handler");
    return events -> ParallelCalls.run(events, handler);
  }
}

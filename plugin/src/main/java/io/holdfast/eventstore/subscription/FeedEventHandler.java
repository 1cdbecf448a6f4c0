// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

import io.holdfast.eventstore.FeedEvent;
import java.util.concurrent.CompletionStage;

/**
 * Handles the events of a durable subscription. An event may be delivered more than once: after a
 * crash, when an instance moves to another node, and when a stream has moved. The handler must
 * therefore be idempotent. Recognize an event by its stream and id, or by its stream, version and
 * part. An id alone is unique only within its stream.
 */
@FunctionalInterface
public interface FeedEventHandler {
  /**
   * Handles one event. This method runs on its own thread, and may block. An instance calls it for
   * the next event only after the stage has completed, unless the handler is {@linkplain
   * FeedBatchHandler#parallel parallel}. Different instances on a node call it at the same time.
   *
   * @return completes with any value when the event is handled; fails if the event should be
   *     retried, or with a {@link ParkEventException} if it should be parked immediately. A stage
   *     that never completes blocks its instance until a {@linkplain
   *     DurableSubscriptionBuilder#handlerTimeout timeout} or an {@linkplain
   *     DurableSubscription#interrupt interrupt}
   * @throws Exception has the same effect as a failed stage
   */
  CompletionStage<?> handle(FeedEvent event) throws Exception;
}

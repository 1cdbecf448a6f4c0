// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The handler of a process manager. Its subscription refuses a reset that might skip events, unless
 * it is forced.
 *
 * @param positions decides where the instances resume after a reset
 * @param deferred the events for which {@code awaitHandled} waits although the handler has returned
 */
public record ManagerHandler(
    FeedBatchHandler events, PositionLog positions, DeferredEvents deferred)
    implements FeedBatchHandler {
  @Override
  public CompletionStage<?> handle(List<FeedEvent> batch) throws Exception {
    return events.handle(batch);
  }
}

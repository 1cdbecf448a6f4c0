// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A handler of one of Holdfast's modules that needs a callback for erasures. It leaves the
 * application's own callback in place.
 */
public record ErasingHandler(FeedBatchHandler events, BlockingCallback callback)
    implements FeedBatchHandler {
  /** Has the guarantees of the application's callback. */
  public interface BlockingCallback {
    void onErased(String subject) throws Exception;
  }

  @Override
  public CompletionStage<?> handle(List<FeedEvent> batch) throws Exception {
    return events.handle(batch);
  }

  /** The handler's callback, if it has one, followed by the application's. */
  public static Optional<ErasureHandling.Callback> callbacks(
      FeedBatchHandler handler, Optional<ErasureHandling.Callback> given) {
    if (!(handler instanceof ErasingHandler erasing)) {
      return given;
    }
    return Optional.of((subject, offset) -> {
      erasing.callback.onErased(subject);
      return given.isPresent() ? given.get().onErased(subject, offset) : completedFuture(subject);
    });
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** An application's handler, whose replays of parked events always commit an offset. */
record WithOffsetsInReplays(TransactionalFeedHandler handler) implements TransactionalFeedHandler {
  @Override
  public CompletionStage<Optional<String>> offset(int instance) throws Exception {
    return handler.offset(instance);
  }

  @Override
  public CompletionStage<?> handle(FeedBatch batch) throws Exception {
    return handler.handle(batch);
  }

  @Override
  public boolean allowsRescaling() {
    return handler.allowsRescaling();
  }

  @Override
  public boolean allowsOverlappingCalls() {
    return handler.allowsOverlappingCalls();
  }

  @Override
  public boolean allowsOffsetsInReplays() {
    return true;
  }
}

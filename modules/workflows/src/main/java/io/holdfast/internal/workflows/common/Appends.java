// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.common;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Appends that may take several batches. */
public final class Appends {
  private static final int MAX_BATCH = 500;

  private Appends() {}

  /**
   * The limits of a batch depend on settings, so one that is rejected goes in two halves.
   *
   * @param stored runs after each batch
   */
  public static CompletionStage<Void> inBatches(
      EventStore store, String id, List<NewEvent<?>> events, Runnable stored) {
    if (events.isEmpty()) {
      return completedFuture(null);
    } else if (events.size() > MAX_BATCH) {
      return inHalves(store, id, events, stored);
    }
    return store
        .appendBatch(AppendBatchInput.of(id, events))
        .thenRun(stored)
        .exceptionallyCompose(failure ->
            StageFailures.unwrap(failure) instanceof RejectedException && events.size() > 1
                ? inHalves(store, id, events, stored)
                : failedFuture(failure));
  }

  private static CompletionStage<Void> inHalves(
      EventStore store, String id, List<NewEvent<?>> events, Runnable stored) {
    int half = events.size() / 2;
    return inBatches(store, id, events.subList(0, half), stored)
        .thenCompose(done -> inBatches(store, id, events.subList(half, events.size()), stored));
  }
}

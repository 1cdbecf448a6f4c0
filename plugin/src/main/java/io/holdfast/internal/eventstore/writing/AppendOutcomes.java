// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.writing;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.internal.async.Stages;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Converts between the result types of an append: {@link AppendOutcome} for one stream, {@link
 * AppendAllOutcome} for several, and plain results with exceptions. Wrappers of the store intercept
 * all appends in {@link ForwardingEventStore#onAppend}, which uses only {@code AppendAllOutcome},
 * so the other forms are converted to it and back.
 */
public final class AppendOutcomes {
  private AppendOutcomes() {}

  public static CompletionStage<AppendAllOutcome> outcomeOf(
      AppendToStreams input, ForwardingEventStore.Append append) {
    return Stages.unwrapped(
        CompletableFuture.completedFuture(input)
            .thenCompose(append::send)
            .exceptionallyCompose(AppendOutcomes::refused));
  }

  private static CompletionStage<AppendAllOutcome> refused(Throwable failure) {
    return Stages.unwrap(failure) instanceof EventStoreException refusal
        ? CompletableFuture.completedFuture(failed(refusal))
        : CompletableFuture.failedFuture(failure);
  }

  public static AppendAllOutcome failed(EventStoreException failure) {
    return SeveralAppends.refused(List.of((AppendOutcome.Failed) AppendOutcome.of(failure)));
  }

  public static AppendAllOutcome stored(Map<String, AppendBatchResult> results) {
    Map<String, AppendOutcome.Stored> streams = new LinkedHashMap<>();
    results.forEach((id, one) ->
        streams.put(id, new AppendOutcome.Appended(one.events(), one.currentVersion())));
    return new AppendAllOutcome.Stored(streams);
  }

  /**
   * The results by stream id. If nothing was stored, the stage fails with the outcome's exception.
   */
  public static CompletionStage<Map<String, AppendBatchResult>> results(
      CompletionStage<AppendAllOutcome> outcome) {
    return Stages.unwrapped(
        outcome.thenApply(done -> {
          Map<String, AppendBatchResult> results = new LinkedHashMap<>();
          done.orThrow()
              .streams()
              .forEach((id, one) ->
                  results.put(id, new AppendBatchResult(one.events(), one.currentVersion())));
          return results;
        }));
  }

  public static AppendOutcome ofOnlyStream(AppendAllOutcome outcome) {
    return outcome instanceof AppendAllOutcome.Failed refused
        ? AppendOutcome.of(refused.exception())
        : outcome.orThrow().streams().values().iterator().next();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.internal.Stages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Outcomes in the one form that {@link ForwardingEventStore#onAppend} has for all appends. */
@SuppressWarnings("deprecation") // Creates the outcomes, whose failed cases are all Refused.
public final class AppendOutcomes {
  private AppendOutcomes() {}

  /** Calls the wrapper. On both of its sides, refusals are values, and nothing is thrown. */
  public static CompletionStage<AppendAllOutcome> around(
      ForwardingEventStore wrapper, AppendToStreams input, ForwardingEventStore.Append next) {
    return outcomeOf(input, given -> wrapper.onAppend(given, changed -> outcomeOf(changed, next)));
  }

  private static CompletionStage<AppendAllOutcome> outcomeOf(
      AppendToStreams input, ForwardingEventStore.Append append) {
    return Stages.unwrapped(
        CompletableFuture.completedFuture(input)
            .thenCompose(append::send)
            .exceptionallyCompose(AppendOutcomes::refused));
  }

  private static CompletionStage<AppendAllOutcome> refused(Throwable failure) {
    return Stages.unwrap(failure) instanceof EventStoreException refusal
        ? CompletableFuture.completedFuture(
            SeveralAppends.refused(List.of((AppendOutcome.Refused) AppendOutcome.of(refusal))))
        : CompletableFuture.failedFuture(failure);
  }

  public static AppendOutcome ofOnlyStream(AppendAllOutcome outcome) {
    return outcome instanceof AppendAllOutcome.Refused refused
        ? AppendOutcome.of(refused.exception())
        : outcome.orThrow().streams().values().iterator().next();
  }
}

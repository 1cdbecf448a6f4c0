// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.wrappers.SentAppends;
import io.holdfast.internal.eventstore.writing.AppendOutcomes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Leads each form of append through {@link ForwardingEventStore#onAppend}. The delegate gets the
 * form that the caller has used, because it may be a mock, or a proxy with advice for that form.
 */
record ForwardedAppends(ForwardingEventStore wrapper) {
  <T> CompletionStage<AppendResult<T>> append(AppendEventInput<T> input) {
    return Stages.unwrapped(
        toOneStream(
                batchOf(input),
                batch -> batch.events().size() == 1 ? sendEvent(eventOf(batch)) : sendBatch(batch))
            .thenApply(AppendOutcome::orThrow)
            .thenApply(stored ->
                new AppendResult<>(
                    stored.events().get(0).withPayload(input.event().payload()),
                    stored.currentVersion())));
  }

  CompletionStage<AppendBatchResult> appendBatch(AppendBatchInput input) {
    return Stages.unwrapped(
        toOneStream(input, this::sendBatch).thenApply(done -> resultOf(done.orThrow())));
  }

  CompletionStage<AppendOutcome> tryAppend(AppendEventInput<?> input) {
    EventStore store = wrapper.delegate();
    return toOneStream(
        batchOf(input),
        batch ->
            batch.events().size() == 1 ? store.tryAppend(eventOf(batch)) : store.tryAppend(batch));
  }

  CompletionStage<AppendOutcome> tryAppend(AppendBatchInput input) {
    return toOneStream(input, wrapper.delegate()::tryAppend);
  }

  CompletionStage<Map<String, AppendBatchResult>> appendAll(AppendToStreams input) {
    return AppendOutcomes.results(around(input, this::sendAll));
  }

  CompletionStage<AppendAllOutcome> tryAppendAll(AppendToStreams input) {
    return around(input, wrapper.delegate()::tryAppendAll);
  }

  private <T> CompletionStage<AppendOutcome> sendEvent(AppendEventInput<T> event) {
    return wrapper
        .delegate()
        .append(event)
        .thenApply(
            result -> new AppendOutcome.Appended(List.of(result.event()), result.currentVersion()));
  }

  private CompletionStage<AppendOutcome> sendBatch(AppendBatchInput batch) {
    return wrapper.delegate().appendBatch(batch).thenApply(ForwardedAppends::outcomeOf);
  }

  private CompletionStage<AppendAllOutcome> sendAll(AppendToStreams input) {
    return wrapper.delegate().appendAll(input).thenApply(AppendOutcomes::stored);
  }

  private CompletionStage<AppendOutcome> toOneStream(
      AppendBatchInput input, Function<AppendBatchInput, CompletionStage<AppendOutcome>> send) {
    ForwardingEventStore.Append next =
        changed -> {
          if (changed.batches().size() != 1 || !changed.checks().isEmpty()) {
            throw new IllegalArgumentException(
                "onAppend has made %s batches and %s checks of an append to stream '%s'; pass on one batch and no checks"
                    .formatted(
                        changed.batches().size(), changed.checks().size(), input.streamId()));
          }
          AppendBatchInput batch = changed.batches().get(0);
          return send.apply(batch)
              .thenApply(
                  done -> new AppendAllOutcome.Stored(Map.of(batch.streamId(), done.orThrow())));
        };
    return Stages.unwrapped(
        around(AppendToStreams.of(input), next).thenApply(AppendOutcomes::ofOnlyStream));
  }

  private CompletionStage<AppendAllOutcome> around(
      AppendToStreams input, ForwardingEventStore.Append next) {
    return SentAppends.around(wrapper, next).send(input);
  }

  private static AppendBatchInput batchOf(AppendEventInput<?> input) {
    return new AppendBatchInput(input.streamId(), List.of(input.event()), input.expectedVersion());
  }

  private static AppendEventInput<?> eventOf(AppendBatchInput batch) {
    return new AppendEventInput<>(batch.streamId(), batch.events().get(0), batch.expectedVersion());
  }

  private static AppendBatchResult resultOf(AppendOutcome.Stored stored) {
    return new AppendBatchResult(stored.events(), stored.currentVersion());
  }

  private static AppendOutcome.Stored outcomeOf(AppendBatchResult result) {
    return new AppendOutcome.Appended(result.events(), result.currentVersion());
  }
}

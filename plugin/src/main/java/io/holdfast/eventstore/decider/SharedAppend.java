// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.internal.Stages;
import io.holdfast.internal.eventstore.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Sends the events of several commands as one batch. Each command passes its own wrappers, below
 * which its events are only collected. If a wrapper refuses or delays a command, or changes its
 * stream, condition or number of events, nothing is sent. The append then counts as rejected, so
 * the {@link Group} is halved until that command is alone.
 */
final class SharedAppend {
  private final String streamId;
  private final ExpectedVersion expected;
  private final List<NewEvent<?>> events = new ArrayList<>();
  private final List<CompletionStage<?>> parts = new ArrayList<>();
  private final CompletableFuture<AppendBatchResult> whole = new CompletableFuture<>();

  SharedAppend(String streamId, ExpectedVersion expected) {
    this.streamId = streamId;
    this.expected = expected;
  }

  /** Adds a command's events. If its wrappers end with a failure, {@code failed} gets it. */
  void add(StoreView view, List<NewEvent<?>> own, Consumer<Throwable> failed) {
    if (whole.isDone()) {
      return;
    }
    int from = events.size();
    CompletableFuture<AppendToStreams> passed = new CompletableFuture<>();
    CompletionStage<AppendAllOutcome> outcome =
        view.intercept(
            new AppendBatchInput(streamId, own, expected),
            input -> {
              passed.complete(input);
              return whole.thenApply(stored -> outcomeOf(shareOf(stored, from, own.size())));
            });
    AppendToStreams input = passed.getNow(AppendToStreams.of());
    if (!fits(input, own.size())) {
      whole.completeExceptionally(
          new RejectedException(
              streamId,
              "a wrapper has kept a command out of a shared append to stream '%s'; the commands are tried again"
                  .formatted(streamId)));
      return;
    }
    events.addAll(input.batches().get(0).events());
    parts.add(
        outcome
            .thenAccept(AppendAllOutcome::orThrow)
            .exceptionally(
                failure -> {
                  failed.accept(Stages.unwrap(failure));
                  return null;
                }));
  }

  private boolean fits(AppendToStreams input, int count) {
    if (input.batches().size() != 1 || !input.checks().isEmpty()) {
      return false;
    }
    AppendBatchInput batch = input.batches().get(0);
    return batch.streamId().equals(streamId)
        && batch.expectedVersion().equals(expected)
        && batch.events().size() == count;
  }

  /** Completes when the wrappers of all commands have seen the outcome. */
  CompletionStage<AppendBatchResult> send(EventStore sender) {
    if (!whole.isDone()) {
      var unused =
          CompletableFuture.completedFuture(new AppendBatchInput(streamId, events, expected))
              .thenCompose(sender::appendBatch)
              .whenComplete((stored, failure) -> Stages.complete(whole, stored, failure));
    }
    return Stages.all(parts).thenCompose(seen -> whole);
  }

  private AppendAllOutcome outcomeOf(AppendBatchResult share) {
    return new AppendAllOutcome.Stored(
        Map.of(streamId, new AppendOutcome.Appended(share.events(), share.currentVersion())));
  }

  static AppendBatchResult shareOf(AppendBatchResult whole, int from, int events) {
    long versionAfter = whole.currentVersion() - (whole.events().size() - from - events);
    return new AppendBatchResult(whole.events().subList(from, from + events), versionAfter);
  }
}

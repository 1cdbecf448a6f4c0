// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.StoreView;
import io.holdfast.internal.eventstore.wrappers.SentAppends;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Sends the events of several commands as one append, with one batch for each stream. Each command
 * passes its own wrappers, below which its events are only collected. If a wrapper refuses or
 * delays a command, or changes its streams, conditions or numbers of events, nothing is sent. The
 * append then counts as rejected, so the {@link Group} is halved until that command is alone.
 */
final class SharedAppend {
  private record Batch(ExpectedVersion expected, List<NewEvent<?>> events) {}

  /** The place of a command's events in the batch of a stream. */
  private record Share(String streamId, int from, int events) {}

  private final Map<String, Batch> batches = new LinkedHashMap<>();
  private final List<CompletionStage<?>> parts = new ArrayList<>();
  private final CompletableFuture<Map<String, AppendBatchResult>> whole = new CompletableFuture<>();

  /** Adds a command's events. If its wrappers end with a failure, {@code failed} gets it. */
  void add(StoreView view, List<AppendBatchInput> own, Consumer<Throwable> failed) {
    if (whole.isDone()) {
      return;
    }
    List<Share> shares =
        own.stream()
            .map(one -> new Share(one.streamId(), collectedFor(one).size(), one.events().size()))
            .toList();
    CompletableFuture<AppendToStreams> passed = new CompletableFuture<>();
    ForwardingEventStore.Append chain =
        input -> {
          if (!passed.complete(input)) {
            throw new IllegalStateException(
                "a wrapper has called next.send twice for a command to stream '%s'; call it once, and make other appends through delegate()"
                    .formatted(own.get(0).streamId()));
          }
          return whole.thenApply(stored -> outcomeOf(stored, shares));
        };
    for (ForwardingEventStore wrapper : view.wrappers()) {
      chain = SentAppends.around(wrapper, chain);
    }
    CompletionStage<AppendAllOutcome> outcome = chain.send(new AppendToStreams(own, Map.of()));
    AppendToStreams input = passed.getNow(AppendToStreams.of());
    if (!fits(input, own)) {
      String streamId = own.get(0).streamId();
      whole.completeExceptionally(
          new RejectedException(
              streamId,
              "a wrapper has kept a command out of a shared append to stream '%s'; the commands are tried again"
                  .formatted(streamId)));
      return;
    }
    input.batches().forEach(batch -> collectedFor(batch).addAll(batch.events()));
    parts.add(
        outcome
            .thenAccept(AppendAllOutcome::orThrow)
            .exceptionally(failure -> {
              failed.accept(Stages.unwrap(failure));
              return null;
            }));
  }

  private List<NewEvent<?>> collectedFor(AppendBatchInput batch) {
    return batches
        .computeIfAbsent(
            batch.streamId(), first -> new Batch(batch.expectedVersion(), new ArrayList<>()))
        .events();
  }

  private static boolean fits(AppendToStreams passed, List<AppendBatchInput> own) {
    return passed.checks().isEmpty()
        && passed.batches().size() == own.size()
        && IntStream.range(0, own.size()).allMatch(i -> fits(passed.batches().get(i), own.get(i)));
  }

  private static boolean fits(AppendBatchInput passed, AppendBatchInput own) {
    return passed.streamId().equals(own.streamId())
        && passed.expectedVersion().equals(own.expectedVersion())
        && passed.events().size() == own.events().size();
  }

  /** Completes when the wrappers of all commands have seen the outcome. */
  CompletionStage<Map<String, AppendBatchResult>> send(EventStore sender) {
    if (!whole.isDone()) {
      List<AppendBatchInput> all = new ArrayList<>();
      batches.forEach(
          (id, batch) -> all.add(new AppendBatchInput(id, batch.events(), batch.expected())));
      var _ =
          append(sender, all)
              .whenComplete((stored, failure) -> Stages.complete(whole, stored, failure));
    }
    return Stages.all(parts).thenCompose(seen -> whole);
  }

  /** Makes a transaction only for several batches. If the store throws, the stage fails. */
  static CompletionStage<Map<String, AppendBatchResult>> append(
      EventStore sender, List<AppendBatchInput> batches) {
    AppendBatchInput first = batches.getFirst();
    return CompletableFuture.completedFuture(sender)
        .thenCompose(store ->
            batches.size() > 1
                ? store.appendAll(new AppendToStreams(batches, Map.of()))
                : store.appendBatch(first).thenApply(stored -> Map.of(first.streamId(), stored)));
  }

  private static AppendAllOutcome outcomeOf(
      Map<String, AppendBatchResult> stored, List<Share> shares) {
    Map<String, AppendOutcome.Stored> streams = new LinkedHashMap<>();
    for (Share share : shares) {
      if (share.events() > 0) {
        AppendBatchResult own =
            shareOf(requireNonNull(stored.get(share.streamId())), share.from(), share.events());
        streams.put(
            share.streamId(), new AppendOutcome.Appended(own.events(), own.currentVersion()));
      }
    }
    return new AppendAllOutcome.Stored(streams);
  }

  static AppendBatchResult shareOf(AppendBatchResult whole, int from, int events) {
    long versionAfter = whole.currentVersion() - (whole.events().size() - from - events);
    return new AppendBatchResult(whole.events().subList(from, from + events), versionAfter);
  }
}

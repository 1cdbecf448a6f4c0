// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.ConflictCause;
import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.eventstore.reading.StreamPages;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Reads the events that an earlier call with the same command id has stored in one stream, so that
 * a retry of {@link CommandService#handleOnce} gets the first call's result. Such events have a tag
 * with the id. The index {@link CommandIds} has only hashes, so it tells only where to read.
 */
record EarlierCalls(EventStore store, String streamId) {

  /** Completes the ids of a state that began with a snapshot, by reading the events before that. */
  CompletionStage<CommandIds> allIds(FoldedState<?> state, int window) {
    CommandIds known = state.commandIds();
    long oldestRemembered = state.version() - window;
    long from = Math.max(Math.max(1, state.firstVersion()), oldestRemembered);
    return known.from() <= from
        ? completedFuture(known)
        : fold(from, known.from() - 1, new CommandIds(from, List.of()), CommandIds::after)
            .thenApply(older -> older.followedBy(known));
  }

  /** The events with a command's tag. Reads from the first to the last version with its hash. */
  CompletionStage<List<StreamDomainEvent<?>>> find(CommandIds ids, String tag) {
    LongSummaryStatistics versions = ids.candidates(tag);
    if (versions.getCount() == 0) {
      return completedFuture(List.of());
    }
    return this.<List<StreamDomainEvent<?>>>fold(
        versions.getMin(),
        versions.getMax(),
        new ArrayList<>(),
        (found, page) -> {
          page.stream().filter(event -> event.tags().contains(tag)).forEach(found::add);
          return found;
        });
  }

  /**
   * The result for a retry: the events of its first call, without erased ones.
   *
   * @throws ConcurrencyException if a command to other streams has used the same id
   */
  static AppendBatchResult result(
      List<StreamDomainEvent<?>> events, String tag, Set<String> streamIds) {
    StreamDomainEvent<?> last = events.get(events.size() - 1);
    if (!CommandIds.hasStreams(last, tag, streamIds)) {
      throw new ConcurrencyException(
          last.streamId(),
          ExpectedVersion.any(),
          last.version(),
          "event %s has the tag '%s' of a command to other streams than %s; give each command its own id"
              .formatted(last.version(), tag, streamIds),
          ConflictCause.DUPLICATE_ID);
    }
    return new AppendBatchResult(
        events.stream().filter(event -> !(event.payload() instanceof ErasedPayload)).toList(),
        last.version());
  }

  private <T> CompletionStage<T> fold(
      long from, long to, T before, BiFunction<T, List<StreamDomainEvent<?>>, T> next) {
    ReadStreamOptions range =
        ReadStreamOptions.all().fromVersion(from).toVersion(to).limit(Folding.PAGE_EVENTS);
    return store
        .readStream(streamId, range, StreamPages.PAGE_BYTES)
        .thenCompose(page -> {
          T after = next.apply(before, page.events());
          return page.continueFrom().isPresent()
              ? fold(page.continueFrom().getAsLong(), to, after, next)
              : completedFuture(after);
        });
  }
}

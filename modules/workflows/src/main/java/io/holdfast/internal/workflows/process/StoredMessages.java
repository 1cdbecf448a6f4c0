// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.process;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.internal.workflows.common.Reads;
import io.holdfast.internal.workflows.progress.FormerMarks;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandAnswered;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Finds messages in the streams of processes. */
public record StoredMessages(TypedStreams<Object> streams) {
  private static final int MIN_PAGE = 50;

  /** The message whose envelope has a version; empty if that is deleted, or lost in a restore. */
  public CompletionStage<Optional<StoredMessage>> at(String processId, long version) {
    String id = streams.streamId(processId);
    return Reads.all(streams.store(), id, Reads.versions(version - 1, version))
        .thenApply(events -> {
          var parts = events.stream().filter(event -> event.version() < version).toList();
          return events.stream()
              .filter(event -> event.version() == version)
              .filter(event -> event.payload() instanceof ProcessDeadlineSet)
              .findFirst()
              .map(envelope -> new StoredMessage(processId, envelope, parts, 0));
        });
  }

  /** The messages that a process will still deliver, oldest first. */
  public CompletionStage<List<StoredMessage>> toCome(
      String processId, ProcessState<?> state, FormerMarks start) {
    List<String> ids =
        Stream.concat(state.commandIds().stream(), state.timedIds().stream())
            .filter(state::isToCome)
            .toList();
    return withIds(processId, ids)
        .thenCombine(
            start.marks(),
            (all, marks) ->
                all.stream().filter(it -> !marks.hasFiredUnseen(it.envelope())).toList());
  }

  /** The messages with some ids, oldest first. Reads back from the stream's end to the oldest. */
  public CompletionStage<List<StoredMessage>> withIds(String processId, Collection<String> ids) {
    if (ids.isEmpty()) {
      return completedFuture(List.of());
    }
    Search search = new Search(processId, ids);
    ReadStreamOptions backwards =
        ReadStreamOptions.all().reversed().limit(MIN_PAGE + 2 * ids.size());
    return Reads.pages(streams.store(), streams.streamId(processId), backwards, search::goesOn)
        .thenApply(done -> search.found.stream().map(it -> it.after(search.lastAnswer)).toList());
  }

  private static final class Search {
    final Deque<StoredMessage> found = new ArrayDeque<>();
    Optional<StreamDomainEvent<?>> lastAnswer = Optional.empty();
    private final String processId;
    private final Set<String> missing;
    private final Map<String, Long> failedAt = new HashMap<>();

    Search(String processId, Collection<String> ids) {
      this.processId = processId;
      this.missing = new HashSet<>(ids);
    }

    boolean goesOn(ReadStreamResult page) {
      page.events().forEach(this::add);
      return !missing.isEmpty() || page.continueFrom().orElse(0) >= oldestMessageVersion();
    }

    private long oldestMessageVersion() {
      return found.isEmpty() ? Long.MAX_VALUE : found.getFirst().envelope().version() - 1;
    }

    private void add(StreamDomainEvent<?> event) {
      Optional<String> id = StoredMessage.idIn(event.payload());
      if (StoredMessage.isMemoOfFailure(event)) {
        if (StoredMessage.isFailureInTurn(event)) {
          failedAt.put(id.orElseThrow(), event.version());
        }
      } else if (event.payload() instanceof ProcessCommandAnswered) {
        if (lastAnswer.isEmpty() && !event.payload().equals(ProcessState.END_WHEN_ANSWERED)) {
          lastAnswer = Optional.of(event);
        }
      } else if (event.version() == oldestMessageVersion()) {
        found.getFirst().parts().add(event);
      } else if (id.isPresent() && missing.remove(id.get())) {
        long failure = failedAt.getOrDefault(id.get(), 0L);
        found.addFirst(new StoredMessage(processId, event, new ArrayList<>(), failure));
      }
    }
  }
}

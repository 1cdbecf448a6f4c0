// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.Reads;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.internal.workflows.queue.WaitReasons;
import io.holdfast.internal.workflows.timers.Attempts;
import io.holdfast.internal.workflows.timers.Firings;
import io.holdfast.internal.workflows.timers.TimingWheel;
import io.holdfast.workflows.LateDeadline;
import io.holdfast.workflows.ProcessInfo;
import io.holdfast.workflows.WaitingEvent;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Answers questions about a manager from its streams, so that each node can. */
public record Inspection(String storedName, Engine engine, TimingWheel wheel) {
  public static final int MAX_PAGE = 1_000;

  private static final Comparator<LateDeadline> ORDER =
      Comparator.comparing(LateDeadline::due)
          .thenComparing(LateDeadline::processId)
          .thenComparingLong(LateDeadline::version);

  public CompletionStage<Optional<ProcessInfo>> process(String id) {
    return wheel
        .store()
        .getStreamInfo(engine.routing.processes().streamId(id))
        .thenCompose(stream ->
            stream.exists()
                ? engine.processes.load(id).thenCompose(state -> describe(id, stream, state))
                : completedFuture(Optional.empty()));
  }

  private CompletionStage<Optional<ProcessInfo>> describe(
      String id, StreamInfo stream, ProcessState<?> state) {
    return engine
        .processes
        .messages
        .toCome(id, state, engine.start)
        .thenApply(stored ->
            stored.stream()
                .filter(it -> !it.isGone() && !it.isWaitingInput())
                .map(StoredMessage::toMessage)
                .toList())
        .thenCombine(
            engine.refusals.of(id, stream),
            (messages, refusals) ->
                new ProcessInfo(
                    engine.processes.ownOf(state).orElse(null),
                    state.phase() == ProcessState.Phase.ENDED,
                    messages.stream().filter(message -> message.due().isEmpty()).toList(),
                    messages.stream()
                        .filter(message -> message.due().isPresent())
                        .sorted(Comparator.comparing(message -> message.due().orElseThrow()))
                        .toList(),
                    refusals))
        .thenApply(Optional::of);
  }

  public CompletionStage<List<WaitingEvent>> waitingEvents(String id) {
    Attempts attempts =
        new Attempts(storedName, wheel.store(), event -> Optional.of(event.payload()), id::equals);
    return engine
        .processes
        .load(id)
        .thenCompose(state ->
            state.hasWaitingInput()
                ? engine.processes.messages.toCome(id, state, engine.start)
                : completedFuture(List.of()))
        .thenCompose(open -> WaitReasons.of(open, attempts));
  }

  /** A slot keeps an entry for a while after it is done, so its process is asked about each. */
  public CompletionStage<List<LateDeadline>> late(Optional<LateDeadline> after, int limit) {
    return addLate(after, limit, new ArrayList<>());
  }

  private CompletionStage<List<LateDeadline>> addLate(
      Optional<LateDeadline> after, int limit, List<LateDeadline> page) {
    NavigableMap<LateDeadline, LateDeadline> found = new TreeMap<>(ORDER);
    Function<LateDeadline, CompletionStage<Boolean>> addIfOpen =
        late ->
            isOpen(late).thenApply(isOpen -> !isOpen || (page.add(late) && page.size() < limit));
    return Loop.each(wheel.streamIds(TimingWheel.NEAR), slot -> collect(slot, after, found))
        .thenCompose(all -> Loop.allPass(found.values(), addIfOpen))
        .thenCompose(hasRoom ->
            hasRoom && found.size() == MAX_PAGE
                ? addLate(Optional.of(found.lastKey()), limit, page)
                : completedFuture(List.copyOf(page)));
  }

  /** Keeps the first late entries, each with its latest attempt. */
  private CompletionStage<?> collect(
      String slot, Optional<LateDeadline> after, NavigableMap<LateDeadline, LateDeadline> found) {
    long overdueBefore = wheel.nowMillis() - Firings.OVERDUE_MILLIS;
    Predicate<ReadStreamResult> keep =
        page -> {
          for (StreamDomainEvent<?> event : page.events()) {
            DeadlineQueued entry = event.payloadAs(DeadlineQueued.class);
            Instant due = Instant.ofEpochMilli(entry.dueMillis());
            var late = new LateDeadline(entry.processId(), entry.version(), due, entry.failures());
            if ((entry.failures() > 0 || entry.dueMillis() < overdueBefore)
                && after.map(last -> ORDER.compare(last, late) < 0).orElse(true)) {
              found.merge(late, late, (a, b) -> a.failures() > b.failures() ? a : b);
            }
            if (found.size() > MAX_PAGE) {
              found.pollLastEntry();
            }
          }
          return true;
        };
    return Reads.pages(wheel.store(), slot, ReadStreamOptions.all(), keep);
  }

  /** If the process cannot be read, that is why its deadline fails. */
  private CompletionStage<Boolean> isOpen(LateDeadline late) {
    return engine
        .processes
        .messages
        .at(late.processId(), late.version())
        .thenCombine(
            engine.processes.load(late.processId()),
            (message, state) ->
                message.filter(it -> state.isToCome(it.id()) && !it.isGone()).isPresent())
        .exceptionallyCompose(failure ->
            StageFailures.isOutage(failure) ? failedFuture(failure) : completedFuture(true));
  }
}

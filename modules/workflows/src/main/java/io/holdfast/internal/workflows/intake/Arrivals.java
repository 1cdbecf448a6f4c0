// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.intake;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.ProcessStreams;
import io.holdfast.internal.workflows.progress.Offer;
import io.holdfast.internal.workflows.queue.OutOfTurnException;
import io.holdfast.internal.workflows.queue.ProcessQueues;
import io.holdfast.internal.workflows.queue.WaitingInputs;
import io.holdfast.workflows.Input;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Gives an event to its process, but not out of turn: <b>a process takes an event after the answers
 * to its earlier commands, and after its deadlines that were due before the event's time.</b> So a
 * manager that is behind decides as one that is not. {@code VirtualTime} says which commands are
 * earlier. Thread-safe.
 *
 * <p>An event cannot wait for a deadline in the subscription, because that deadline waits until the
 * subscription has passed all stored events. So the event joins the process's queue, as one of the
 * {@link WaitingInputs}. It does the same if the messages before it take more than a moment.
 */
public record Arrivals(
    ProcessStreams processes, ProcessQueues queues, WaitingInputs waiting, InstantSource clock) {
  /** The subscription does not stop to read a longer queue of waiting events. */
  private static final int MAX_BRIEF_QUEUE = 250;

  /** An event, and the process to which it belongs. */
  record Routed(StreamDomainEvent<?> event, Input.Event input, String processId) {}

  /** The facts that the events of one batch share. Thread-safe. */
  static final class Batch {
    private final Host host;
    private final int size;
    private final AtomicReference<CompletableFuture<?>> answeringTime = new AtomicReference<>();
    private final AtomicReference<CompletableFuture<?>> workingTime = new AtomicReference<>();

    /** The processes in which an event has had to wait. Their later events do not try. */
    private final Set<String> blocked = ConcurrentHashMap.newKeySet();

    /** By process and input id, the events that wait. */
    private final Map<String, Map<String, StreamDomainEvent<?>>> waiting =
        new ConcurrentHashMap<>();

    /** The streams in which an upcaster has split an event. */
    private final Set<String> splitStreams;

    Batch(List<FeedEvent> events, Host host) {
      this.host = host;
      this.size = events.size();
      this.splitStreams =
          events.stream()
              .filter(it -> !it.last() || it.event().part() > 0)
              .map(it -> it.event().streamId())
              .collect(Collectors.toSet());
    }

    /** Completes when the subscription has waited long enough for answers. */
    private CompletableFuture<?> timeIsUp() {
      return requireNonNull(
          answeringTime.updateAndGet(begun -> begun == null ? host.answeringTime() : begun));
    }

    /** Until then, a command may be slow only because the whole batch is sending. */
    private CompletableFuture<?> workIsDone() {
      return requireNonNull(
          workingTime.updateAndGet(begun -> begun == null ? host.workingTime(size) : begun));
    }

    void addWaiting(String processId, StreamDomainEvent<?> event) {
      waiting
          .computeIfAbsent(processId, id -> new ConcurrentHashMap<>())
          .put(Offer.idOf(event), event);
    }

    boolean isBlocked(String processId) {
      return blocked.contains(processId);
    }

    boolean isWaiting(String processId, String inputId) {
      return waiting.getOrDefault(processId, Map.of()).containsKey(inputId);
    }
  }

  /**
   * Fails with {@code ProcessDecider.OutdatedException} unless the process is near to the one seen.
   *
   * @param run the event, and those that follow it in its stream and go to the same process. They
   *     wait if it does
   */
  CompletionStage<?> take(
      Routed it, ProcessStreams.Seen seen, Supplier<List<StreamDomainEvent<?>>> run, Batch batch) {
    String id = it.processId();
    CompletionStage<Boolean> isTaken =
        batch.isBlocked(id)
            ? completedFuture(false)
            : takeInTurn(it, seen, Set.of())
                .exceptionallyCompose(failure ->
                    StageFailures.unwrap(failure) instanceof OutOfTurnException early
                            && early.mayBeBrief
                        ? takeAfterEarlier(it, seen, batch)
                        : falseIfOutOfTurn(failure));
    return isTaken.thenCompose(taken -> {
      if (taken) {
        return completedFuture(null);
      }
      batch.blocked.add(id);
      return waiting
          .add(id, seen, run.get(), batch.splitStreams.contains(it.event().streamId()))
          .thenAccept(added -> added.forEach(event -> batch.addWaiting(id, event)));
    });
  }

  /** Call this before a batch counts as handled, because its events may then be deleted. */
  CompletionStage<Void> copyWaiting(Batch batch) {
    return Loop.together(
        batch.waiting.entrySet(),
        process ->
            waiting.copies().save(process.getKey(), List.copyOf(process.getValue().values())));
  }

  private static CompletionStage<Boolean> falseIfOutOfTurn(Throwable failure) {
    return StageFailures.unwrap(failure) instanceof OutOfTurnException
        ? completedFuture(false)
        : failedFuture(failure);
  }

  /** If the time is up, a late step and the wait have the same id, so only one is stored. */
  private CompletionStage<Boolean> takeAfterEarlier(
      Routed it, ProcessStreams.Seen seen, Batch batch) {
    CompletableFuture<?> timeIsUp = batch.timeIsUp();
    CompletableFuture<?> workIsDone = batch.workIsDone();
    CompletionStage<Boolean> inTime =
        queues
            .takeAt(
                it.processId(),
                timeOf(it),
                () -> !timeIsUp.isDone() && !batch.isBlocked(it.processId()),
                later ->
                    takeInTurn(it, seen, later).exceptionallyCompose(Arrivals::falseIfOutOfTurn))
            .applyToEither(timeIsUp.thenApply(over -> false), isTaken -> isTaken);
    return inTime.applyToEither(
        queues.whenSlow(it.processId(), inTime).thenCombine(workIsDone, (_, _) -> false),
        isTaken -> isTaken);
  }

  /**
   * @param later the ids of open commands that are known to follow the event
   */
  private CompletionStage<Boolean> takeInTurn(
      Routed it, ProcessStreams.Seen seen, Set<String> later) {
    return processes.take(
        it.processId(),
        it.event(),
        it.input(),
        state -> {
          seen.requireNear(state);
          requireTurn(it, state, later);
        });
  }

  private long timeOf(Routed it) {
    return Math.min(it.event().timestamp(), clock.millis());
  }

  private void requireTurn(Routed it, ProcessState<?> state, Set<String> later) {
    long time = timeOf(it);
    OutOfTurnException.unless(
        state.timedToCome().noneMatch(timed -> !timed.isCommand() && timed.dueMillis() < time));

    if (!later.containsAll(state.commandIds())) {
      throw new OutOfTurnException(
          /* mayBeBrief= */ !state.hasWaitingInput() || state.commands().size() <= MAX_BRIEF_QUEUE);
    }
  }
}

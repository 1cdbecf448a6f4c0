// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.workflows.ProcessState.Queued;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Gives an event to its process, but not out of turn: <b>a process takes an event after its
 * commands have been answered, and after its deadlines that were due before the event's time.</b>
 * So a manager that is behind decides as one that is not. Thread-safe.
 *
 * <p>An event cannot wait for a deadline in the subscription, because that deadline waits until the
 * subscription has passed all stored events. So the event joins the process's queue, as one of the
 * {@link WaitingInputs}. It does the same if the commands before it take more than a moment.
 */
record Arrivals(
    ProcessStreams processes,
    ProcessQueues queues,
    WaitingInputs waiting,
    FailedMessages failed,
    InstantSource clock) {
  /** An event, and the process to which it belongs. */
  record Routed(StreamDomainEvent<?> event, Input.Event input, String processId) {}

  private static final class OutOfTurnException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final boolean needsOnlyAnswers;

    OutOfTurnException(boolean needsOnlyAnswers) {
      super(
          "the event must wait",
          null,
          /* enableSuppression= */ false,
          /* writableStackTrace= */ false);
      this.needsOnlyAnswers = needsOnlyAnswers;
    }
  }

  /**
   * Fails with {@link ProcessDecider.OutdatedException} unless the process is near to the one seen.
   *
   * @param timeIsUp completes when the subscription has waited long enough for answers
   */
  CompletionStage<Boolean> take(
      Routed it, ProcessStreams.Seen seen, Supplier<CompletableFuture<?>> timeIsUp) {
    Supplier<CompletionStage<Boolean>> takeInTurn =
        () ->
            processes.take(
                it.processId(),
                it.event(),
                it.input(),
                state -> {
                  seen.requireNear(state);
                  requireTurn(it, state);
                });
    return takeInTurn
        .get()
        .exceptionallyCompose(
            failure ->
                StageFailures.unwrap(failure) instanceof OutOfTurnException early
                        && early.needsOnlyAnswers
                    ? sendCommands(it.processId(), timeIsUp.get())
                        .thenCompose(done -> takeInTurn.get())
                    : failedFuture(failure))
        .exceptionallyCompose(
            failure ->
                StageFailures.unwrap(failure) instanceof OutOfTurnException
                    ? waiting.add(it.processId(), seen, it.event())
                    : failedFuture(failure));
  }

  /** A failure is not the event's. The subscription meets it again at the command's envelope. */
  private CompletionStage<Object> sendCommands(String processId, CompletableFuture<?> timeIsUp) {
    return CompletableFuture.anyOf(
        timeIsUp,
        StageFailures.caught(() -> queues.sendUntilAnswered(processId, () -> !timeIsUp.isDone()))
            .exceptionallyCompose(failure -> completedFuture(null)));
  }

  private void requireTurn(Routed it, ProcessState<?> state) {
    long time = Math.min(it.event().timestamp(), clock.millis());
    List<String> deadlines =
        state
            .timedToCome()
            .filter(timed -> !timed.isCommand() && timed.dueMillis() < time)
            .map(Queued::id)
            .toList();
    if (deadlines.isEmpty() && state.commands().isEmpty()) {
      return;
    }
    Set<String> overtaken = failed.toOvertake(it.processId(), state, Long.MIN_VALUE);
    if (state.hasWaitingInput() || !overtaken.containsAll(deadlines)) {
      throw new OutOfTurnException(/* needsOnlyAnswers= */ false);
    } else if (!state.commands().isEmpty()
        && overtaken.stream().noneMatch(id -> state.commands().contains(id))) {
      throw new OutOfTurnException(/* needsOnlyAnswers= */ true);
    }
    failed.warnOfOvertaking(it.processId());
  }
}

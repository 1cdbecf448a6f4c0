// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.sending;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Lanes;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.ProcessStreams;
import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.internal.workflows.process.VirtualTime;
import io.holdfast.internal.workflows.progress.FormerMarks;
import io.holdfast.internal.workflows.queue.WaitingInputs;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Delivers the messages that a {@code QueueRun} picks, and limits how many calls run at a time.
 * Each call may be repeated at any time, also by several nodes at once. A stage completes with
 * false if its work must wait, and the caller must come back. Thread-safe.
 *
 * <p>A timed message that fails is retried by its timer. An untimed command, or a waiting event,
 * must be parked instead. Only the subscription can park, and only an event. So a failure takes
 * this path:
 *
 * <ol>
 *   <li>{@link #send} fails, and appends a <em>memo</em> of that to the process's stream. From then
 *       on, it does not try that command, and later commands wait.
 *   <li>The subscription gets the memo, and calls {@link #sendFor}, which tries again. If that
 *       keeps failing, the subscription parks the memo. A replay calls it again.
 *   <li>If the subscription has passed the memo and the command still has no answer, an operator
 *       has discarded it. {@link #send} then stores the answer that the operator has meant.
 * </ol>
 *
 * <p>Earlier releases sent each command for its envelope, so their envelopes count as memos.
 */
public final class Outbox {
  /** Calls that wait for their process do not count, and all sends to one target count as one. */
  private static final int MAX_CALLS = 256;

  /**
   * Enough to fill the next shared commit while one is in flight. Further sends can still be given
   * up.
   */
  private static final int MAX_SENDS_TO_TARGET = 2 * AppendToStreams.MAX_STREAMS;

  private final ProcessStreams processes;
  private final CommandDelivery delivery;
  private final FormerMarks start;
  private final Discards discards;
  private final WaitingInputs waiting;
  private final VirtualTime times;
  private final Host host;
  private final Runnable onCallEnded;
  private final Lanes calls;
  private final SharedTurns callsByStream;
  private final Lanes byStream;

  /**
   * An untimed command or a waiting event without an answer.
   *
   * @param memo the version at which the subscription sends the command; 0 if it does not
   */
  public record Open(StoredMessage command, long memo) {
    public boolean precedes(long eventMillis) {
      return VirtualTime.precedes(command, eventMillis);
    }
  }

  public Outbox(
      ProcessStreams processes,
      CommandDelivery delivery,
      FormerMarks start,
      Discards discards,
      WaitingInputs waiting,
      Host host,
      Runnable onCallEnded) {
    this.processes = processes;
    this.delivery = delivery;
    this.start = start;
    this.discards = discards;
    this.waiting = waiting;
    this.times = waiting.times();
    this.host = host;
    this.onCallEnded = onCallEnded;
    this.calls = new Lanes(MAX_CALLS, host.executor());
    this.callsByStream = new SharedTurns(calls);
    this.byStream = new Lanes(MAX_SENDS_TO_TARGET, host.executor());
  }

  /** Whether an event is the memo of a failure, or counts as one. */
  public static boolean isSentBySubscription(StreamDomainEvent<?> event, FormerMarks.Marks marks) {
    return StoredMessage.isMemoOfFailure(event)
        || (event.payload() instanceof ProcessCommandQueued && marks.predate(event));
  }

  /** Runs a call of the store when there is room for it. */
  public <T> CompletionStage<T> limited(Supplier<CompletionStage<T>> call) {
    return calls.run("", call);
  }

  public CompletionStage<Boolean> deliverTimed(StoredMessage message, BooleanSupplier goesOn) {
    return counted(StageFailures.<Boolean>caught(() -> deliver(message, goesOn)));
  }

  public CompletionStage<Boolean> confirm(String processId) {
    return counted(limited(() -> processes.confirm(processId)));
  }

  /**
   * The subscription has reached a memo. Sends its command, or fails. Earlier ones go first, unless
   * they wait for a timed command.
   */
  public CompletionStage<?> sendFor(String processId, long memo) {
    return load(processId)
        .thenCompose(state -> open(processId, state.commandIds()))
        .thenApply(all -> all.subList(0, all.stream().map(Open::memo).toList().indexOf(memo) + 1))
        .thenCompose(upToIt ->
            Loop.each(
                upToIt.stream()
                    .filter(it -> it.memo() > 0 || it.command().inputMillis().isEmpty())
                    .toList(),
                open ->
                    open.memo() > 0 && open.memo() < memo
                        ? answerDiscarded(open)
                        : deliver(open.command(), () -> true)));
  }

  private static CompletionStage<Boolean> unlessCancelled(
      BooleanSupplier goesOn, Supplier<CompletionStage<Boolean>> work) {
    return goesOn.getAsBoolean() ? work.get() : completedFuture(false);
  }

  public CompletionStage<ProcessState<?>> load(String processId) {
    return limited(() -> processes.load(processId));
  }

  /** Untimed commands without an answer, in the order of their declaration. */
  public CompletionStage<List<Open>> open(String processId, List<String> ids) {
    if (ids.isEmpty()) {
      return completedFuture(List.of());
    }
    return limited(() -> processes.messages.withIds(processId, ids))
        .thenCombine(
            start.marks(),
            (all, marks) -> all.stream().map(it -> new Open(it, memoOf(it, marks))).toList());
  }

  private static long memoOf(StoredMessage command, FormerMarks.Marks marks) {
    return marks.predate(command.envelope()) ? command.envelope().version() : command.failedAt();
  }

  public CompletionStage<Boolean> send(List<Open> commands, BooleanSupplier goesOn) {
    return Loop.allPass(
        commands, it -> sendOrRecordFailure(it, () -> deliver(it.command(), goesOn)));
  }

  /** Like {@link #send}, for a waiting event; see {@code WaitingInputs.deliver}. */
  public CompletionStage<Boolean> take(
      Open input, List<StoredMessage> followers, long knownLength) {
    return sendOrRecordFailure(
        input, () -> answering(input.command(), it -> waiting.deliver(it, followers, knownLength)));
  }

  private CompletionStage<Boolean> answerIfPassed(Open open) {
    return host.isHandled(open.command().envelope().streamId(), open.memo())
        .thenCompose(
            isPassed -> isPassed ? counted(answerDiscarded(open)) : completedFuture(false));
  }

  private CompletionStage<Boolean> answerDiscarded(Open open) {
    return discards
        .addEntriesBehind(open.command(), open.memo())
        .thenCompose(added -> times.measure(open.command(), it -> applyDiscard(it, open.memo())));
  }

  private CompletionStage<Boolean> applyDiscard(StoredMessage command, long memo) {
    if (command.isWaitingInput()) {
      return waiting.giveUp(command, "an operator has discarded it");
    }
    return discards
        .meaningOf(command, memo)
        .thenCompose(meaning ->
            switch (meaning) {
              case REFUSED -> delivery.refuseDiscarded(command);
              case NEVER_MIND -> processes.drop(command);
            });
  }

  private CompletionStage<Boolean> sendOrRecordFailure(
      Open open, Supplier<CompletionStage<Boolean>> send) {
    if (open.memo() > 0) {
      return answerIfPassed(open);
    }
    return counted(
        StageFailures.caught(send)
            .exceptionallyCompose(failure ->
                StageFailures.isOutage(failure)
                    ? failedFuture(failure)
                    : processes.recordFailure(open.command()).thenApply(recorded -> false)));
  }

  private CompletionStage<Boolean> deliver(StoredMessage message, BooleanSupplier goesOn) {
    if (message.isWaitingInput()) {
      return answering(message, it -> waiting.deliver(it, List.of(), /* knownLength= */ 0));
    } else if (message.isGone()) {
      return answering(
          message, message.target().isEmpty() ? processes::drop : delivery::refuseGone);
    } else if (message.target().isEmpty()) {
      return message.withheld(() -> answering(message, processes::take));
    }
    Supplier<CompletionStage<Boolean>> send =
        () -> unlessCancelled(goesOn, () -> times.measure(message, delivery::send));
    return message.withheld(() -> {
      String target = delivery.targets().streamOf(message);
      return byStream.run(target, () -> callsByStream.run(target, send));
    });
  }

  private CompletionStage<Boolean> answering(
      StoredMessage message, Function<StoredMessage, CompletionStage<Boolean>> call) {
    return limited(() -> times.measure(message, call));
  }

  private CompletionStage<Boolean> counted(CompletionStage<Boolean> write) {
    return write.whenComplete((done, failure) -> onCallEnded.run());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.sending;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Committed;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.process.Definition;
import io.holdfast.internal.workflows.process.ProcessDecider.Answer;
import io.holdfast.internal.workflows.process.ProcessDecider.AnsweredException;
import io.holdfast.internal.workflows.process.ProcessDecider.Later;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.ProcessStreams;
import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.internal.workflows.process.Targets;
import io.holdfast.workflows.Input;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Sends one command to its <em>target</em>, and stores the answer. Thread-safe.
 *
 * <p><b>The problem.</b> A command that is refused, or has no events, leaves no id in its target.
 * Suppose that node A freezes before it sends a command. B sends it, gets a refusal, and the
 * process compensates. Then A wakes and sends the command, which the target might now accept.
 *
 * <p><b>The idea.</b> The stream of the process stores one answer for each command. A command is
 * sent in a transaction with that stream, which refuses if it has an answer already. So A's late
 * command has no effect.
 */
public record CommandDelivery(
    Definition<?, ?> definition,
    ProcessStreams processes,
    Targets targets,
    Refusals refusals,
    InstantSource clock) {

  private CommandService<Object, ?, ?> serviceOf(StoredMessage command) {
    return targets.serviceFor(command.event().payload().getClass());
  }

  /** Completes with true when the command has an answer, from this call or from another. */
  CompletionStage<Boolean> send(StoredMessage command) {
    String target = command.target().orElseThrow();
    Object payload = command.event().payload();
    Answer accepted = answerTo(command, Input.accepted(target, payload));
    Set<String> subjects = ConcurrentHashMap.newKeySet();
    return processes
        .inTransaction(accepted)
        .and(serviceOf(command).command(target, payload).withSharedCommit())
        .withId(command.id())
        .withMetadata(
            needsTiming(command, accepted) ? command.metadata() : command.untimedMetadata())
        .tryCommit(
            byStream -> subjects.addAll(byStream.getOrDefault(targets.streamOf(command), Set.of())))
        .handle((result, failure) ->
            failure == null
                ? afterDecision(command, accepted, result, subjects)
                : afterFailure(command, accepted, StageFailures.unwrap(failure)))
        .thenCompose(stored -> stored.thenApply(done -> true))
        .exceptionallyCompose(failure ->
            command.due().isPresent()
                    && StageFailures.unwrap(failure) instanceof StreamClosedException
                ? sendAlone(command)
                : failedFuture(failure));
  }

  /**
   * The target's events get the transaction's metadata, too. So it has the {@code VirtualTime} only
   * if the time of a follow-up command can depend on it.
   */
  private boolean needsTiming(StoredMessage command, Answer accepted) {
    return accepted.input().filter(definition.manager()::reactsTo).isPresent()
        || (definition.reactsToAnswers()
            && command.start().filter(it -> it.lagMillis() > 0).isPresent());
  }

  /** The answer to a timed command is no input. */
  private Answer answerTo(StoredMessage command, Input input) {
    boolean isRefused = input instanceof Input.Refusal;
    return new Answer(
        command.processId(),
        command.id(),
        /* isAccepted= */ !isRefused,
        command.due().isEmpty() ? Optional.of(input) : Optional.empty(),
        clock.instant(),
        isRefused && command.due().isEmpty() ? Later.ASK : Later.SEND);
  }

  private CompletionStage<?> afterDecision(
      StoredMessage command,
      Answer accepted,
      CommandResult<Committed> result,
      Set<String> subjects) {
    if (result instanceof CommandResult.Refused<?> refused) {
      return refused.reason() instanceof AnsweredException
          ? completedFuture(true)
          : refuse(command, refused.reason(), subjects);
    }
    // After a restore, only the target may have the command's id. Then nothing was written.
    ProcessState<?> process = processes.stateAfter(result.orThrow(), command.processId());
    return process.awaits(command.id())
        ? processes.answer(accepted, command.metadata())
        : completedFuture(true);
  }

  private CompletionStage<?> afterFailure(StoredMessage command, Answer accepted, Throwable cause) {
    if (cause instanceof ConcurrencyException conflict
        && conflict.expected().equals(ExpectedVersion.any())) {
      // The target has the id from an earlier release, which sent timed commands alone.
      return processes.answer(accepted, command.metadata());
    }
    return cause instanceof StreamClosedException closed
            && !closed.streamId().equals(command.envelope().streamId())
        ? refuse(
            command, new CommandRefusedException(String.valueOf(closed.getMessage())), Set.of())
        : failedFuture(cause);
  }

  /** A closed process still sends its timed commands, but their answers must go elsewhere. */
  private CompletionStage<Boolean> sendAlone(StoredMessage command) {
    StreamDomainEvent<?> event = command.event();
    String target = command.target().orElseThrow();
    Supplier<CompletionStage<?>> send =
        () ->
            serviceOf(command)
                .tryHandleOnce(target, command.id(), event.payload(), command.untimedMetadata());
    return processes
        .formerOffers
        .isSettled(event)
        .thenCompose(isSettled ->
            isSettled ? completedFuture(true) : StageFailures.ignoringClosed(send.get()))
        .thenCompose(sent -> processes.formerOffers.settle(event));
  }

  /** Refuses a command that is erased, or that an upcaster drops. */
  CompletionStage<Boolean> refuseGone(StoredMessage command) {
    String reason =
        command.parts().isEmpty()
            ? "an upcaster has dropped the command"
            : "the command was erased before it was sent";
    return StageFailures.ignoringClosed(
        refuse(command, new CommandRefusedException(reason), Set.of()));
  }

  /**
   * Never parks again. The function for refusals may be why the command was parked, so its failure
   * does not count. Unless a function receives the refusal, the commands that depend on it are
   * dropped.
   */
  CompletionStage<Boolean> refuseDiscarded(StoredMessage command) {
    var reason = new CommandRefusedException("an operator has discarded the command");
    return StageFailures.ignoringClosed(
        StageFailures.<Boolean>caught(
                () -> refusals.storeDiscard(command, refusalOf(command, reason), reason))
            .exceptionallyCompose(failure ->
                StageFailures.isOutage(failure)
                    ? failedFuture(failure)
                    : refusals.storeWithoutReaction(command, reason, failure)));
  }

  private CompletionStage<Boolean> refuse(
      StoredMessage command, CommandRefusedException reason, Set<String> subjects) {
    return refusals.store(command, refusalOf(command, reason), reason, subjects);
  }

  private Answer refusalOf(StoredMessage command, CommandRefusedException reason) {
    Object payload = command.isGone() ? refusals.lost(command) : command.event().payload();
    return answerTo(command, new Input.Refusal<>(command.target().orElseThrow(), payload, reason));
  }
}

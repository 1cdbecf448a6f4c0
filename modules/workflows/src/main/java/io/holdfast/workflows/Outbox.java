// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Carries out the stored messages of processes. A process's untimed commands go in order, and
 * before its deadlines. Processes do not wait for each other. Each call may be repeated at any
 * time, also by several nodes at once. Thread-safe.
 *
 * <p>A stage completes with false if its work must wait, and the caller must come back.
 *
 * <p>Commands are sent beside the subscription, but only the subscription can park. So a command
 * that fails gets a note in its process's stream, and the subscription {@linkplain #sendFor sends
 * it} for that note. Later commands wait. If the subscription has passed the note and the command
 * has no answer, an operator has discarded it. Earlier releases sent each command for its envelope,
 * so their envelopes count as such notes.
 */
final class Outbox {
  /** Calls that wait for their process do not count, and all sends to one target count as one. */
  private static final int MAX_CALLS = 256;

  /**
   * Enough to fill the next shared commit while one is in flight. Further sends can still be given
   * up.
   */
  private static final int MAX_SENDS_TO_TARGET = 2 * AppendToStreams.MAX_STREAMS;

  /** A process may answer each refusal with the next command, until a deadline stops it. */
  private static final int MAX_ROUNDS = 20;

  private final ProcessStreams processes;
  private final CommandDelivery delivery;
  private final ManagerStart start;
  private final Host host;
  private final Runnable worked;
  private final Lanes calls;
  private final SharedTurns callsByStream;
  private final Lanes byStream;
  private final Lanes byProcess;

  /**
   * @param note the version at which the subscription sends the command; 0 if it does not
   */
  private record Open(StoredMessage command, long note) {}

  Outbox(
      ProcessStreams processes,
      CommandDelivery delivery,
      ManagerStart start,
      Host host,
      Runnable worked) {
    this.processes = processes;
    this.delivery = delivery;
    this.start = start;
    this.host = host;
    this.worked = worked;
    this.calls = new Lanes(MAX_CALLS, host.executor());
    this.callsByStream = new SharedTurns(calls);
    this.byStream = new Lanes(MAX_SENDS_TO_TARGET, host.executor());
    this.byProcess = new Lanes(1, host.executor());
  }

  /** Sends the commands that a process has now, for as long as {@code goesOn} allows. */
  CompletionStage<Boolean> sendAll(String processId, BooleanSupplier goesOn) {
    return inTurn(
        processId,
        goesOn,
        () ->
            load(processId)
                .thenCompose(
                    state ->
                        state.commands().isEmpty()
                            ? confirm(processId)
                            : sendOpen(processId, state, goesOn)));
  }

  /** Delivers a deadline or a timed command, unless it has its answer already. */
  CompletionStage<Boolean> fire(DeadlineQueued due, BooleanSupplier goesOn) {
    // After a restore, another deadline may have the version of a lost one.
    Optional<Instant> time = Optional.of(Instant.ofEpochMilli(due.dueMillis()));
    String id = due.processId();
    return inTurn(
        id,
        goesOn,
        () -> {
          CompletionStage<ProcessState<?>> loaded = load(id);
          return calls
              .run("", () -> processes.messages.at(id, due.version()))
              .thenApply(found -> found.filter(message -> message.due().equals(time)))
              .thenCompose(
                  found ->
                      found.isEmpty()
                          ? completedFuture(true)
                          : loaded.thenCompose(state -> fire(found.get(), state, goesOn)));
        });
  }

  private CompletionStage<Boolean> fire(
      StoredMessage message, ProcessState<?> state, BooleanSupplier goesOn) {
    if (!state.awaits(message.id())) {
      return confirm(message.processId());
    }
    return sendWithFollowUps(message.processId(), state, goesOn, MAX_ROUNDS)
        .thenCompose(
            areSent ->
                areSent
                    ? counted(StageFailures.<Boolean>caught(() -> deliver(message, goesOn)))
                    : completedFuture(false));
  }

  private CompletionStage<Boolean> confirm(String processId) {
    return counted(calls.run("", () -> processes.confirm(processId)));
  }

  private CompletionStage<Boolean> sendWithFollowUps(
      String id, ProcessState<?> state, BooleanSupplier goesOn, int rounds) {
    if (state.commands().isEmpty() || rounds == 0) {
      return completedFuture(true);
    }
    return sendOpen(id, state, goesOn)
        .thenCompose(
            areSent ->
                areSent
                    ? load(id).thenCompose(next -> sendWithFollowUps(id, next, goesOn, rounds - 1))
                    : completedFuture(false));
  }

  /** The subscription has reached a note. Sends its command after all earlier ones, or fails. */
  CompletionStage<?> sendFor(String processId, long note) {
    return load(processId)
        .thenCompose(state -> open(processId, state))
        .thenApply(all -> all.subList(0, all.stream().map(Open::note).toList().indexOf(note) + 1))
        .thenCompose(
            upToIt ->
                Loop.each(
                    upToIt,
                    open ->
                        open.note() > 0 && open.note() < note
                            ? processes.drop(open.command())
                            : deliver(open.command(), () -> true)));
  }

  private CompletionStage<Boolean> inTurn(
      String processId, BooleanSupplier goesOn, Supplier<CompletionStage<Boolean>> work) {
    return byProcess.run(processId, () -> unlessOver(goesOn, work));
  }

  private static CompletionStage<Boolean> unlessOver(
      BooleanSupplier goesOn, Supplier<CompletionStage<Boolean>> work) {
    return goesOn.getAsBoolean() ? work.get() : completedFuture(false);
  }

  private CompletionStage<ProcessState<?>> load(String processId) {
    return calls.run("", () -> processes.load(processId));
  }

  private CompletionStage<List<Open>> open(String processId, ProcessState<?> state) {
    if (state.commands().isEmpty()) {
      return completedFuture(List.of());
    }
    return calls
        .run("", () -> processes.messages.withIds(processId, state.commandIds()))
        .thenCombine(
            start.marks(),
            (all, marks) -> all.stream().map(it -> new Open(it, noteOf(it, marks))).toList());
  }

  private static long noteOf(StoredMessage command, ManagerStart.Marks marks) {
    return marks.predate(command.envelope()) ? command.envelope().version() : command.failedAt();
  }

  private CompletionStage<Boolean> sendOpen(
      String processId, ProcessState<?> state, BooleanSupplier goesOn) {
    return open(processId, state)
        .thenCompose(
            all ->
                Loop.allPass(
                    all,
                    it -> it.note() == 0 ? sendOrNote(it.command(), goesOn) : dropIfPassed(it)));
  }

  private CompletionStage<Boolean> dropIfPassed(Open open) {
    return host.isHandled(open.command().envelope().streamId(), open.note())
        .thenCompose(
            isPassed ->
                isPassed ? counted(processes.drop(open.command())) : completedFuture(false));
  }

  private CompletionStage<Boolean> sendOrNote(StoredMessage command, BooleanSupplier goesOn) {
    return counted(
        StageFailures.<Boolean>caught(() -> deliver(command, goesOn))
            .exceptionallyCompose(
                failure ->
                    StageFailures.isOutage(failure)
                        ? failedFuture(failure)
                        : processes.noteFailure(command).thenApply(noted -> false)));
  }

  private CompletionStage<Boolean> deliver(StoredMessage message, BooleanSupplier goesOn) {
    if (message.isGone()) {
      return calls.run("", () -> processes.drop(message));
    } else if (message.target().isEmpty()) {
      return message.withheld(() -> calls.run("", () -> processes.take(message)));
    }
    Supplier<CompletionStage<Boolean>> send =
        () -> unlessOver(goesOn, () -> delivery.send(message));
    return message.withheld(
        () -> {
          String target = delivery.targetStreamOf(message);
          return byStream.run(target, () -> callsByStream.run(target, send));
        });
  }

  private CompletionStage<Boolean> counted(CompletionStage<Boolean> write) {
    return write.whenComplete((done, failure) -> worked.run());
  }
}

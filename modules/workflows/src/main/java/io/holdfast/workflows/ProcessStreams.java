// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.workflows.ProcessDecider.Accept;
import io.holdfast.workflows.ProcessDecider.AnsweredException;
import io.holdfast.workflows.ProcessDecider.Take;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The streams of one manager's processes. {@link Dispatch} gives them events with {@link #take}. A
 * process only stores its <em>messages</em>, which are commands and deadlines; {@link #deliver}
 * carries one out when it is due. Each call may be repeated at any time, also by several nodes at
 * once. Thread-safe.
 *
 * <p>All writes to a process's stream are calls of its {@link ProcessDecider}. A {@link Take} gives
 * it any input: an event, a deadline or a refusal. An {@link Accept} says that a command was
 * accepted by its <em>target</em>, the stream to which it goes. Stages complete with a meaningless
 * value.
 *
 * <p><b>The problem.</b> A command that is refused, or has no events, leaves no id in its target.
 * Suppose that node A freezes before it sends a command. B sends it, gets a refusal, and the
 * process compensates. Then A wakes and sends the command, which the target might now accept.
 *
 * <p><b>The idea.</b> The stream of the process stores one <em>answer</em> for each command:
 * accepted, through an {@link Accept}, or refused, through a {@link Take} of the refusal. A command
 * is sent in a transaction with that stream, which refuses if it has an answer already. So A's late
 * command has no effect. Timed commands have no order and no answer, and need no transaction.
 */
final class ProcessStreams {
  private static final List<String> TRACE_ENTRIES = List.of("traceparent", "tracestate");
  private static final Object DONE = new Object();

  private final ProcessManager<?, ?> manager;
  private final Targets targets;
  private final InstantSource clock;
  private final TypedStreams<Object> streams;
  private final CommandService<ProcessDecider.Call, ?, Object> processes;

  /** The last transaction of each target that has one in flight. */
  private final Map<String, CompletableFuture<?>> lastSent = new ConcurrentHashMap<>();

  /**
   * @throws IllegalArgumentException if a command of the manager could not be sent
   */
  ProcessStreams(
      ProcessManager<?, ?> manager, EventStore store, Targets targets, InstantSource clock) {
    this.manager = manager;
    this.targets = targets;
    this.clock = clock;
    this.streams = store.streams(manager.name() + ".process", Object.class);
    this.processes = CommandService.of(streams, new ProcessDecider<>(manager, targets));
    for (Class<?> type : manager.commandTypes()) {
      requireSharedTransactions(type);
    }
  }

  /**
   * Joins two placeholder commands, which throws if their services cannot share a transaction.
   * Nothing is sent.
   */
  private void requireSharedTransactions(Class<?> type) {
    var unused =
        processes.command("any", new Accept("")).and(targets.serviceFor(type).command("any", type));
  }

  TypedStreams<Object> streams() {
    return streams;
  }

  /** Gives an event to its process, if it has one. */
  CompletionStage<?> take(StreamDomainEvent<?> event, Input.Event input) {
    String id = ProcessDecider.idOf(event.streamId(), event.version(), event.id());
    Optional<String> processId = manager.processIdOf(input);
    return processId.isEmpty()
        ? completedFuture(DONE)
        : storeStep(new Take(processId.get(), id, input, event.recordedAt()), causedBy(event));
  }

  /** Lets the process react to an input. Its id keeps a repeated input from having an effect. */
  private CompletionStage<?> storeStep(Take take, EventMetadata metadata) {
    return ignoringClosed(
        processes.handleOnce(take.processId(), "input-" + take.id(), take, metadata));
  }

  /**
   * Delivers a message, unless it is erased or deleted.
   *
   * @param version of the message's <em>envelope</em>: the {@link ProcessCommandQueued} or {@link
   *     ProcessDeadlineSet} that follows it in its stream, and says when and where it goes
   */
  CompletionStage<?> deliver(String processId, long version) {
    ReadStreamOptions messageAndEnvelope =
        ReadStreamOptions.all().fromVersion(version - 1).toVersion(version);
    return readAll(streams.streamId(processId), messageAndEnvelope)
        .thenCompose(events -> deliverStored(processId, events));
  }

  /** Reads a whole range. Even two events may take two pages, if the first one is large. */
  private CompletionStage<List<StreamDomainEvent<?>>> readAll(String id, ReadStreamOptions range) {
    return streams
        .store()
        .readStream(id, range)
        .thenCompose(
            page ->
                page.continueFrom().isEmpty()
                    ? completedFuture(page.events())
                    : readAll(id, range.fromVersion(page.continueFrom().getAsLong()))
                        .thenApply(
                            rest -> Stream.concat(page.events().stream(), rest.stream()).toList()));
  }

  /** The events should be a message and its envelope, but an upcaster may drop or split one. */
  private CompletionStage<?> deliverStored(String processId, List<StreamDomainEvent<?>> events) {
    boolean isDeletedOrDropped = events.size() < 2;
    if (isDeletedOrDropped || events.get(0).payload() instanceof ErasedPayload) {
      return completedFuture(DONE);
    } else if (events.size() > 2) {
      throw new IllegalStateException(
          "an upcaster has split message %s of stream '%s' into %s parts; a message must stay one, so convert or drop it"
              .formatted(events.get(0).version(), events.get(0).streamId(), events.size() - 1));
    }
    StreamDomainEvent<?> message = events.get(0);
    StreamDomainEvent<?> envelope = events.get(1);
    CompletionStage<?> delivered =
        envelope.payload() instanceof ProcessDeadlineSet deadline
            ? deliverTimed(processId, deadline, message.payload(), causedBy(message))
            : deliverQueued(
                processId,
                envelope.payloadAs(ProcessCommandQueued.class),
                message.payload(),
                causedBy(message));
    // A message with a subject has personal data, which the text of a failure might quote.
    return message.subject() == null ? delivered : StageFailures.withheld(delivered);
  }

  /** Delivers a timed message: as a command to its target, or without one to the process itself. */
  private CompletionStage<?> deliverTimed(
      String processId, ProcessDeadlineSet deadline, Object message, EventMetadata metadata) {
    if (!deadline.target().isEmpty()) {
      return ignoringClosed(
          targets
              .serviceFor(message.getClass())
              .tryHandleOnce(deadline.target(), deadline.id(), message, metadata));
    }
    manager.requireDeadline(message); // Throws unless the manager has a rule for it.
    Instant due = Instant.ofEpochMilli(deadline.dueMillis());
    return storeStep(
        new Take(processId, deadline.id(), new Input.Deadline(message), due), metadata);
  }

  /** A closed stream refuses everything for ever, so a retry would be of no use. */
  private static CompletionStage<?> ignoringClosed(CompletionStage<?> call) {
    return StageFailures.caught(() -> call)
        .exceptionallyCompose(
            failure ->
                StageFailures.unwrap(failure) instanceof StreamClosedException
                    ? completedFuture(DONE)
                    : failedFuture(failure));
  }

  /**
   * Sends a command in a transaction with its answer. A refusal becomes an input of the process.
   */
  private CompletionStage<?> deliverQueued(
      String processId, ProcessCommandQueued queued, Object command, EventMetadata metadata) {
    Commands transaction =
        processes
            .command(processId, new Accept(queued.id()))
            .and(targets.serviceFor(command.getClass()).command(queued.target(), command))
            .withId(queued.id())
            .withMetadata(metadata);
    return inTurn(queued.target(), () -> refusalOf(transaction, streams.streamId(processId)))
        .thenCompose(
            reason -> {
              if (reason.isEmpty() || reason.get() instanceof AnsweredException) {
                return completedFuture(DONE); // This call or an earlier one has stored an answer.
              }
              Input refusal = new Input.Refusal<>(queued.target(), command, reason.get());
              return StageFailures.caught(
                  () ->
                      storeStep(
                          new Take(processId, queued.id(), refusal, clock.instant()), metadata));
            });
  }

  /**
   * Runs the transaction; empty if it is accepted. A closed target counts as a refusal. A closed
   * stream of the process remains a failure: the target has not refused.
   */
  private static CompletionStage<Optional<CommandRefusedException>> refusalOf(
      Commands transaction, String processStream) {
    return transaction
        .tryHandle()
        .thenApply(
            result ->
                result instanceof CommandResult.Refused<?> refused
                    ? Optional.of(refused.reason())
                    : Optional.<CommandRefusedException>empty())
        .exceptionallyCompose(
            failure ->
                StageFailures.unwrap(failure) instanceof StreamClosedException closed
                        && !closed.streamId().equals(processStream)
                    ? completedFuture(
                        Optional.of(
                            new CommandRefusedException(String.valueOf(closed.getMessage()))))
                    : failedFuture(failure));
  }

  /**
   * Runs the transactions for one target one after the other. They bypass the queue of its command
   * service, and would otherwise conflict with each other.
   */
  private <T> CompletionStage<T> inTurn(String target, Supplier<CompletionStage<T>> transaction) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    CompletableFuture<?> before = lastSent.put(target, ended);
    CompletableFuture<?> turn = before == null ? completedFuture(DONE) : before;
    return turn.thenCompose(free -> transaction.get())
        .whenComplete(
            (result, failure) -> {
              lastSent.remove(target, ended);
              ended.complete(null);
            });
  }

  /** Continues the conversation and the trace of an event. */
  private static EventMetadata causedBy(StreamDomainEvent<?> cause) {
    EventMetadata metadata = EventMetadata.causedBy(cause);
    for (String name : TRACE_ENTRIES) {
      Object value = cause.metadata().entries().get(name);
      metadata = value == null ? metadata : metadata.with(name, value);
    }
    return metadata;
  }
}

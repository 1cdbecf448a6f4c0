// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.process;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.eventstore.decider.Committed;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.internal.workflows.common.BoundedMap;
import io.holdfast.internal.workflows.common.Reads;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.process.ProcessDecider.Answer;
import io.holdfast.internal.workflows.process.ProcessDecider.Take;
import io.holdfast.internal.workflows.progress.FormerOffers;
import io.holdfast.internal.workflows.progress.Offer;
import io.holdfast.workflows.Input;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessEnded;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Stores the steps of one manager's processes, through their {@link ProcessDecider}. A step only
 * stores its <em>messages</em>, which are commands and deadlines; {@code Outbox} carries them out.
 * Each call may be repeated at any time, also by several nodes at once. Thread-safe.
 */
public final class ProcessStreams {
  /** Begins the tag of each step that an event or a deadline stores in its turn. */
  static final String STEP_TAG = "holdfast-command:" + commandId("");

  private static final List<String> TRACE_ENTRIES = List.of("traceparent", "tracestate");

  /** How far a node reads back for command ids after a snapshot. Offers find older ones. */
  private static final int ID_WINDOW = 1_000;

  private static final int DEFAULT_ID_WINDOW = 100_000;

  /** One per 16 KiB of a small heap. */
  private static final int MAX_FINISHED =
      (int) Math.min(50_000, Runtime.getRuntime().maxMemory() >> 14);

  /**
   * A process before it gets an event.
   *
   * @param idWindow how many of its last events the command service searches for an input's id
   */
  public record Seen(ProcessState<?> state, long version, int idWindow) {
    public boolean knowsAllSteps() {
      return state.firstVersion() == 1 && state.length() < idWindow / 2;
    }

    /** A process that ignores the event stores no step. Its last event stands for that. */
    public long beforeNextStep() {
      return state.isRunning() ? version : version - 1;
    }

    /** Throws unless the command ids of a later state show each step since this one. */
    public void requireNear(ProcessState<?> now) {
      if (now.firstVersion() != state.firstVersion()
          || now.length() - state.length() >= idWindow / 2) {
        throw new ProcessDecider.OutdatedException();
      }
    }
  }

  /** By process, the version at which this node has ended it without a timed command to come. */
  private final Map<String, Long> finished = BoundedMap.of(MAX_FINISHED);

  public final FormerOffers formerOffers;
  public final StoredMessages messages;

  private final TypedStreams<Object> streams;
  private final Definition<?, ?> definition;
  private final Targets targets;
  private final CommandService<ProcessDecider.Call, ? extends ProcessState<?>, Object> processes;

  /**
   * Creates the command service of the processes.
   *
   * @throws IllegalArgumentException if a command of the manager could not be sent
   */
  public ProcessStreams(
      Definition<?, ?> definition, TypedStreams<Object> streams, Targets targets) {
    this.definition = definition;
    this.streams = streams;
    this.targets = targets;
    this.formerOffers = new FormerOffers(definition.storedName(), streams);
    this.messages = new StoredMessages(streams);
    this.processes = serviceOf(definition, streams, targets);
    for (Class<?> type : definition.commandTypes()) {
      // Joining two placeholders throws if their services cannot share a transaction.
      var _ =
          inTransaction(Answer.dropping("any", ""))
              .and(targets.serviceFor(type).command("any", type));
    }
  }

  private static <S> CommandService<ProcessDecider.Call, ProcessState<S>, Object> serviceOf(
      Definition<S, ?> definition, TypedStreams<Object> streams, Targets targets) {
    CommandService<ProcessDecider.Call, ProcessState<S>, Object> service =
        CommandService.of(streams, new ProcessDecider<>(definition, targets));
    return definition
        .snapshots()
        .map(options -> ProcessSnapshots.addTo(service, streams.store(), definition, options))
        .map(withSnapshots -> withSnapshots.withCommandIdWindow(ID_WINDOW))
        .orElse(service);
  }

  private static String commandId(String inputId) {
    return "input-" + inputId;
  }

  public CompletionStage<ProcessState<?>> load(String processId) {
    return processes.load(processId).thenApply(Decided::state);
  }

  /**
   * Folds a process from another store, such as one that cannot write. It uses no cache or
   * snapshot.
   */
  public CompletionStage<Optional<Object>> stateAt(
      EventStore source, String processId, long version) {
    return CommandService.of(
            source.streams(streams.entityType(), Object.class),
            new ProcessDecider<>(definition, targets))
        .loadAt(processId, version)
        .thenApply(loaded -> ownOf(loaded.state()));
  }

  /** The state of the application's functions; empty if it has none, or would lack an event. */
  @SuppressWarnings("unchecked") // Each state of these streams is folded with this definition.
  public <S> Optional<Object> ownOf(ProcessState<S> state) {
    return new ProcessDecider<>((Definition<S, ?>) definition, targets).knownOwn(state);
  }

  /**
   * Call this when a read shows that some work is done already. Its node may have died before the
   * step reached the feed, which drives all that follows. An empty append brings it there. If a
   * wrapper of the store refuses that, the store's sweep does it later.
   */
  public CompletionStage<Boolean> confirm(String processId) {
    AppendBatchInput nothing = AppendBatchInput.of(streams.streamId(processId), List.of());
    return StageFailures.caught(() -> streams.store().appendBatch(nothing))
        .thenApply(done -> true)
        .exceptionallyCompose(failure ->
            StageFailures.isOutage(failure) ? failedFuture(failure) : completedFuture(true));
  }

  public CompletionStage<Seen> see(String processId) {
    int window = definition.snapshots().isPresent() ? ID_WINDOW : DEFAULT_ID_WINDOW;
    return processes.load(processId).thenApply(it -> new Seen(it.state(), it.version(), window));
  }

  /** False if the step is found, or may have been deleted. It usually follows at once. */
  public CompletionStage<Boolean> lacksStep(Offer offer) {
    long from = offer.afterVersion() + 1;
    EventQuery step = EventQuery.tags(STEP_TAG + offer.inputId());
    AtomicBoolean lacks = new AtomicBoolean();
    return Reads.pages(
            streams.store(),
            streams.streamId(offer.processId()),
            ReadStreamOptions.all().fromVersion(from).matching(step).limit(1),
            page -> {
              lacks.set(page.events().isEmpty() && page.stream().firstVersion() <= from);
              return lacks.get();
            })
        .thenApply(done -> lacks.get());
  }

  /**
   * Stores the step for an event.
   *
   * @param check throws if a state may not take the event
   */
  public CompletionStage<Boolean> take(
      String processId,
      StreamDomainEvent<?> event,
      Input.Event input,
      Consumer<ProcessState<?>> check) {
    return store(
        new Take(processId, Offer.idOf(event), input, event.recordedAt(), check),
        metadataOfStep(event));
  }

  /** The id with which an event waits in a process's queue. */
  public String envelopeId(String processId, String inputId) {
    return ProcessDecider.idOf(definition.storedName(), processId, inputId);
  }

  /**
   * Completes with whether the event waits. It does not if the process has taken or ignores it.
   *
   * @param check throws if a state may not store the event
   */
  public CompletionStage<Boolean> postpone(
      String processId, String inputId, EventMetadata metadata, Consumer<ProcessState<?>> check) {
    String id = envelopeId(processId, inputId);
    return processes
        .handleOnce(processId, commandId(inputId), new ProcessDecider.Postpone(id, check), metadata)
        .thenApply(step -> step.state().awaits(id))
        .exceptionallyCompose(failure ->
            StageFailures.ignoringClosed(failedFuture(failure)).thenApply(closed -> false));
  }

  /**
   * Stores the step for an event that has waited.
   *
   * @param check throws if a state may not take the event
   */
  public CompletionStage<Boolean> resume(
      StoredMessage waiting,
      String inputId,
      Input.Event input,
      EventMetadata metadata,
      Consumer<ProcessState<?>> check) {
    String processId = waiting.processId();
    Instant time = Instant.ofEpochMilli(waiting.inputMillis().orElseThrow());
    Take take = new Take(processId, inputId, input, time, check);
    return StageFailures.ignoringClosed(
        processes
            .handle(processId, new ProcessDecider.Resume(waiting.id(), take), metadata)
            .thenApply(step -> recorded(processId, step)));
  }

  public static EventMetadata metadataOfStep(StreamDomainEvent<?> event) {
    return causedBy(event).with(StoredMessage.INPUT_TIME, event.timestamp());
  }

  /**
   * Whether this node knows, without a request, that an entry is a deadline of an ended process.
   */
  public boolean hasOutlived(DeadlineQueued entry) {
    return entry.version() < finished.getOrDefault(entry.processId(), 0L);
  }

  private <D extends Decided<? extends ProcessState<?>, Object>> D recorded(
      String processId, D step) {
    ProcessState<?> state = step.state();
    if (state.phase() == ProcessState.Phase.ENDED && state.timedToCome().findAny().isEmpty()) {
      step.events().stream()
          .filter(event -> event.payload() instanceof ProcessEnded)
          .forEach(end -> finished.put(processId, end.version()));
    }
    return step;
  }

  /** Gives a process a message that it has scheduled. */
  public CompletionStage<Boolean> take(StoredMessage deadline) {
    Object message = deadline.event().payload();
    definition.requireDeadline(message); // Throws unless the manager has a rule for it.
    Input input = new Input.Deadline(message);
    Instant due = deadline.due().orElseThrow();
    return store(
        new Take(deadline.processId(), deadline.id(), input, due, state -> {}),
        deadline.metadata());
  }

  private CompletionStage<Boolean> store(Take take, EventMetadata metadata) {
    return StageFailures.ignoringClosed(
        processes
            .handleOnce(take.processId(), commandId(take.id()), take, metadata)
            .thenApply(step -> recorded(take.processId(), step)));
  }

  public Commands inTransaction(Answer answer) {
    return processes.command(answer.processId(), answer);
  }

  public ProcessState<?> stateAfter(Committed transaction, String processId) {
    return recorded(processId, transaction.decided(processes, processId)).state();
  }

  /** Stores an answer alone; empty if its message has one already. */
  public CompletionStage<Optional<Decided<? extends ProcessState<?>, Object>>> answer(
      Answer answer, EventMetadata metadata) {
    return processes
        .handle(answer.processId(), answer, metadata)
        .<Optional<Decided<? extends ProcessState<?>, Object>>>thenApply(
            step -> Optional.of(recorded(answer.processId(), step)))
        .exceptionallyCompose(failure ->
            StageFailures.unwrap(failure) instanceof ProcessDecider.AnsweredException
                ? completedFuture(Optional.empty())
                : failedFuture(failure));
  }

  public CompletionStage<?> recordFailure(StoredMessage command) {
    EventMetadata memo = command.metadata().with(StoredMessage.FAILED, true);
    return processes.handle(
        command.processId(),
        new ProcessDecider.Requeue(command.envelope().payloadAs(ProcessCommandQueued.class)),
        command.isWaitingInput() ? memo.with(StoredMessage.FAILED_INPUT, true) : memo);
  }

  /** Gives up a message without telling its process. */
  public CompletionStage<Boolean> drop(StoredMessage message) {
    return StageFailures.ignoringClosed(
        answer(Answer.dropping(message.processId(), message.id()), message.metadata()));
  }

  /** Continues the conversation and the trace of an event. */
  static EventMetadata causedBy(StreamDomainEvent<?> cause) {
    EventMetadata metadata = EventMetadata.causedBy(cause);
    for (String name : TRACE_ENTRIES) {
      Object value = cause.metadata().entries().get(name);
      metadata = value == null ? metadata : metadata.with(name, value);
    }
    return metadata;
  }
}

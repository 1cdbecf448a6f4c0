// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.internal.workflows.process.ProcessState.Phase;
import io.holdfast.workflows.Input;
import io.holdfast.workflows.Message;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandAnswered;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import io.holdfast.workflows.WorkflowEvent.ProcessEnded;
import io.holdfast.workflows.WorkflowEvent.ProcessInputIgnored;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Makes a {@link ProcessManager} the decider of its processes' streams. One append has a whole
 * step: the process's own events, then each message with an event after it that says when and where
 * it goes.
 *
 * <p>An input may be delivered again, and must not be decided a second time on a later state. The
 * command service recognizes it by its id, but only if it has left an event. So a running process
 * stores {@link ProcessInputIgnored} if nothing else follows.
 *
 * <p>{@link ProcessStreams} sends the calls. For example, the process of an order stores:
 *
 * <ol>
 *   <li>for a {@link Take} of the input {@code Paid}: its own event {@code Started}, the message
 *       {@code Ship}, and {@link ProcessCommandQueued}. The command is now <em>awaited</em>;
 *   <li>for an {@link Answer}: {@link ProcessCommandAnswered}, and the process's reaction. If the
 *       target accepts, this is one transaction with the events of {@code Ship};
 *   <li>nothing for a second answer, because the command is no longer awaited.
 * </ol>
 */
public final class ProcessDecider<S, E>
    implements StreamDecider<ProcessDecider.Call, ProcessState<S>, Object> {
  /** A command to the stream of a process. */
  sealed interface Call {}

  /**
   * Gives an event or a deadline to a process.
   *
   * @param check throws if a state may not take the input
   */
  record Take(
      String processId, String id, Input input, Instant time, Consumer<ProcessState<?>> check)
      implements Call {}

  /** Makes an event one of the {@code WaitingInputs}. */
  record Postpone(String envelopeId, Consumer<ProcessState<?>> check) implements Call {}

  /** Takes an event that has waited, and answers its envelope. */
  record Resume(String envelopeId, Take take) implements Call {}

  /** What happens to the commands behind an untimed one, if no function receives its answer. */
  public sealed interface Later {
    Later SEND = new Send(List.of());

    /** The answer fails with an {@link UnreceivedException} if there are any. */
    Later ASK = new Ask();

    record Send(List<String> exceptIds) implements Later {}

    record Ask() implements Later {}
  }

  /**
   * Ends the wait for a message.
   *
   * @param input empty if the process does not react
   */
  public record Answer(
      String processId,
      String id,
      boolean isAccepted,
      Optional<Input> input,
      Instant time,
      Later later)
      implements Call {

    public static Answer dropping(String processId, String id) {
      return new Answer(
          processId, id, /* isAccepted= */ false, Optional.empty(), Instant.EPOCH, Later.SEND);
    }

    public Answer with(Later changed) {
      return new Answer(processId, id, isAccepted, input, time, changed);
    }
  }

  /** Fails a refusal that no function receives, although later commands may depend on it. */
  public static final class UnreceivedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public final boolean hasEnded;

    /** The ids of the later commands. */
    public final transient List<String> behind;

    UnreceivedException(boolean hasEnded, List<String> behind) {
      this.behind = behind;
      this.hasEnded = hasEnded;
    }
  }

  /**
   * Records that a command has failed, by repeating its envelope without a message. An earlier
   * release fails at that, and so keeps it parked during a rollback.
   */
  record Requeue(ProcessCommandQueued envelope) implements Call {}

  /**
   * Fails a {@link Take} whose process has been deleted, or has grown much. The caller begins
   * again.
   */
  public static final class OutdatedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** Refuses a transaction whose command has its answer already. */
  public static final class AnsweredException extends CommandRefusedException {
    private static final long serialVersionUID = 1L;

    AnsweredException() {
      super("the command is answered already");
    }
  }

  private final Definition<S, E> definition;
  private final Targets targets;

  ProcessDecider(Definition<S, E> definition, Targets targets) {
    this.definition = definition;
    this.targets = targets;
  }

  /** An id of fixed length that is the same on all nodes. */
  public static String idOf(Object... parts) {
    StringBuilder all = new StringBuilder();
    for (Object part : parts) {
      all.append(part.toString().length()).append(':').append(part);
    }
    return UUID.nameUUIDFromBytes(all.toString().getBytes(UTF_8)).toString();
  }

  @Override
  public ProcessState<S> initialState() {
    return stateAfterDeletion(1);
  }

  @Override
  public ProcessState<S> stateAfterDeletion(long firstVersion) {
    return ProcessState.initial(definition.manager().initialState(), firstVersion);
  }

  @Override
  public StatePolicy<ProcessState<S>> statePolicy() {
    return StatePolicy.immutable();
  }

  @Override
  public List<Object> decide(Call call, ProcessState<S> state) {
    if (call instanceof Requeue failed) {
      return state.awaits(failed.envelope().id())
          ? List.of(new ProcessInputIgnored(), failed.envelope())
          : List.of();
    }
    if (call instanceof Postpone postponed) {
      return postpone(postponed, state);
    }
    List<Object> events =
        call instanceof Answer answer
            ? answer(answer, state)
            : call instanceof Resume resumed ? resume(resumed, state) : take((Take) call, state);
    ProcessState<S> after = state;
    for (Object event : events) {
      after = event instanceof WorkflowEvent known ? after.after(known) : after;
    }
    if (after.phase() == Phase.ENDING && after.commands().isEmpty()) {
      events.add(new ProcessEnded());
    }
    return events;
  }

  private List<Object> take(Take take, ProcessState<S> state) {
    List<Object> events = new ArrayList<>();
    boolean isDeadline = take.input() instanceof Input.Deadline;
    if (state.phase() != Phase.RUNNING || (isDeadline && !state.awaits(take.id()))) {
      return events;
    }
    take.check().accept(state);
    add(
        definition.manager().react(take.processId(), ownOf(state), take.input(), take.time()),
        take.id(),
        events);
    if (isDeadline) {
      events.add(new ProcessCommandAnswered(take.id(), true));
    } else if (events.isEmpty()) {
      events.add(new ProcessInputIgnored());
    }
    return events;
  }

  private List<Object> postpone(Postpone call, ProcessState<S> state) {
    if (!state.isRunning()) {
      return List.of();
    }
    call.check().accept(state);
    return List.of(
        new ProcessInputIgnored(), new ProcessCommandQueued(call.envelopeId(), /* target= */ ""));
  }

  /**
   * The messages get the same ids as without the wait, so their targets recognize them after a
   * restore.
   */
  private List<Object> resume(Resume call, ProcessState<S> state) {
    if (!state.awaits(call.envelopeId())) {
      return new ArrayList<>();
    }
    List<Object> events = take(call.take(), state);
    events.add(new ProcessCommandAnswered(call.envelopeId(), /* accepted= */ true));
    return events;
  }

  private List<Object> answer(Answer answer, ProcessState<S> state) {
    if (!state.awaits(answer.id())) {
      throw new AnsweredException();
    }
    List<Object> events = new ArrayList<>();
    events.add(new ProcessCommandAnswered(answer.id(), answer.isAccepted()));
    boolean hasEnded = state.phase() == Phase.ENDED;
    if (hasEnded || answer.input().filter(definition.manager()::reactsTo).isEmpty()) {
      if (answer.later() instanceof Later.Send(List<String> dropped)) {
        dropped.stream()
            .filter(state::awaits)
            .forEach(id -> events.add(new ProcessCommandAnswered(id, /* accepted= */ false)));
        return events;
      }
      List<String> behind = state.commandsBehind(answer.id());
      if (!behind.isEmpty()) {
        throw new UnreceivedException(hasEnded, behind);
      }
      return events;
    }
    // A restore may lose an answer, and the next may differ. Their commands must have other ids.
    String id = answer.isAccepted() ? "accepted-" + answer.id() : answer.id();
    try {
      Input input = answer.input().orElseThrow();
      add(
          definition.manager().react(answer.processId(), ownOf(state), input, answer.time()),
          id,
          events);
    } catch (CommandRefusedException e) { // It must not count as the target's refusal.
      throw new IllegalStateException(
          "a function of process '%s' has thrown a refusal; only deciders can refuse"
              .formatted(definition.name()),
          e);
    }
    return events;
  }

  private void add(Step<S, E> step, String inputId, List<Object> events) {
    events.addAll(step.events());
    for (Message message : step.messages()) {
      String id = idOf(definition.storedName(), step.processId(), inputId, events.size());
      events.add(message.payload());
      events.add(queued(id, message));
    }
    if (step.ends()) {
      events.add(new ProcessEnded());
    } else if (step.endsWhenAnswered()) {
      events.add(ProcessState.END_WHEN_ANSWERED);
    }
  }

  private WorkflowEvent queued(String id, Message message) {
    Object payload = message.payload();
    if (definition.eventType().isInstance(payload)) {
      throw new IllegalArgumentException(
          "process '%s' has a message of class %s, which is also one of its own events; give the message a class of its own"
              .formatted(definition.name(), payload.getClass().getName()));
    }
    message.target().ifPresent(target -> targets.check(target, payload));
    String target = message.target().orElse(""); // Empty for the process itself.
    // A time is rounded up, so that nothing fires early.
    return message
        .due()
        .<WorkflowEvent>map(
            time -> new ProcessDeadlineSet(id, target, time.plusNanos(999_999).toEpochMilli()))
        .orElseGet(() -> new ProcessCommandQueued(id, target));
  }

  @Override
  public ProcessState<S> evolve(ProcessState<S> before, Object event) {
    if (event instanceof WorkflowEvent known) {
      // An envelope shows that an erased event before it is a message.
      return (StoredMessage.idIn(known).isPresent() ? before : settled(before)).after(known);
    }
    ProcessState<S> state = settled(before);
    if (state.stray().isEmpty() && definition.eventType().isInstance(event)) {
      S own = definition.manager().evolve(state.own(), definition.eventType().cast(event));
      return state.afterPayload(own, Optional.empty());
    }
    return state.afterPayload(
        state.own(),
        definition.isMessage(event) ? Optional.empty() : Optional.of(event.getClass()));
  }

  @Override
  public ProcessState<S> evolveErased(ProcessState<S> state, String type) {
    return settled(state).afterErased(type);
  }

  private ProcessState<S> settled(ProcessState<S> state) {
    return state.settled(definition.evolveErased());
  }

  /** The state of the application's functions; empty if it would lack an event. */
  Optional<Object> knownOwn(ProcessState<S> folded) {
    ProcessState<S> state = settled(folded);
    return Optional.ofNullable(state.stray().isEmpty() ? state.own() : null);
  }

  /** Only a reaction needs the state. Stored commands are sent even if it cannot be folded. */
  private S ownOf(ProcessState<S> folded) {
    ProcessState<S> state = settled(folded);
    if (state.stray().isEmpty()) {
      return state.own();
    }
    ProcessState.Stray stray = state.stray().get();
    if (stray.isErased()) {
      throw new ParkEventException(
          "process '%s' has recorded an event '%s' that was erased and has no redacted form, so its state is unknown; to do without it, call ProcessManager.evolvingErased"
              .formatted(definition.name(), stray.type()));
    }
    throw new IllegalStateException(
        "process '%s' has stored a %s, which is neither one of its events nor a declared message; keep each stored class registered and declared, or drop it with an upcaster"
            .formatted(definition.name(), stray.type()));
  }
}

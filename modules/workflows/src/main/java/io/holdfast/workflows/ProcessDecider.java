// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.Decider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandAnswered;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import io.holdfast.workflows.WorkflowEvent.ProcessEnded;
import io.holdfast.workflows.WorkflowEvent.ProcessInputIgnored;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Makes a {@link ProcessManager} the decider of its processes' streams. One append has a whole
 * step: the process's own events, then each message with an event after it that says when and where
 * it goes.
 *
 * <p>An input may be delivered again, and must not be decided a second time on a later state. The
 * command service recognizes it by its id, but only if it has left an event. So a running process
 * with a state stores {@link ProcessInputIgnored} if nothing else follows.
 *
 * <p>{@link ProcessStreams} sends the calls. For example, the process of an order stores:
 *
 * <ol>
 *   <li>for a {@link Take} of the input {@code Paid}: its own event {@code Started}, the message
 *       {@code Ship}, and {@link ProcessCommandQueued}. The command is now <em>awaited</em>;
 *   <li>for an {@link Accept}, in one transaction with the events of {@code Ship}: {@link
 *       ProcessCommandAnswered}. If the target refuses instead, a {@code Take} of the refusal
 *       stores the answer, with the process's reaction;
 *   <li>nothing for a second answer, because the command is no longer awaited.
 * </ol>
 */
final class ProcessDecider<S, E>
    implements Decider<ProcessDecider.Call, ProcessDecider.State<S>, Object> {
  /** A command to the stream of a process. */
  sealed interface Call {}

  /**
   * Gives an input to a process.
   *
   * @param id of the input. That of a refusal is the id of the refused command
   */
  record Take(String processId, String id, Input input, Instant time) implements Call {}

  /** The process's part of a transaction in which a command is accepted. */
  record Accept(String id) implements Call {}

  /**
   * @param awaited the ids of the commands that have no answer yet
   */
  record State<S>(S own, Set<String> awaited, boolean hasEnded) {}

  /** Refuses a transaction whose command has its answer already. */
  static final class AnsweredException extends CommandRefusedException {
    private static final long serialVersionUID = 1L;

    AnsweredException() {
      super("the command is answered already");
    }
  }

  private final ProcessManager<S, E> manager;
  private final Targets targets;

  ProcessDecider(ProcessManager<S, E> manager, Targets targets) {
    this.manager = manager;
    this.targets = targets;
  }

  /** An id of fixed length that is the same on all nodes. */
  static String idOf(Object... parts) {
    StringBuilder all = new StringBuilder();
    for (Object part : parts) {
      all.append(part.toString().length()).append(':').append(part);
    }
    return UUID.nameUUIDFromBytes(all.toString().getBytes(UTF_8)).toString();
  }

  @Override
  public State<S> initialState() {
    return new State<>(manager.initialState(), Set.of(), false);
  }

  @Override
  public StatePolicy<State<S>> statePolicy() {
    return StatePolicy.immutable();
  }

  @Override
  public List<Object> decide(Call call, State<S> state) {
    if (call instanceof Accept accept) {
      if (!state.awaited().contains(accept.id())) {
        throw new AnsweredException();
      }
      return List.of(new ProcessCommandAnswered(accept.id(), true));
    }
    Take take = (Take) call;
    List<Object> events = new ArrayList<>();
    if (take.input() instanceof Input.Refusal) {
      if (!state.awaited().contains(take.id())) {
        return List.of();
      }
      events.add(new ProcessCommandAnswered(take.id(), false));
    }
    if (state.hasEnded()) {
      return events;
    }
    Step<S, E> step = manager.react(take.processId(), state.own(), take.input(), take.time());
    events.addAll(step.events());
    for (Message message : step.messages()) {
      String id = idOf(manager.name(), take.processId(), take.id(), events.size());
      events.add(message.payload());
      events.add(queued(id, message));
    }
    if (step.ends()) {
      events.add(new ProcessEnded());
    }
    boolean hasState = !manager.eventType().equals(Void.class);
    return events.isEmpty() && hasState ? List.of(new ProcessInputIgnored()) : events;
  }

  private WorkflowEvent queued(String id, Message message) {
    Object payload = message.payload();
    if (manager.eventType().isInstance(payload)) {
      throw new IllegalArgumentException(
          "process '%s' has a message of class %s, which is also one of its own events; give the message a class of its own"
              .formatted(manager.name(), payload.getClass().getName()));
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
  public State<S> evolve(State<S> state, Object event) {
    if (event instanceof ProcessCommandQueued queued) {
      return awaiting(state, ids -> ids.add(queued.id()));
    } else if (event instanceof ProcessCommandAnswered answered) {
      return awaiting(state, ids -> ids.remove(answered.id()));
    } else if (event instanceof ProcessEnded) {
      return new State<>(state.own(), state.awaited(), true);
    } else if (event instanceof WorkflowEvent) {
      return state;
    } else if (manager.eventType().isInstance(event)) {
      S own = manager.evolve(state.own(), manager.eventType().cast(event));
      return new State<>(own, state.awaited(), state.hasEnded());
    } else if (manager.isMessage(event)) {
      return state;
    }
    throw new IllegalStateException(
        "process '%s' has stored a %s, which is neither one of its events nor a declared message; keep each stored class registered and declared, or drop it with an upcaster"
            .formatted(manager.name(), event.getClass().getName()));
  }

  private State<S> awaiting(State<S> state, Consumer<Set<String>> change) {
    Set<String> ids = new HashSet<>(state.awaited());
    change.accept(ids);
    return new State<>(state.own(), ids, state.hasEnded());
  }
}

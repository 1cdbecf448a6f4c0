// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tests a {@link StreamDecider} or a {@link ModelDecider} with examples and without a store. Each
 * example consists of the given events and a command, followed by the expected events, exception or
 * state.
 *
 * <pre>{@code
 * DeciderSpecification.of(new Account())
 *     .given(new Deposited(100))
 *     .when(new Post(-30))
 *     .thenEvents(new Withdrawn(30))
 *     .thenState(70L);
 * }</pre>
 *
 * <p>Events and states are compared with {@code equals}. An expectation that is not met throws an
 * {@link AssertionError} whose message shows the whole example, and so does a function that changes
 * a state that is declared immutable. Other states are treated as a command service treats them.
 * Immutable, so that one specification can be the start of many examples. Thread-safe if the
 * decider's functions are pure, as they should be.
 */
public final class DeciderSpecification<C, S, E> {
  /** The decider's state in one example. */
  private interface State<S, E> {
    State<S, E> after(List<E> events);

    List<E> decide();

    S value();
  }

  /** Makes the initial state for a command. */
  private final BiFunction<DeciderSpecification<C, S, E>, C, State<S, E>> initial;

  private final Class<?> deciderClass;
  private final List<E> given;

  private DeciderSpecification(
      BiFunction<DeciderSpecification<C, S, E>, C, State<S, E>> initial,
      Class<?> deciderClass,
      List<E> given) {
    this.initial = initial;
    this.deciderClass = deciderClass;
    this.given = List.copyOf(given);
  }

  /** A specification of this decider, beginning with a stream without events. */
  public static <C, S, E> DeciderSpecification<C, S, E> of(StreamDecider<C, S, E> decider) {
    requireNonNull(decider, "decider");
    return new DeciderSpecification<>(
        (example, command) -> example.stateOf(decider, command, decider.initialState()),
        decider.getClass(),
        List.of());
  }

  /**
   * A specification of a decider for a shared stream. Each event has the decider's tags, and the
   * simple name of its class as its type. A command sees only the events that match its model's
   * query.
   */
  public static <C, S, E> DeciderSpecification<C, S, E> of(ModelDecider<C, S, E> decider) {
    requireNonNull(decider, "decider");
    return new DeciderSpecification<>(
        (example, command) -> example.stateOf(decider, command, decider.model(command)),
        decider.getClass(),
        List.of());
  }

  /**
   * This specification with more events that have already happened, in order, after the events
   * given before.
   */
  @SafeVarargs
  @SuppressWarnings("varargs") // The array is only read.
  public final DeciderSpecification<C, S, E> given(E... events) {
    List<E> all = new ArrayList<>(given);
    all.addAll(List.of(events));
    return new DeciderSpecification<>(initial, deciderClass, all);
  }

  /**
   * Folds the given events and decides the command.
   *
   * @throws RuntimeException the exception of {@code evolve}, if it did not accept an event
   * @throws AssertionError if {@code evolve} or {@code decide} has changed a state that is declared
   *     immutable
   */
  public Then<C, S, E> when(C command) {
    State<S, E> before = initial.apply(this, command).after(given);
    List<E> events;
    try {
      events = List.copyOf(before.decide());
    } catch (RuntimeException refusal) {
      return new Then<>(this, command, before::value, List.of(), refusal);
    }
    S after = before.after(events).value();
    return new Then<>(this, command, () -> after, events, /* refusal= */ null);
  }

  private State<S, E> stateOf(StreamDecider<C, S, E> decider, C command, S held) {
    return new State<>() {
      @Override
      public State<S, E> after(List<E> events) {
        S next = copy(held);
        for (E event : events) {
          next = copy(evolve(next, event)); // The state may hold a part of the event.
        }
        return stateOf(decider, command, next);
      }

      // Holds the state under the decider's policy, as a command service does.
      private S copy(S state) {
        return decider.statePolicy() instanceof StatePolicy.Copied<S> copied
            ? copied.copier().apply(state)
            : state;
      }

      private S evolve(S state, E event) {
        return underPolicy("evolve", event, state, () -> decider.evolve(state, event));
      }

      @Override
      public List<E> decide() {
        S state = copy(held);
        return underPolicy("decide", command, state, () -> decider.decide(command, state));
      }

      private <R> R underPolicy(String function, Object input, S state, Supplier<R> call) {
        return decider.statePolicy() instanceof StatePolicy.Immutable<?>
            ? withoutMutation(function, input, state, call)
            : call.get();
      }

      @Override
      public S value() {
        return held;
      }
    };
  }

  /**
   * A model hands out copies of its state, so two of them share only what is declared immutable.
   */
  private State<S, E> stateOf(ModelDecider<C, S, E> decider, C command, DecisionModel<S> model) {
    return new State<>() {
      @Override
      public State<S, E> after(List<E> events) {
        DecisionModel<S> next = model;
        for (E event : events) {
          next = evolve(next, event);
        }
        return stateOf(decider, command, next);
      }

      private DecisionModel<S> evolve(DecisionModel<S> before, E event) {
        Class<?> type =
            event instanceof Enum<?> constant ? constant.getDeclaringClass() : event.getClass();
        var stored =
            new StreamDomainEvent<>(
                "example",
                "example",
                type.getSimpleName(),
                /* version= */ 1,
                /* timestamp= */ 0,
                event,
                EventMetadata.empty(),
                decider.tags(event));
        S state;
        try {
          state = before.state();
        } catch (RuntimeException incomplete) { // A join need not accept the states between events.
          return before.after(stored);
        }
        return withoutMutation("evolve", event, state, () -> before.after(stored));
      }

      @Override
      public List<E> decide() {
        return withoutMutation(
            "decide", command, model.state(), () -> decider.decide(command, model.state()));
      }

      @Override
      public S value() {
        return model.state();
      }
    };
  }

  /** The result of a function. It must not change an immutable state, even if it throws. */
  private <R> R withoutMutation(String function, Object input, S state, Supplier<R> call) {
    Imprint before = new Imprint(state, deciderClass);
    R result;
    try {
      result = call.get();
    } catch (RuntimeException thrown) {
      requireUnchanged(function, input, state, before);
      throw thrown;
    }
    requireUnchanged(function, input, state, before);
    return result;
  }

  private void requireUnchanged(String function, Object input, S state, Imprint before) {
    if (before.hasChanged()) {
      throw new AssertionError(
          "given events%s\n%s changed the state that it was given, for %s\nto %s\nthe state is declared immutable; return a new object, or declare StatePolicy.copiedBy"
              .formatted(Then.lines(given), function, input, state));
    }
  }

  /** The result of the command. Immutable. */
  public static final class Then<C, S, E> {
    private final DeciderSpecification<C, S, E> specification;
    private final C command;
    private final Supplier<S> state;
    private final List<E> events;
    private final @Nullable RuntimeException refusal;

    private Then(
        DeciderSpecification<C, S, E> specification,
        C command,
        Supplier<S> state,
        List<E> events,
        @Nullable RuntimeException refusal) {
      this.specification = specification;
      this.command = command;
      this.state = state;
      this.events = events;
      this.refusal = refusal;
    }

    /** Expects that the command was accepted, with exactly these events in order. */
    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only read.
    public final Then<C, S, E> thenEvents(E... expected) {
      if (refusal != null || !events.equals(List.of(expected))) {
        throw failure("events" + lines(List.of(expected)));
      }
      return this;
    }

    /** Expects that the command was accepted, without any events. */
    public Then<C, S, E> thenNothing() {
      if (refusal != null || !events.isEmpty()) {
        throw failure("no events");
      }
      return this;
    }

    /**
     * Expects this state after the new events. After a refused command, this is the state after the
     * given events.
     */
    public Then<C, S, E> thenState(S expected) {
      if (!Objects.equals(state.get(), expected)) {
        throw failure("state " + expected);
      }
      return this;
    }

    /**
     * Expects that {@code decide} threw an exception of this class or a subclass. With {@link
     * CommandRefusedException}, this holds for exactly the commands that {@code tryHandle} of a
     * command service reports as refused.
     *
     * @return the exception, for assertions on its message or fields
     */
    public <X extends RuntimeException> X thenException(Class<X> type) {
      if (!type.isInstance(refusal)) {
        throw failure("exception " + type.getName());
      }
      return type.cast(refusal);
    }

    private AssertionError failure(String expected) {
      String outcome =
          refusal == null
              ? "events" + lines(events) + "\nstate " + state.get()
              : "exception " + refusal;
      return new AssertionError(
          "given events%s\nwhen %s\nexpected %s\nbut got %s"
              .formatted(lines(specification.given), command, expected, outcome),
          refusal);
    }

    private static String lines(List<?> events) {
      StringBuilder lines = new StringBuilder(events.isEmpty() ? " (none)" : "");
      events.forEach(event -> lines.append("\n  ").append(event));
      return lines.toString();
    }
  }
}

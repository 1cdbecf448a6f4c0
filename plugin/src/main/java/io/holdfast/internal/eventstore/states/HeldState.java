// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.states;

import io.holdfast.eventstore.decider.StatePolicy;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Guards a decider's cached state, so that a change in place cannot reach the next command unless
 * its event is stored. A command calls {@link #show} to decide, {@link #afterNew} with its events,
 * and {@link #takeBack} if their append fails. Thread-safe if it {@link #isShareable}. Otherwise it
 * belongs to one command at a time, and events use it up: they may change it in place.
 */
public interface HeldState<S> {
  /**
   * Holds a state.
   *
   * @param initial returns the initial state once more. Objects that it has in common with a state
   *     belong to the application, and must stay as they are
   * @param decider the class of the application's functions
   */
  static <S> HeldState<S> of(
      S state, StatePolicy<S> policy, Supplier<S> initial, Class<?> decider, Class<?> eventType) {
    if (policy instanceof StatePolicy.Copied<S> copied) {
      return new DeclaredState<>(state, copied.copier());
    }
    return policy instanceof StatePolicy.Immutable<?>
        ? new DeclaredState<>(state, UnaryOperator.identity())
        : new UndeclaredState<>(state, new Constants(new Parts(decider, eventType), initial));
  }

  /** Shows the state to a function. Its changes to the state do not last. */
  <R> R show(Function<S, R> function);

  /** The state itself, for a test that compares it. */
  S state();

  /** The state for a caller, who may keep it. */
  S export();

  /** The state after stored events. This one is used up, unless it is shareable. */
  <E> HeldState<S> after(List<E> events, BiFunction<S, E, S> evolve);

  /** Like {@link #after}, for events that are not stored yet. The events are never changed. */
  <E> HeldState<S> afterNew(List<E> events, BiFunction<S, E, S> evolve);

  /** Makes this state usable again after {@link #afterNew}. Returns whether that was possible. */
  default boolean takeBack() {
    return true;
  }

  /** Whether several commands can use this state at once. */
  default boolean isShareable() {
    return true;
  }

  /** Whether the result of {@link #export} stays unchanged when further events are applied. */
  default boolean isCopyable() {
    return true;
  }

  /** This state for repeated use: like the initial state, it is never changed in place. */
  default HeldState<S> asConstant() {
    return this;
  }
}

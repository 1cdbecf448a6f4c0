// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * A state under its {@link StatePolicy}. States are cached, so a change in place could reach the
 * next command although its event was never stored. The application therefore gets only copies,
 * unless the state is immutable. Thread-safe.
 */
final class HeldState<S> {
  private final S state;
  private final UnaryOperator<S> copier;

  private HeldState(S state, UnaryOperator<S> copier) {
    this.state = state;
    this.copier = copier;
  }

  static <S> HeldState<S> of(S state, StatePolicy<S> policy) {
    return switch (policy) {
      case StatePolicy.Copied<S> copied -> new HeldState<>(state, copied.copier());
      case StatePolicy.Immutable<S> _ -> new HeldState<>(state, UnaryOperator.identity());
    };
  }

  /** The state for the application, which may keep it. */
  S export() {
    return copier.apply(state);
  }

  /** The state after stored events. */
  <E> HeldState<S> after(List<E> events, BiFunction<S, E, S> evolve) {
    S next = export();
    for (E event : events) {
      next = evolve.apply(next, event);
    }
    return new HeldState<>(next, copier);
  }

  /** Like {@link #after}, for events that are not stored yet. The events are never changed. */
  <E> HeldState<S> afterNew(List<E> events, BiFunction<S, E, S> evolve) {
    // The state may hold a part of an event that is not stored yet. A copy keeps that unchanged.
    return after(events, evolve.andThen(copier));
  }
}

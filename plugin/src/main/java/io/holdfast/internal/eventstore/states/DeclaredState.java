// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.states;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A state with a declared policy. The application gets only copies, unless it is immutable. */
record DeclaredState<S>(S state, UnaryOperator<S> copier) implements HeldState<S> {
  @Override
  public <R> R show(Function<S, R> function) {
    return function.apply(export());
  }

  @Override
  public S export() {
    return copier.apply(state);
  }

  @Override
  public <E> HeldState<S> after(List<E> events, BiFunction<S, E, S> evolve) {
    S next = export();
    for (E event : events) {
      next = evolve.apply(next, event);
    }
    return new DeclaredState<>(next, copier);
  }

  @Override
  public <E> HeldState<S> afterNew(List<E> events, BiFunction<S, E, S> evolve) {
    // The state may hold a part of an event that is not stored yet. A copy keeps that unchanged.
    return after(events, evolve.andThen(copier));
  }
}

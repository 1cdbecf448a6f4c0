// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import io.holdfast.internal.serialization.Application;
import io.holdfast.internal.serialization.DeepCopy;
import io.holdfast.internal.serialization.SameValues;
import java.util.List;
import java.util.function.BiFunction;

/**
 * A state that never changes, even if its class is mutable: the application's code gets only
 * {@linkplain DeepCopy copies}. So commands, attempts and snapshots can share it. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality")
final class GuardedState<S> {
  private final S state;
  private final Application application;

  /** Whether the state is known to be its own copy, as an immutable one is. */
  private volatile boolean isShared;

  GuardedState(S state, Application application) {
    this.state = state;
    this.application = application;
  }

  S copy() {
    if (isShared) {
      return state;
    }
    S copy = copyOf(state);
    isShared = copy == state;
    return copy;
  }

  <T> T copyOf(T value) {
    return new DeepCopy(application).of(value);
  }

  <P> GuardedState<S> after(List<P> events, BiFunction<S, P, S> evolve) {
    S next = copy();
    for (P event : events) {
      next =
          DeepCopy.isConstant(next)
              ? afterConstant(next, event, evolve)
              : evolve.apply(next, event);
    }
    return new GuardedState<>(next, application);
  }

  /**
   * A pure function may recognize a constant by its identity, and another one may change it. So a
   * mutable constant is passed only after the function has left a copy of it unchanged.
   */
  private <P> S afterConstant(S constant, P event, BiFunction<S, P, S> evolve) {
    S copy = new DeepCopy(application).evenOfConstant(constant);
    if (copy != constant) {
      try {
        S next = evolve.apply(copy, event);
        if (isChanged(copy, constant)) {
          return next;
        }
      } catch (RuntimeException thrown) {
        if (isChanged(copy, constant)) {
          throw thrown;
        }
      }
    }
    return evolve.apply(constant, event);
  }

  private boolean isChanged(S copy, S constant) {
    return SameValues.differ(application, copy, new DeepCopy(application).evenOfConstant(constant));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import java.util.function.UnaryOperator;

/**
 * Declares how commands can share the state of a {@link StreamDecider} or a {@link DecisionModel}.
 *
 * @param <S> the type of the state
 */
public sealed interface StatePolicy<S> {
  /**
   * A state and its parts are never modified. Commands, callers and snapshots all get the same
   * object.
   */
  static <S> StatePolicy<S> immutable() {
    return new Immutable<>();
  }

  /**
   * A state may be changed. The decider, callers and snapshots get only copies.
   *
   * @param copier returns a state that shares no mutable part with its argument. It may return a
   *     constant that nobody changes as it is. Several threads may call it at once
   */
  static <S> StatePolicy<S> copiedBy(UnaryOperator<S> copier) {
    return new Copied<>(copier);
  }

  /** The result of {@link #immutable}. */
  record Immutable<S>() implements StatePolicy<S> {}

  /** The result of {@link #copiedBy}. */
  record Copied<S>(UnaryOperator<S> copier) implements StatePolicy<S> {
    public Copied {
      requireNonNull(copier, "copier");
    }
  }
}

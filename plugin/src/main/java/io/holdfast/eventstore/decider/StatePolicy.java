// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import java.util.function.UnaryOperator;

/**
 * Declares how commands can share the state of a {@link Decider} or a {@link DecisionModel}.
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

  /**
   * The policy of a {@link Decider} that declares none. States are inspected by reflection, and a
   * mutable one serves one command at a time. This is slower than the other policies.
   *
   * <p>The service warns once if a state changes in place. It undoes changes that must not last:
   * those made by {@code decide}, by a failed attempt, or to a constant initial state. The decider
   * gets the state objects that it returned, so {@code ==} works. The limits are:
   *
   * <ul>
   *   <li>The service inspects records, arrays, collections, JSON trees, and classes whose package
   *       has the same first two segments, such as {@code com.example}, as that of the decider or
   *       its events. Other objects, except values such as strings and times, cannot be copied or
   *       restored. The service warns about them, and reads the stream again after a failed
   *       attempt.
   *   <li>Callers get a copy of the state. If the state refers to a mutable constant, {@code ==}
   *       with that constant works on the copy only if the constant is part of the initial state,
   *       or a static final field of its own class or of the decider.
   *   <li>If {@code evolve} changes a constant other than the initial state, other streams may see
   *       that change.
   *   <li>A state from a snapshot is a new object, unless it is an enum or a Kotlin {@code object}.
   *       Compare it with {@code equals}.
   *   <li>All states with mutable constants share one lock in a JVM, so their calls of {@code
   *       decide} and {@code evolve} run one at a time.
   *   <li>A state must not refer to objects that other threads change, because their changes may be
   *       undone, too.
   * </ul>
   *
   * @deprecated Use {@link #immutable} or {@link #copiedBy}. A policy is not stored, so events and
   *     snapshots stay valid.
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  static <S> StatePolicy<S> undeclared() {
    return new Undeclared<>();
  }

  /** The result of {@link #immutable}. */
  record Immutable<S>() implements StatePolicy<S> {}

  /** The result of {@link #copiedBy}. */
  record Copied<S>(UnaryOperator<S> copier) implements StatePolicy<S> {
    public Copied {
      requireNonNull(copier, "copier");
    }
  }

  /**
   * The result of {@link #undeclared}.
   *
   * @deprecated Use {@link #immutable} or {@link #copiedBy}.
   */
  @Deprecated
  record Undeclared<S>() implements StatePolicy<S> {}
}

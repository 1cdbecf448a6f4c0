// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

/**
 * A {@link Decider} that must declare its {@link StatePolicy}. Implement it for an aggregate, whose
 * commands depend on all events of its stream. For commands that depend on only some, see {@link
 * ModelDecider}.
 *
 * @param <C> the type of the commands
 * @param <S> the type of the state
 * @param <E> the type of the events
 */
public interface StreamDecider<C, S, E> extends Decider<C, S, E> {
  /**
   * Returns {@link StatePolicy#immutable} if no code ever changes a state or its parts, and {@link
   * StatePolicy#copiedBy} otherwise. Must always return the same value.
   */
  @Override
  StatePolicy<S> statePolicy();
}

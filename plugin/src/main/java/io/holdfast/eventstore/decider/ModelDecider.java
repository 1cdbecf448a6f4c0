// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import java.util.List;
import java.util.Set;

/**
 * The decision logic for commands that depend on some events of a stream. Such a stream belongs to
 * many entities, such as all courses and students of a school. Two commands conflict only if one of
 * them appends an event on which the other depends.
 *
 * <p>All functions are pure, and the same rules hold as for a {@link StreamDecider}.
 *
 * @param <C> the type of the commands
 * @param <S> the type of the state, which holds only the data that decisions need; immutable
 * @param <E> the type of the events
 */
public interface ModelDecider<C, S, E> {
  /** The events on which a command depends, and the state to which they lead. */
  DecisionModel<S> model(C command);

  /**
   * The events that result from a command, in order; empty if nothing happens.
   *
   * @throws CommandRefusedException to refuse the command, as in {@link StreamDecider#decide}
   */
  List<E> decide(C command, S state);

  /**
   * The tags with which an event is stored. Models find the event by them, so name every entity
   * whose decisions it affects.
   */
  Set<String> tags(E event);
}

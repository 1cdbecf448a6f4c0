// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventQuery;
import java.util.List;
import java.util.Set;

/** A decider whose commands depend on all events of the stream. */
record WholeStream<C, S, E>(StreamDecider<C, S, E> decider, Class<E> eventType)
    implements ModelDecider<C, S, E> {
  @Override
  public DecisionModel<S> model(C command) {
    return initialModel();
  }

  DecisionModel<S> initialModel() {
    return modelFrom(decider.initialState());
  }

  /** The model that continues from a state. */
  DecisionModel<S> modelFrom(S state) {
    return DecisionModel.holding(
        EventQuery.all(),
        held(state),
        new Evolution<S, E>(
            eventType,
            decider::evolve,
            decider::evolveErased,
            firstVersion -> held(decider.stateAfterDeletion(firstVersion))));
  }

  private HeldState<S> held(S state) {
    requireNonNull(state, "initialState");
    return HeldState.of(state, requireNonNull(decider.statePolicy(), "statePolicy"));
  }

  @Override
  public List<E> decide(C command, S state) {
    return decider.decide(command, state);
  }

  @Override
  public Set<String> tags(E event) {
    return Set.of();
  }
}

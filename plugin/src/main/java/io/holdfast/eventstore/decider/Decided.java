// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import io.holdfast.eventstore.StreamDomainEvent;
import java.util.List;
import java.util.Optional;

/**
 * The result of a command. The events that the decider returned are stored.
 *
 * @param events the events that were appended, in order; empty if the decider returned none
 * @param state the state after these events. For a {@linkplain CommandService#handleOnce retried
 *     command}, it also includes the events since
 * @param version the stream's version after these events. Without events, it is the version on
 *     which the command was decided; 0 for a stream that never had an event
 */
public record Decided<S, E>(List<StreamDomainEvent<E>> events, S state, long version) {
  public Decided {
    events = List.copyOf(events);
  }

  /** Stands in for a state that is unknown. */
  private record Unknown(RuntimeException reason) {}

  /**
   * A model's state for a result. A retry of a stored command must succeed even if there is none.
   * Until it is a result's state, it must only be passed on.
   */
  @SuppressWarnings("unchecked") // state() returns no Unknown.
  static <S> S stateOf(DecisionModel<S> model) {
    Optional<RuntimeException> refusal = model.refusal();
    return refusal.isPresent() ? (S) new Unknown(refusal.get()) : model.state();
  }

  /**
   * The state after the events.
   *
   * @throws RuntimeException only for a retried command, if the stream has lost an event since,
   *     which the state needs. It is the exception with which a new command fails
   */
  @Override
  public S state() {
    if (state instanceof Unknown unknown) {
      throw unknown.reason();
    }
    return state;
  }
}

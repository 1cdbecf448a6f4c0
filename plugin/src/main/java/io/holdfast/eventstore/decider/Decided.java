// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import io.holdfast.eventstore.StreamDomainEvent;
import java.util.List;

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
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.StreamDomainEvent;
import java.util.List;
import java.util.Map;

/**
 * The result of a {@linkplain Commands transaction}. All of its events are stored. Immutable.
 *
 * <pre>{@code
 * long balance = committed.decided(accounts, "17").state();
 * }</pre>
 */
public final class Committed {
  private final SeveralStreams<?> participants;
  private final List<Object> states; // in the order of the participants
  private final Map<String, AppendBatchResult> streams;

  Committed(
      SeveralStreams<?> participants, List<Object> states, Map<String, AppendBatchResult> streams) {
    this.participants = participants;
    this.states = states;
    this.streams = Map.copyOf(streams);
  }

  /**
   * The new events, the state and the version of one stream, even if it got no events.
   *
   * @param service the service through which the stream took part, or a copy from its {@code with…}
   *     methods
   * @param streamId as for {@link CommandService#handle}
   * @throws IllegalArgumentException if the stream did not take part through this service
   */
  @SuppressWarnings("unchecked") // The state and the events are those of this service's decider.
  public <S, E> Decided<S, E> decided(CommandService<?, S, E> service, String streamId) {
    String id = service.streamId(streamId);
    participants.requireStream(service, id);
    AppendBatchResult stream = requireNonNull(streams.get(id));
    return new Decided<>(
        (List<StreamDomainEvent<E>>) (List<?>) stream.events(),
        (S) states.get(participants.ids().indexOf(id)),
        stream.currentVersion());
  }

  /**
   * The new events and the version of every stream, by its id in the store, such as {@code
   * Account|17}.
   */
  public Map<String, AppendBatchResult> streams() {
    return streams;
  }

  @Override
  public String toString() {
    return "Committed" + participants.ids();
  }
}

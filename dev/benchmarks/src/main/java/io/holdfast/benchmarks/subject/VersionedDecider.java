// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.Use;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Does the work of a {@link VersionedEntity} with a {@link CommandService} and its defaults. */
final class VersionedDecider {
  private record Add(String stream, long expectedVersion, List<StreamEvent> events) {}

  private static final class Rule implements StreamDecider<Add, Long, Object> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public StatePolicy<Long> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Object> decide(Add command, Long folded) {
      Use.requireEvents(command.stream(), folded, command.expectedVersion());
      return List.copyOf(command.events());
    }

    @Override
    public Long evolve(Long folded, Object event) {
      return folded + 1;
    }
  }

  /** Lets a decider return {@link StreamEvent}s, because the types of a log have no classes. */
  record Serializer(EventSerializer payloads) implements EventSerializer {
    @Override
    public Optional<String> typeOf(Object payload) {
      return payload instanceof StreamEvent event
          ? Optional.of(event.type())
          : payloads.typeOf(payload);
    }

    @Override
    public SerializedPayload serialize(String type, Object payload) {
      return payloads.serialize(
          type, payload instanceof StreamEvent event ? event.payload() : payload);
    }

    @Override
    public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
      return payloads.deserialize(type, payload);
    }
  }

  private final CommandService<Add, Long, Object> service;

  /**
   * @param store has the {@link Serializer}
   */
  VersionedDecider(EventStore store) {
    service = CommandService.of(store, new Rule(), Object.class);
  }

  /** The expected version is only checked: the service finds the stream's state by itself. */
  CompletionStage<?> handle(String stream, long expectedVersion, List<StreamEvent> events) {
    String userId = events.get(0).userId();
    return service.handle(
        stream,
        new Add(stream, expectedVersion, events),
        userId == null ? EventMetadata.empty() : EventMetadata.empty().withUserId(userId));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.internal.entity.ActorStreams;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.List;
import java.util.Optional;

/**
 * The serializer of {@link ActorStreams}. Pekko deserializes their events. It writes JSON for those
 * who publish them.
 */
final class ActorPayloads implements EventSerializer {
  private final EventSerializer json = JsonEventSerializer.create();

  @Override
  public Optional<String> typeOf(Object payload) {
    throw new UnsupportedOperationException(ActorStreams.READ_ONLY);
  }

  @Override
  public SerializedPayload serialize(String type, Object payload) {
    return json.serialize(type, payload);
  }

  @Override
  public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
    throw new UnsupportedOperationException("an event of an actor comes with its payloads");
  }
}

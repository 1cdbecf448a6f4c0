// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import io.holdfast.internal.entity.ActorStreams;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.List;
import java.util.Optional;

/**
 * The serializer of the read-only {@link ActorStreams}. It only writes payloads as JSON, for code
 * that publishes events. It never reads, because Pekko deserializes the events of actors.
 */
public final class ActorPayloads implements EventSerializer {
  /** Pekko may have stored an event with Jackson 3. Its annotations must not prevent an export. */
  private final EventSerializer json =
      JsonEventSerializer.lossless().allowJackson3Annotations().build();

  public ActorPayloads() {}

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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.orders;

import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.List;
import java.util.Optional;

/**
 * Reads an event as plain JSON if it does not fit its class. The sample needs this because its
 * clients can append any data under any type. A service that alone writes its streams does not.
 */
final class LenientSerializer implements EventSerializer {
  private final EventSerializer typed;
  private final EventSerializer plain = JsonEventSerializer.of();

  LenientSerializer(Class<?>... types) {
    this.typed = JsonEventSerializer.of(types);
  }

  @Override
  public Optional<String> typeOf(Object payload) {
    return typed.typeOf(payload);
  }

  @Override
  public SerializedPayload serialize(String type, Object payload) {
    return typed.serialize(type, payload);
  }

  @Override
  public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
    try {
      return typed.deserialize(type, payload);
    } catch (SerializationException doesNotFit) {
      return plain.deserialize(type, payload);
    }
  }
}

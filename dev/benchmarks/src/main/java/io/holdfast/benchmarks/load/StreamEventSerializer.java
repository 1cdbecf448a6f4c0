// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Stores the events of a {@code VersionedEntity} as JSON, with their type as manifest. A journal
 * has no place for the user who caused an event, so the user's id is a part of the JSON. Public
 * only because Pekko creates it by its name.
 */
public final class StreamEventSerializer extends SerializerWithStringManifest {
  private static final int IDENTIFIER = 720_114;

  /** The JSON of an event that names its user. */
  record ByUser(String userId, Object payload) {}

  private final ObjectMapper mapper = new ObjectMapper();

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object event) {
    return ((StreamEvent) event).type();
  }

  @Override
  public byte[] toBinary(Object object) {
    StreamEvent event = (StreamEvent) object;
    String userId = event.userId();
    try {
      return mapper.writeValueAsBytes(
          userId == null ? event.payload() : new ByUser(userId, event.payload()));
    } catch (IOException e) {
      throw new IllegalArgumentException("%s cannot be written as JSON".formatted(event), e);
    }
  }

  /** Reads an event whose payload is the whole JSON. */
  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    try {
      return new StreamEvent(manifest, mapper.readTree(bytes), null);
    } catch (IOException e) {
      throw new IllegalArgumentException("event of type '%s' is no JSON".formatted(manifest), e);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * An event on its way through {@linkplain Upcaster upcasters}. Its payload is a JSON tree that is
 * not yet converted to a class.
 *
 * @param type the logical type name
 * @param schemaVersion the schema version of the type, from 1
 * @param payload the payload; an upcaster may change it in place
 */
public record JsonEvent(String type, int schemaVersion, JsonNode payload) {
  public JsonEvent {
    requireNonNull(type, "type");
    requireNonNull(payload, "payload");
    if (schemaVersion < 1) {
      throw new IllegalArgumentException(
          "schema version %s of event type '%s' is below 1; versions begin at 1"
              .formatted(schemaVersion, type));
    }
  }

  /** This event at the next schema version of its type. */
  public JsonEvent next(JsonNode nextPayload) {
    return new JsonEvent(type, schemaVersion + 1, nextPayload);
  }

  /**
   * The payload as a JSON object.
   *
   * @throws SerializationException if the payload is not a JSON object
   */
  public ObjectNode object() {
    if (payload instanceof ObjectNode object) {
      return object;
    }
    throw SerializationException.withSummary(
        "the payload of event type '%s', schema version %s, is no JSON object but %s"
            .formatted(type, schemaVersion, payload.getNodeType()));
  }
}

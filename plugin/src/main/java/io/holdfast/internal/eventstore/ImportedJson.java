// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializedPayload;

/** A payload that is appended with its own schema version, instead of the serializer's. */
public record ImportedJson(SerializedPayload json) {

  /** Any other serializer may have to encrypt the payload, so it must not be bypassed. */
  SerializedPayload storedBy(EventSerializer serializer) {
    if (!(serializer instanceof JsonEventSerializer)) {
      throw new IllegalArgumentException(
          "this store's serializer cannot keep its content type '%s'; use `holdfast stream import`"
              .formatted(json.contentType()));
    }
    return json;
  }
}

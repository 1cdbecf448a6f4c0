// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import java.util.List;

/** Reads a payload that is not JSON, and whose type is not registered, as a {@code byte[]}. */
final class RawBytes {
  /** Compressed and encrypted payloads, and those of persistent actors, need their own reader. */
  private static final String OWN_FORMATS = "application/vnd.holdfast.";

  private RawBytes() {}

  static boolean fit(SerializedPayload payload) {
    return !payload.isJson() && !payload.mediaType().startsWith(OWN_FORMATS);
  }

  static List<TypedPayload> read(String type, SerializedPayload payload) {
    return List.of(new TypedPayload(type, payload.bytes().toArray()));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.serialization.SerializedPayload;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Optional;

/** A persistent actor's event as a payload, whose content type names Pekko's serializer. */
public final class ActorBytes {
  private static final String MEDIA_TYPE = "application/vnd.holdfast.actor";

  private ActorBytes() {}

  static SerializedPayload write(SerializedObject event) {
    return new SerializedPayload(
        "%s; serializer=%s; manifest=\"%s\""
            .formatted(
                MEDIA_TYPE, event.serializerId(), URLEncoder.encode(event.manifest(), UTF_8)),
        event.bytes());
  }

  /** Empty for any other payload. */
  public static Optional<SerializedObject> read(SerializedPayload payload) {
    return payload.mediaType().equals(MEDIA_TYPE)
        ? Optional.of(
            new SerializedObject(
                Integer.parseInt(payload.parameter("serializer").orElseThrow()),
                URLDecoder.decode(payload.parameter("manifest").orElse(""), UTF_8),
                payload.bytes()))
        : Optional.empty();
  }
}

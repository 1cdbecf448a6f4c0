// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.redact;

import io.holdfast.cli.common.Json;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.serialization.GzipPayloads;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializedPayload;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The new content of one event, as the operator has given it. A null keeps the stored value.
 *
 * @param metadata a JSON object
 */
record Replacement(
    String streamId,
    long version,
    @Nullable ByteString payload,
    @Nullable String contentType,
    @Nullable String metadata,
    StreamLimits limits) {

  boolean isFor(String id, long sequenceNr) {
    return streamId.equals(id) && version == sequenceNr;
  }

  /**
   * @throws IllegalArgumentException if the store would not accept the result in an append
   */
  EventData applyTo(EventData stored) {
    SerializedPayload content =
        payload == null
            ? stored.payload()
            : new SerializedPayload(contentType(stored.payload()), payload);
    EventData event =
        new EventData(
            stored.id(),
            stored.type(),
            content,
            metadata == null ? stored.metadata() : metadata,
            stored.tags());
    if (payload != null && content.isJson() && !Json.isValid(payload)) {
      throw new IllegalArgumentException(
          "The file of --payload is not valid JSON in UTF-8, but the content type is '%s'. Correct the file, or add --content-type."
              .formatted(content.contentType()));
    }
    Optional<String> problem = limits.checkEvents(List.of(event));
    if (problem.isPresent()) {
      throw new IllegalArgumentException("The replacement is refused: " + problem.get());
    }
    return event;
  }

  private String contentType(SerializedPayload stored) {
    if (contentType != null) {
      return contentType;
    }
    String plain =
        stored.mediaType().equals(GzipPayloads.MEDIA_TYPE)
            ? stored.parameter("content").orElse(stored.contentType())
            : stored.contentType();
    if (plain.startsWith("application/vnd.holdfast.")) {
      throw new IllegalArgumentException(
          "The event is encrypted ('%s'), and its replacement will not be. Name the replacement's type with --content-type, or use `holdfast erase`."
              .formatted(plain));
    }
    return plain;
  }
}

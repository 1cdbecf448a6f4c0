// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.internal.serialization.Utf8Strings;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * The bytes of a payload, and the media type that says how to read them.
 *
 * @param contentType a media type, for example {@code application/json}, or {@code
 *     application/json; schema=2} for the second schema version of the event type
 * @param bytes the payload; immutable
 */
public record SerializedPayload(String contentType, ByteString bytes) {
  /** The media type of JSON text in UTF-8. Such payloads are stored as readable text. */
  public static final String JSON = "application/json";

  private static final String SCHEMA = "schema";

  public SerializedPayload {
    requireNonNull(contentType, "contentType");
    requireNonNull(bytes, "bytes");
  }

  /**
   * Creates a JSON payload.
   *
   * @param schemaVersion the schema version of the event type, from 1
   */
  public static SerializedPayload json(int schemaVersion, ByteString text) {
    String contentType =
        schemaVersion == 1
            ? JSON
            : MediaType.of(JSON).with(SCHEMA, Integer.toString(schemaVersion)).toString();
    return new SerializedPayload(contentType, text);
  }

  /** Whether the bytes are JSON text in UTF-8, with any schema version. */
  public boolean isJson() {
    return mediaType().equals(JSON);
  }

  /**
   * The reason why the payload does not match its content type and cannot be read; empty if there
   * is no problem.
   */
  public Optional<String> problem() {
    if (!isJson()) {
      return Optional.empty();
    }
    try {
      schemaVersion();
    } catch (SerializationException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    return Utf8Strings.isText(bytes)
        ? Optional.empty()
        : Optional.of(
            "the payload has content type '%s' and is not in UTF-8; write it in UTF-8, or with another content type"
                .formatted(contentType));
  }

  /**
   * Whether two payloads have the same meaning. For JSON, the order of the names in an object does
   * not matter.
   */
  public boolean means(SerializedPayload other) {
    return equals(other)
        || (isJson()
            && contentType.equals(other.contentType)
            && StoredJson.sameMeaning(bytes, other.bytes));
  }

  /** The content type without its parameters, in lower case. */
  public String mediaType() {
    return contentType.equals(JSON) ? JSON : MediaType.nameOf(contentType);
  }

  /**
   * A parameter of the content type.
   *
   * @param name in lower case
   * @throws SerializationException if the content type is malformed
   */
  public Optional<String> parameter(String name) {
    return contentType.indexOf(';') < 0
        ? Optional.empty()
        : Optional.ofNullable(MediaType.parse(contentType).parameters().get(name));
  }

  /**
   * The schema version of the event type when the payload was written. This is the parameter {@code
   * schema} of the content type, or 1 if there is none.
   *
   * @throws SerializationException if the parameter is not a number from 1
   */
  public int schemaVersion() {
    String version = parameter(SCHEMA).orElse("1");
    try {
      int number = Integer.parseInt(version);
      if (number >= 1) {
        return number;
      }
    } catch (NumberFormatException e) {
      // The exception below handles this case too.
    }
    throw SerializationException.withSummary(
        "content type '%s' has schema '%s'; a schema version is a number from 1"
            .formatted(contentType, version));
  }
}

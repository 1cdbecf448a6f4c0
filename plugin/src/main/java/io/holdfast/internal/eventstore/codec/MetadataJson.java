// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.internal.serialization.NegativeZeros;
import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.internal.serialization.Utf8Strings;
import io.holdfast.serialization.SerializationException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts event metadata to and from its stored form: one JSON object with the named fields first,
 * followed by the other entries. Fractions are read as decimals; {@link NegativeZeros} keeps -0.0.
 */
public final class MetadataJson {
  private static final JsonMapper JSON =
      JsonMapper.builder(StoredJson.factory())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();
  private static final ObjectReader OBJECT =
      JSON.readerFor(new TypeReference<LinkedHashMap<String, @Nullable Object>>() {});

  /** The JSON before the value of each named field. */
  private static final List<String> PREFIXES =
      Stream.of(EventMetadata.CAUSATION_ID, EventMetadata.CORRELATION_ID, EventMetadata.USER_ID)
          .map(name -> '"' + name + "\":\"")
          .toList();

  private MetadataJson() {}

  /** Returns {@code null} if no metadata is set. */
  public static @Nullable String write(EventMetadata metadata) {
    if (metadata.isEmpty()) {
      return null;
    }
    Map<String, @Nullable Object> object = new LinkedHashMap<>();
    putIfSet(object, EventMetadata.CAUSATION_ID, metadata.causationId());
    putIfSet(object, EventMetadata.CORRELATION_ID, metadata.correlationId());
    putIfSet(object, EventMetadata.USER_ID, metadata.userId());
    object.putAll(metadata.entries());
    try {
      String json = JSON.writeValueAsString(object);
      // Checks that the JSON can be read. In named fields, only a lone surrogate could fail that.
      if (!metadata.entries().isEmpty() || !Utf8Strings.isEncodable(json)) {
        StoredJson.check(json);
      }
      return json;
    } catch (IOException | NumberFormatException | SerializationException e) {
      throw new SerializationException("metadata cannot be stored: " + e.getMessage(), e);
    }
  }

  private static void putIfSet(
      Map<String, @Nullable Object> object, String name, @Nullable String value) {
    if (value != null) {
      object.put(name, value);
    }
  }

  public static EventMetadata read(@Nullable String json) {
    if (json == null) {
      return EventMetadata.empty();
    }
    EventMetadata named = readNamed(json);
    if (named != null) {
      return named;
    }
    try (JsonParser parser = new NegativeZeros(JSON.createParser(json))) {
      Map<String, @Nullable Object> object = OBJECT.readValue(parser);
      return new EventMetadata(
          text(object.remove(EventMetadata.CAUSATION_ID)),
          text(object.remove(EventMetadata.CORRELATION_ID)),
          text(object.remove(EventMetadata.USER_ID)),
          object);
    } catch (IOException e) {
      throw new SerializationException("metadata cannot be read: " + e.getMessage(), e);
    }
  }

  /**
   * Reads the usual metadata, which costs much less than a parser does: only named fields, as
   * {@link #write} writes them, without escapes. Returns {@code null} for any other JSON.
   */
  private static @Nullable EventMetadata readNamed(String json) {
    @Nullable String[] values = new String[PREFIXES.size()];
    int at = 0; // At the brace or comma before the next field.
    for (int i = 0; i < values.length; i++) {
      String prefix = PREFIXES.get(i);
      if (json.startsWith(prefix, at + 1) && json.charAt(at) == (at == 0 ? '{' : ',')) {
        int start = at + 1 + prefix.length();
        int end = start;
        for (; end < json.length() && json.charAt(end) != '"'; end++) {
          if (json.charAt(end) == '\\' || json.charAt(end) < ' ') {
            return null;
          }
        }
        values[i] = json.substring(start, end);
        at = end + 1; // after the closing quote
      }
    }
    return at > 0 && at == json.length() - 1 && json.charAt(at) == '}'
        ? new EventMetadata(values[0], values[1], values[2], Map.of())
        : null;
  }

  /** A program other than the event store may have written a number. */
  private static @Nullable String text(@Nullable Object value) {
    return value == null ? null : value.toString();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.holdfast.internal.serialization.NegativeZeros;
import io.holdfast.internal.serialization.jackson3.Jackson3Trees;
import io.holdfast.internal.serialization.json.Jackson;
import java.io.IOException;
import java.net.URI;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes events as <a
 * href="https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md">CloudEvents
 * 1.0 in JSON</a>, for other systems and for exports. The {@code subject} is the stream, and the
 * metadata becomes extension attributes. The version is left out: a stream's events are written in
 * its order.
 *
 * <p>Metadata entries with the names of CloudEvents attributes become these attributes: {@code
 * source}, {@code time}, {@code datacontenttype}, {@code dataschema}. Without an entry {@code
 * time}, the attribute says when the event was recorded; with {@code null}, there is no such
 * attribute. Entries whose name or value does not fit into an attribute are combined in the
 * attribute {@link #METADATA}. An {@linkplain ErasedPayload erased} event has no data. Thread-safe.
 */
public final class CloudEventWriter {
  /**
   * The attribute for metadata entries that do not fit into any other: a JSON object as a string.
   */
  public static final String METADATA = "holdfastmetadata";

  /** The attribute for tags: a JSON array as a string. */
  public static final String TAGS = "holdfasttags";

  /**
   * A metadata entry that is {@code true} if the payload is binary data as text in base64. Such a
   * payload is written to the member of this name.
   */
  public static final String DATA_BASE64 = "data_base64";

  /**
   * A metadata entry with the text to write as {@code id} in place of the event's id. CloudEvents
   * of different sources may have the same id, but two events of a stream may not.
   */
  public static final String ID = "cloudevent_id";

  private static final String DEFAULT_SOURCE = "holdfast";
  private static final String TIME = "time";
  private static final Pattern ATTRIBUTE = Pattern.compile("[a-z0-9]+");
  private static final Pattern JSON_TYPE = Pattern.compile("(?i)[^;]+[/+]json\\s*(;.*)?");

  // RFC 3339 allows these, and java.time does not.
  private static final Pattern LEAP_SECOND = Pattern.compile("(?<=:\\d\\d:)60");
  private static final Pattern BELOW_NANOS = Pattern.compile("(?<=\\.\\d{9})\\d+");

  /** Attributes whose values are strings in the metadata, but can have other types elsewhere. */
  private static final Set<String> IDS = Set.of("userid", "correlationid", "causationid");

  /** Attributes that a metadata entry of the same name would overwrite. */
  private static final Set<String> TAKEN =
      Set.of(
          "specversion",
          "id",
          "subject",
          "type",
          "data",
          "userid",
          "correlationid",
          "causationid",
          TAGS,
          METADATA);

  private final ObjectMapper mapper;

  /**
   * @param mapper converts the payloads
   */
  public CloudEventWriter(ObjectMapper mapper) {
    this.mapper = withAllTrees(requireNonNull(mapper, "mapper"));
  }

  private static ObjectMapper withAllTrees(ObjectMapper mapper) {
    if (!Jackson.THREE.isPresent()) {
      return mapper;
    }
    try {
      return mapper.copy().registerModule(Jackson3Trees.module());
    } catch (IllegalStateException e) { // Its class does not support copies.
      return mapper.registerModule(Jackson3Trees.module());
    }
  }

  /** The event as JSON, without the end of the line. */
  public ObjectNode write(StreamDomainEvent<?> event) {
    EventMetadata metadata = event.metadata();
    JsonNode data =
        event.payload() instanceof ErasedPayload ? NullNode.getInstance() : tree(event.payload());
    boolean isBinary = Boolean.TRUE.equals(metadata.entries().get(DATA_BASE64)) && data.isTextual();
    ObjectNode json = mapper.createObjectNode();
    json.put("specversion", "1.0");
    json.put("id", event.id());
    json.put("source", DEFAULT_SOURCE);
    json.put("subject", event.streamId());
    json.put("type", event.type());
    json.put(TIME, Instant.ofEpochMilli(event.timestamp()).toString());
    put(json, "userid", metadata.userId());
    put(json, "correlationid", metadata.correlationId());
    put(json, "causationid", metadata.causationId());
    Map<String, @Nullable Object> others = new TreeMap<>();
    metadata
        .entries()
        .forEach(
            (name, value) -> {
              if (name.equals(TIME) && value == null) {
                json.remove(TIME);
              } else if (name.equals(ID) && value instanceof String id && !id.isEmpty()) {
                json.put("id", id);
              } else if (isAttribute(name, value, data) || isSameId(name, value, json)) {
                json.set(name, mapper.valueToTree(value));
              } else if (!(isBinary && name.equals(DATA_BASE64))) {
                others.put(name, value);
              }
            });
    if (!others.isEmpty()) {
      json.put(METADATA, text(others));
    }
    if (!event.tags().isEmpty()) {
      json.put(TAGS, text(new TreeSet<>(event.tags())));
    }
    if (!data.isNull()) {
      json.set(isBinary ? DATA_BASE64 : "data", data);
    }
    return json;
  }

  /** {@code valueToTree} drops the sign of -0.0 if the mapper reads numbers as decimals. */
  private JsonNode tree(Object payload) {
    if (payload instanceof JsonNode json) {
      return json.deepCopy();
    }
    try (TokenBuffer tokens = new TokenBuffer(mapper, false)) {
      mapper.writeValue(tokens, payload);
      return mapper.readTree(new NegativeZeros(tokens.asParser()));
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Whether readers accept the entry as an attribute. They refuse the whole line otherwise. */
  private static boolean isAttribute(String name, @Nullable Object value, JsonNode data) {
    return switch (name) {
      case "source", "dataschema", TIME -> value instanceof String text && isSound(name, text);
      // Only data in JSON can be something other than a string.
      case "datacontenttype" ->
          value instanceof String type
              && !type.isEmpty()
              && (data.isTextual() || data.isNull() || JSON_TYPE.matcher(type).matches());
      default ->
          (value instanceof Boolean || value instanceof Integer || value instanceof String)
              && ATTRIBUTE.matcher(name).matches()
              && !TAKEN.contains(name);
    };
  }

  private static boolean isSound(String name, String value) {
    try {
      if (name.equals(TIME)) {
        String nanos = BELOW_NANOS.matcher(value).replaceFirst("");
        OffsetDateTime.parse(LEAP_SECOND.matcher(nanos).replaceFirst("59"));
      } else {
        URI.create(value);
      }
      return !value.isEmpty();
    } catch (IllegalArgumentException | DateTimeException e) {
      return false;
    }
  }

  /** Whether an entry says that an id was not a string where the event comes from. */
  private static boolean isSameId(String name, @Nullable Object value, ObjectNode json) {
    return IDS.contains(name)
        && (value instanceof Integer || value instanceof Boolean)
        && value.toString().equals(json.path(name).textValue());
  }

  private String text(Object value) {
    try {
      return mapper.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("metadata or tags cannot be written as JSON", e);
    }
  }

  private static void put(ObjectNode json, String name, @Nullable String value) {
    if (value != null) {
      json.put(name, value);
    }
  }
}

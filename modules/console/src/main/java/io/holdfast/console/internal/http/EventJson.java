// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.common.Json;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts events from and to the JSON of the API. */
public final class EventJson {
  private static final List<String> NAMES = List.of("id", "type", "data", "metadata", "tags");
  private static final String CAUSATION_ID = "causationId";
  private static final String CORRELATION_ID = "correlationId";
  private static final String USER_ID = "userId";

  private EventJson() {}

  public static ObjectNode write(StreamDomainEvent<?> event) {
    ObjectNode json = brief(event);
    json.put("streamId", event.streamId());
    json.put("type", event.type());
    ShownPayloads.Shown shown = ShownPayloads.of(event);
    json.set("data", shown.data());
    putIfPresent(json, "note", shown.note());
    putIfPresent(json, "subject", event.subject());
    if (event.payload() instanceof ShownPayloads.Payload stored) {
      json.put("contentType", stored.contentType());
    }
    json.set("metadata", write(event.metadata()));
    if (!event.tags().isEmpty()) {
      json.set("tags", ApiJson.MAPPER.valueToTree(new TreeSet<>(event.tags())));
    }
    return json;
  }

  /** The fields of an appended event that its writer does not know yet. */
  static ObjectNode brief(StreamDomainEvent<?> event) {
    ObjectNode json =
        ApiJson.MAPPER
            .createObjectNode()
            .put("id", event.id())
            .put("version", event.version())
            .put("timestamp", Instant.ofEpochMilli(event.timestamp()).toString());
    UUID transactionId = event.transactionId();
    return transactionId == null ? json : json.put("transactionId", transactionId.toString());
  }

  /** The time in an event's metadata, where an import keeps that of the CloudEvent. */
  static @Nullable Instant ownTime(StreamDomainEvent<?> event) {
    try {
      return event.metadata().entries().get("time") instanceof String time
          ? OffsetDateTime.parse(time).toInstant()
          : null;
    } catch (DateTimeParseException otherMeaning) {
      return null;
    }
  }

  /** The outcome for the events of one stream. */
  public static ObjectNode stored(String streamId, AppendOutcome.Stored stored) {
    ObjectNode json = ApiJson.MAPPER.createObjectNode();
    json.put("streamId", streamId);
    json.put("currentVersion", stored.currentVersion());
    ArrayNode events = json.putArray("events");
    stored.events().forEach(event -> events.add(brief(event)));
    return json;
  }

  private static ObjectNode write(EventMetadata metadata) {
    ObjectNode json = ApiJson.MAPPER.createObjectNode();
    putIfPresent(json, CAUSATION_ID, metadata.causationId());
    putIfPresent(json, CORRELATION_ID, metadata.correlationId());
    putIfPresent(json, USER_ID, metadata.userId());
    metadata.entries().forEach((name, value) -> json.set(name, Json.toTree(value)));
    return json;
  }

  private static void putIfPresent(ObjectNode json, String name, @Nullable String value) {
    if (value != null) {
      json.put(name, value);
    }
  }

  /**
   * The events of a body: one object, or an array of them.
   *
   * @throws Problem if it is something else
   */
  public static List<NewEvent<JsonNode>> read(JsonNode body) {
    if (body instanceof ArrayNode array) {
      List<NewEvent<JsonNode>> events = new ArrayList<>();
      for (JsonNode element : array) {
        events.add(readEvent(element, "[%s]".formatted(events.size())));
      }
      return events;
    }
    return List.of(readEvent(body, ""));
  }

  private static NewEvent<JsonNode> readEvent(JsonNode json, String path) {
    if (!(json instanceof ObjectNode object)) {
      throw Problem.badRequest(
          "event%s is no object; it must be {\"id\"?, \"type\", \"data\", \"metadata\"?, \"tags\"?}"
              .formatted(path));
    }
    ApiJson.requireOnly(NAMES, object, "event" + path);
    String type = text(object, "type", path);
    if (type == null) {
      throw Problem.badRequest("event%s has no type".formatted(path));
    }
    JsonNode data = object.has("data") ? object.get("data") : ApiJson.MAPPER.nullNode();
    NewEvent<JsonNode> event =
        NewEvent.of(type, data)
            .withMetadata(metadata(object, path))
            .withTags(ApiJson.texts(object, "tags", "event" + path));
    String id = text(object, "id", path);
    return id == null ? event : event.withId(id);
  }

  private static @Nullable String text(JsonNode object, String name, String path) {
    JsonNode value = object.get(name);
    if (value == null || value.isNull()) {
      return null;
    } else if (!value.isTextual()) {
      throw Problem.badRequest("event%s: %s is no string".formatted(path, name))
          .with("value", value);
    }
    return value.textValue();
  }

  private static EventMetadata metadata(ObjectNode event, String path) {
    JsonNode json = event.get("metadata");
    if (json == null || json.isNull()) {
      return EventMetadata.empty();
    } else if (!json.isObject()) {
      throw Problem.badRequest("event%s: metadata is no object".formatted(path));
    }
    ObjectNode entries = ((ObjectNode) json).deepCopy();
    entries.remove(List.of(CAUSATION_ID, CORRELATION_ID, USER_ID));
    return new EventMetadata(
        text(json, CAUSATION_ID, path),
        text(json, CORRELATION_ID, path),
        text(json, USER_ID, path),
        Json.toMap(entries));
  }
}

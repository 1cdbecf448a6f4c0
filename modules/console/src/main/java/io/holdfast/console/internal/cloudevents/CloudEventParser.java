// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import static io.holdfast.console.internal.cloudevents.Attributes.CONTENT_TYPE;
import static io.holdfast.console.internal.cloudevents.Attributes.DATA;
import static io.holdfast.console.internal.cloudevents.Attributes.SOURCE;
import static io.holdfast.console.internal.cloudevents.Attributes.TIME;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.common.Json;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.serialization.SerializedPayload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads one CloudEvent 1.0 in JSON. {@code subject} is the stream, {@code id} the event's id,
 * {@code type} its type, and {@code data} its payload. {@code userid}, {@code correlationid} and
 * {@code causationid} become the metadata fields of that meaning. All other attributes become
 * metadata entries with the same strings, so that {@link CloudEventWriter} writes them as they
 * were. Thread-safe.
 *
 * @see <a
 *     href="https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md">the
 *     format</a>
 */
final class CloudEventParser {
  private static final String BASE64 = CloudEventWriter.DATA_BASE64;
  private static final Set<String> NO_ENTRIES =
      Set.of(
          "specversion",
          "id",
          "type",
          "subject",
          DATA,
          CloudEventWriter.TAGS,
          CloudEventWriter.QUOTED,
          CloudEventWriter.CONVERTED,
          CloudEventWriter.METADATA);

  private final CloudEventReader.Options options;
  private final JsonFactory factory;

  private final boolean keepsBytes;

  CloudEventParser(CloudEventReader.Options options) {
    this(options, /* keepsBytes= */ false);
  }

  /**
   * @param keepsBytes whether the events become a {@link StoredForm}, instead of being appended
   */
  CloudEventParser(CloudEventReader.Options options, boolean keepsBytes) {
    this.keepsBytes = keepsBytes;
    this.options = options;
    // Numbers have at most 1,000 digits, as in the API. Longer ones would take seconds to write.
    StreamReadConstraints constraints =
        StreamReadConstraints.builder().maxTokenCount(options.limits().maxEventBytes()).build();
    this.factory = new JsonFactoryBuilder().streamReadConstraints(constraints).build();
  }

  /** An event, its stream, and the attributes that identify it there. */
  record Parsed(String streamId, String source, String id, NewEvent<JsonNode> event) {
    /** The event for a stream in which another event has taken its id. */
    NewEvent<JsonNode> withDerivedId() {
      return event
          .withId(UUID.nameUUIDFromBytes((source + " " + id).getBytes(UTF_8)).toString())
          .withMetadata(event.metadata().with(CloudEventWriter.ID, id));
    }
  }

  Parsed parse(String text) throws BrokenLineException {
    ObjectNode json = Attributes.of(jsonObject(text));
    JsonNode problem = json.path("problem");
    if (json.size() == 1 && problem.has("detail")) {
      throw new BrokenLineException(
          "the export left events out here; repair their stream, and export it again: "
              + Attributes.shown(problem.get("detail").asText()),
          problem.path("streamId").textValue());
    }
    unquote(json);
    JsonNode subject = json.path("subject");
    boolean hasSubject = !subject.isMissingNode() && !"".equals(subject.textValue());
    String streamId = hasSubject ? subject.textValue() : options.defaultStream();
    try {
      return parse(json, streamId, text.length());
    } catch (BrokenLineException e) {
      // Other JSON than a CloudEvent may stand for events of any stream.
      boolean isKnown = hasSubject || json.has("specversion");
      throw new BrokenLineException(String.valueOf(e.getMessage()), isKnown ? streamId : null);
    }
  }

  private Parsed parse(ObjectNode json, @Nullable String streamId, int textLength)
      throws BrokenLineException {
    Attributes.check(json);
    if (streamId == null) {
      throw new BrokenLineException(
          "no 'subject', which names the stream; add it, or name a stream for such events with "
              + options.defaultStreamOption());
    }
    checkConversion(json);
    if (!keepsBytes) {
      dropStoredForm(json);
    }
    // Binary data stays text in base64.
    JsonNode data = json.has(DATA) ? json.get(DATA) : json.get(BASE64);
    JsonNode payload = data == null ? NullNode.getInstance() : data;
    String id = json.get("id").textValue();
    String eventId = ExportedIds.eventId(id);
    EventMetadata metadata = metadata(json, payload);
    NewEvent<JsonNode> event =
        new NewEvent<>(
            eventId,
            json.get("type").textValue(),
            payload,
            eventId.equals(id) ? metadata : metadata.with(CloudEventWriter.ID, id),
            tags(json));
    options.limits().check(streamId, event, textLength);
    return new Parsed(streamId, json.get(SOURCE).textValue(), id, event);
  }

  /** An append encrypts decrypted data again, but nothing can find out its schema version. */
  private void checkConversion(ObjectNode json) throws BrokenLineException {
    String conversion = json.path(CloudEventWriter.CONVERTED).asText();
    if (conversion.equals(CloudEventWriter.UNVERSIONED)) {
      throw new BrokenLineException(
          ("its data has an unknown schema version, so it might be upcast twice; export it with `holdfast stream export` or"
                  + " CloudEventExport. Or remove '%s', and name any version above 1 in '%s', as in 'application/json; schema=2'")
              .formatted(CloudEventWriter.CONVERTED, CONTENT_TYPE));
    } else if (keepsBytes && conversion.equals(CloudEventWriter.DECRYPTED)) {
      throw new BrokenLineException(
          "it was decrypted, and no erasure would reach it; export it with `holdfast stream export`. To store it in clear, remove '%s'"
              .formatted(CloudEventWriter.CONVERTED));
    }
  }

  /** An append stores JSON. As a string, an exported binary payload would be another event. */
  private void dropStoredForm(ObjectNode json) throws BrokenLineException {
    String declared = json.path(CONTENT_TYPE).asText();
    String stored =
        embedded(json.path(StoredForm.ATTRIBUTE))
            .path("contentType")
            .asText(
                declared.startsWith("application/vnd.holdfast.")
                    ? declared
                    : SerializedPayload.JSON);
    if (json.has(BASE64) && !stored.equals(SerializedPayload.JSON)) {
      throw new BrokenLineException(
          "its payload was stored as '%s'; import it with `holdfast stream import`"
              .formatted(Attributes.shown(stored)));
    }
    json.remove(StoredForm.ATTRIBUTE);
  }

  private ObjectNode jsonObject(String text) throws BrokenLineException {
    if (text.contains(LogText.INVALID)) {
      throw new BrokenLineException(LogText.INVALID_REASON);
    } else if (text.startsWith("```")) {
      throw new BrokenLineException("no JSON, but a code fence of Markdown; remove the line");
    } else if (text.startsWith("//") || text.startsWith("/*") || text.startsWith("#")) {
      throw new BrokenLineException("no JSON, but a comment; remove the line");
    }
    try {
      if (tree(text) instanceof ObjectNode object) {
        return object;
      }
      throw new BrokenLineException("no JSON object");
    } catch (JsonProcessingException e) {
      int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
      throw new BrokenLineException(
          "no JSON%s: %s"
              .formatted(
                  line > 1 ? " in line %s of this object".formatted(line) : "",
                  Json.reason(e).lines().findFirst().orElse("")));
    } catch (NumberFormatException e) {
      throw new BrokenLineException("a number is out of range: " + e.getMessage());
    }
  }

  private JsonNode tree(String text) throws JsonProcessingException {
    try (JsonParser parser = factory.createParser(text)) {
      return Json.read(parser);
    } catch (JsonProcessingException e) {
      throw e;
    } catch (IOException e) {
      throw new UncheckedIOException(e); // There is nothing to read but the string.
    }
  }

  /** The JSON in the text of an attribute; a null node if it has none. */
  private JsonNode embedded(JsonNode attribute) {
    try {
      JsonNode json = tree(attribute.asText());
      return Json.isUnicode(json) ? json : NullNode.getInstance();
    } catch (JsonProcessingException | NumberFormatException e) {
      return NullNode.getInstance();
    }
  }

  /** Restores the attributes that have characters which CloudEvents forbid. */
  private void unquote(ObjectNode json) throws BrokenLineException {
    if (json.has(CloudEventWriter.QUOTED)) {
      for (String name : json.get(CloudEventWriter.QUOTED).asText().split(" ", -1)) {
        JsonNode text = embedded(json.path(name));
        if (!text.isTextual()) {
          throw new BrokenLineException(
              "'%s' names '%s', which is no attribute with a JSON string; remove that name"
                  .formatted(CloudEventWriter.QUOTED, Attributes.shown(name)));
        }
        json.set(name, text);
      }
    }
  }

  private Set<String> tags(ObjectNode json) throws BrokenLineException {
    Set<String> tags = new HashSet<>();
    if (json.has(CloudEventWriter.TAGS)) {
      JsonNode array = embedded(json.get(CloudEventWriter.TAGS));
      array
          .valueStream()
          .filter(t -> t.isValueNode() && !t.isNull())
          .forEach(t -> tags.add(t.asText()));
      if (!array.isArray() || tags.size() != array.size()) {
        throw new BrokenLineException(
            "'%s' is no JSON array of different strings".formatted(CloudEventWriter.TAGS));
      }
    }
    return tags;
  }

  private EventMetadata metadata(ObjectNode json, JsonNode payload) throws BrokenLineException {
    Map<String, @Nullable Object> entries = new LinkedHashMap<>();
    // Without a time of its own, an event would be written with the time of its append.
    entries.put(TIME, null);
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      String name = member.getKey();
      // The field of an id is a string. An entry remembers what else it was.
      boolean isField = Attributes.IDS.contains(name) && member.getValue().isTextual();
      if (!isField && !NO_ENTRIES.contains(name)) {
        entries.put(name, name.equals(BASE64) ? true : Json.toJava(member.getValue()));
      }
    }
    if (json.has(CloudEventWriter.METADATA)) {
      addOwnEntries(embedded(json.get(CloudEventWriter.METADATA)), entries, payload);
    }
    return new EventMetadata(
        text(json, "causationid"), text(json, "correlationid"), text(json, "userid"), entries);
  }

  private static @Nullable String text(ObjectNode json, String name) {
    return json.has(name) ? json.get(name).asText() : null;
  }

  /** Adds the metadata entries for which {@link CloudEventWriter} had no attribute. */
  private static void addOwnEntries(
      JsonNode json, Map<String, @Nullable Object> entries, JsonNode payload)
      throws BrokenLineException {
    Map<String, @Nullable Object> own;
    try {
      own =
          json.isObject() ? new EventMetadata(null, null, null, Json.toMap(json)).entries() : null;
    } catch (IllegalArgumentException e) {
      own = null;
    }
    if (own == null) {
      throw new BrokenLineException(
          "'%s' is no JSON object of metadata".formatted(CloudEventWriter.METADATA));
    }
    for (Map.Entry<String, @Nullable Object> entry : own.entrySet()) {
      String name = entry.getKey();
      Object value = entry.getValue();
      Object attribute = entries.put(name, value);
      boolean replaces =
          attribute == null
              ? name.equals(CloudEventWriter.ID) && value instanceof String id && !id.isEmpty()
              : !Objects.equals(attribute, value) && !isStandIn(name, attribute, value, payload);
      if (replaces) {
        throw new BrokenLineException(
            "'%s' would replace the attribute '%s'; remove its entry '%s'"
                .formatted(
                    CloudEventWriter.METADATA,
                    attribute == null ? "id" : Attributes.shown(name),
                    Attributes.shown(name)));
      }
    }
  }

  /** Whether an export made the attribute up, because the entry of its name was no valid one. */
  private static boolean isStandIn(
      String name, Object attribute, @Nullable Object entry, JsonNode payload) {
    if (!name.equals(SOURCE) && !name.equals(TIME) && !name.equals(CONTENT_TYPE)) {
      return false;
    }
    ObjectNode exported =
        Reimport.exported(payload, EventMetadata.empty().with(name, entry), Set.of(), 0);
    return exported.has(CloudEventWriter.METADATA)
        && (!name.equals(SOURCE) || ExportedIds.isOwnSource(attribute.toString()));
  }
}

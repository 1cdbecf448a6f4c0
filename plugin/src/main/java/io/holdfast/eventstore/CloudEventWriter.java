// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.format.DateTimeFormatter.ISO_OFFSET_DATE_TIME;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.holdfast.internal.serialization.NegativeZeros;
import io.holdfast.internal.serialization.jackson3.Jackson3Trees;
import io.holdfast.internal.serialization.json.Jackson;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes events as <a
 * href="https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md">CloudEvents
 * 1.0 in JSON</a>, for other systems and for exports. The {@code subject} is the stream, and the
 * metadata becomes extension attributes.
 *
 * <p>An event does not know its schema version, so Holdfast's imports refuse these CloudEvents; see
 * {@link #CONVERTED}. For a file that may be imported, use {@link CloudEventExport}.
 *
 * <p>An event's id is unique only within its stream, and only while the stream remembers it. The
 * {@code source} therefore names the stream and the version: {@code holdfast:Order%7C17/3}. If the
 * metadata has another source, the {@code id} names them: {@code holdfast:Order%7C17/3/e1}.
 * However, an event that arrived as a CloudEvent keeps its own source and id. It is recognized by
 * its metadata, which has an entry {@code source}, and an entry {@code time} or {@link #ID}.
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
   * A metadata entry that is {@code true} if the payload is binary data encoded as a base64 string.
   * Such a payload is written to the member of this name.
   */
  public static final String DATA_BASE64 = "data_base64";

  /**
   * A metadata entry with the string to write as {@code id} in place of the event's id. CloudEvents
   * of different sources may have the same id, but two events of a stream may not.
   */
  public static final String ID = "cloudevent_id";

  /**
   * The attribute that names, separated by spaces, the attributes with a character that CloudEvents
   * forbid, such as a tab. Each of them is written as a JSON string, with its quotes and escapes.
   */
  public static final String QUOTED = "holdfastquoted";

  /**
   * The attribute that says why an import would not store the original event: {@link #UNVERSIONED}
   * or {@link #DECRYPTED}.
   */
  public static final String CONVERTED = "holdfastconverted";

  /** The schema version of the data is unknown, so it would be upcast again. */
  public static final String UNVERSIONED = "unversioned";

  /** The payload was stored encrypted. */
  public static final String DECRYPTED = "decrypted";

  private static final String SOURCE = "source";
  private static final String TIME = "time";
  private static final Pattern ATTRIBUTE = Pattern.compile("[a-z0-9]+");
  private static final Pattern JSON_TYPE = Pattern.compile("(?i)[^;]+[/+]json\\s*(;.*)?");
  private static final String TOKEN = "[-\\w!#$%&'*+.^`{|}~]++";
  private static final String QUOTED_STRING = "\"(?:[ -~&&[^\"\\\\]]|\\\\[ -~])*+\"";
  private static final String PARAMETER = TOKEN + "=(?:" + TOKEN + "|" + QUOTED_STRING + ")";
  private static final Pattern MEDIA_TYPE =
      Pattern.compile(TOKEN + "/" + TOKEN + "(?: *; *" + PARAMETER + ")*+");
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]*={0,2}");

  /** RFC 3986 allows only ASCII, and brackets only in the host. {@link URI} allows more. */
  private static final Pattern RFC_3986 =
      Pattern.compile("([!-~&&[^/?#]]*//[!-~&&[^/?#]]*+)?[!-~&&[^\\[\\]]]*");

  private static final Pattern RFC_3339 =
      Pattern.compile("(?i)\\d{4}-.{5}T.{5}:\\d\\d(\\.\\d+)?(Z|[+-]\\d\\d:\\d\\d)");

  // RFC 3339 allows these, and java.time does not.
  private static final Pattern LEAP_SECOND = Pattern.compile("(?<=:\\d\\d:)60");
  private static final Pattern BELOW_NANOS = Pattern.compile("(?<=\\.\\d{9})\\d+");

  /** {@link EventMetadata} has these ids as strings; see {@link #isTypedId} for other types. */
  private static final Set<String> IDS = Set.of("userid", "correlationid", "causationid");

  /** Further attributes that a metadata entry of the same name must not overwrite. */
  private static final Set<String> TAKEN =
      Set.of("specversion", "id", "subject", "type", "data", TAGS, METADATA, QUOTED, CONVERTED);

  private final ObjectMapper mapper;

  /**
   * @param mapper converts the payloads
   */
  public CloudEventWriter(ObjectMapper mapper) {
    this.mapper = withJackson3Trees(requireNonNull(mapper, "mapper"));
  }

  private static ObjectMapper withJackson3Trees(ObjectMapper mapper) {
    if (!Jackson.THREE.isPresent()) {
      return mapper;
    }
    try {
      return mapper.copy().registerModule(Jackson3Trees.module());
    } catch (IllegalStateException e) { // Its class does not support copies.
      return mapper.registerModule(Jackson3Trees.module());
    }
  }

  /** The event as JSON, without a line terminator. */
  public ObjectNode write(StreamDomainEvent<?> event) {
    JsonNode data =
        event.payload() instanceof ErasedPayload ? NullNode.getInstance() : tree(event.payload());
    Map<String, @Nullable Object> entries = event.metadata().entries();
    boolean isBinary =
        data.isBinary() || (Boolean.TRUE.equals(entries.get(DATA_BASE64)) && isBase64(data));
    String stream = URLEncoder.encode(event.streamId(), UTF_8).replace("+", "%20");
    String place = "holdfast:" + stream + "/" + event.version();
    ObjectNode json = defaultAttributes(event, place);
    Map<String, @Nullable Object> others = putAttributes(json, entries, data);
    if (isBinary) {
      others.remove(DATA_BASE64);
    }
    makeUnique(json, event, place);
    quoteForbidden(json);
    if (!others.isEmpty()) {
      json.put(METADATA, escapedJson(others));
    }
    if (!event.tags().isEmpty()) {
      json.put(TAGS, escapedJson(new TreeSet<>(event.tags())));
    }
    if (!data.isNull()) {
      json.put(CONVERTED, UNVERSIONED);
      json.set(isBinary ? DATA_BASE64 : "data", data);
    }
    return json;
  }

  /** CloudEvents require that source and id together are unique, so one of them gets the place. */
  private static void makeUnique(ObjectNode json, StreamDomainEvent<?> event, String place) {
    Map<String, @Nullable Object> entries = event.metadata().entries();
    boolean cameAsCloudEvent = entries.containsKey(TIME) || entries.containsKey(ID);
    String source = json.path(SOURCE).asText();
    if (source.equals("holdfast")) { // All streams of an imported export may share this one.
      json.put(SOURCE, place);
    } else if (!source.equals(place) && !cameAsCloudEvent) {
      json.put("id", place + "/" + event.id());
    }
  }

  private ObjectNode defaultAttributes(StreamDomainEvent<?> event, String place) {
    ObjectNode json = mapper.createObjectNode();
    json.put("specversion", "1.0");
    json.put("id", event.id());
    json.put(SOURCE, place);
    json.put("subject", event.streamId());
    json.put("type", event.type().isEmpty() ? "untyped" : event.type()); // An actor's may be empty.
    json.put(TIME, Instant.ofEpochMilli(event.timestamp()).toString());
    put(json, "userid", event.metadata().userId());
    put(json, "correlationid", event.metadata().correlationId());
    put(json, "causationid", event.metadata().causationId());
    return json;
  }

  /** Turns metadata entries into attributes. Returns the entries that fit into none. */
  private Map<String, @Nullable Object> putAttributes(
      ObjectNode json, Map<String, @Nullable Object> entries, JsonNode data) {
    Map<String, @Nullable Object> others = new TreeMap<>();
    entries.forEach((name, value) -> {
      Object attribute = isTypedId(name, value, json) ? value : attribute(name, value, data);
      if (name.equals(TIME) && value == null) {
        json.remove(TIME);
      } else if (name.equals(ID) && value instanceof String id && !id.isEmpty()) {
        json.put("id", id);
      } else if (attribute != null) {
        json.set(name, mapper.valueToTree(attribute));
      } else {
        others.put(name, value);
      }
    });
    return others;
  }

  private static boolean isBase64(JsonNode data) {
    return data.isTextual()
        && data.asText().length() % 4 == 0
        && BASE64.matcher(data.asText()).matches();
  }

  private void quoteForbidden(ObjectNode json) {
    StringJoiner names = new StringJoiner(" ");
    for (Map.Entry<String, JsonNode> attribute : json.properties()) {
      String value = attribute.getValue().asText();
      if (firstForbidden(value, 0) < value.length()) {
        attribute.setValue(json.textNode(escapedJson(value)));
        names.add(attribute.getKey());
      }
    }
    put(json, QUOTED, names.length() == 0 ? null : names.toString());
  }

  /** The index of a control character, a noncharacter or half of a pair; or else the length. */
  private static int firstForbidden(String text, int from) {
    for (int i = from; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      int c = text.codePointAt(i);
      boolean isNoCharacter = (c >= 0xfdd0 && c <= 0xfdef) || (c & 0xfffe) == 0xfffe;
      if (Character.isISOControl(c) || isNoCharacter || (c >= 0xd800 && c <= 0xdfff)) {
        return i;
      }
    }
    return text.length();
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

  /** The entry as an attribute; {@code null} if readers would refuse the line because of it. */
  private static @Nullable Object attribute(String name, @Nullable Object value, JsonNode data) {
    try {
      if (name.equals(TIME)) {
        return value instanceof String time ? inRfc3339(time) : null;
      }
      return isAllowed(name, value, data) ? value : null;
    } catch (IllegalArgumentException | DateTimeException malformedUriOrTime) {
      return null;
    }
  }

  private static boolean isAllowed(String name, @Nullable Object value, JsonNode data) {
    return switch (name) {
      // Both must parse as a URI. Only a source may be relative, or have a fragment.
      case SOURCE, "dataschema" ->
          value instanceof String uri
              && !uri.isEmpty()
              && RFC_3986.matcher(uri).matches()
              && ((URI.create(uri).isAbsolute() && !uri.contains("#")) || name.equals(SOURCE));
      // Only data in JSON can be something other than a string or bytes.
      case "datacontenttype" ->
          value instanceof String type
              && MEDIA_TYPE.matcher(type).matches()
              && (data.isTextual()
                  || data.isBinary()
                  || data.isNull()
                  || JSON_TYPE.matcher(type).matches());
      default ->
          (value instanceof Boolean || value instanceof Integer || value instanceof String)
              && ATTRIBUTE.matcher(name).matches()
              && !IDS.contains(name)
              && !TAKEN.contains(name);
    };
  }

  /** Keeps a time in RFC 3339 as it is, and converts other ISO forms. Throws if it is no time. */
  private static @Nullable String inRfc3339(String time) {
    String cut = BELOW_NANOS.matcher(time).replaceFirst("");
    OffsetDateTime parsed = OffsetDateTime.parse(LEAP_SECOND.matcher(cut).replaceFirst("59"));
    String result = RFC_3339.matcher(time).matches() ? time : ISO_OFFSET_DATE_TIME.format(parsed);
    return RFC_3339.matcher(result).matches() ? result : null;
  }

  /** Whether an entry keeps one of the {@link #IDS} as it was imported, such as 17 for "17". */
  private static boolean isTypedId(String name, @Nullable Object value, ObjectNode json) {
    return IDS.contains(name)
        && (value instanceof Integer || value instanceof Boolean)
        && value.toString().equals(json.path(name).textValue());
  }

  /** The value as JSON, with an escape for each forbidden character. */
  private String escapedJson(Object value) {
    try {
      String json =
          mapper.writer().without(SerializationFeature.INDENT_OUTPUT).writeValueAsString(value);
      StringBuilder text = new StringBuilder();
      int from = 0;
      // The second half of a forbidden pair is found as a half without its pair.
      for (int at = firstForbidden(json, 0); at < json.length(); at = firstForbidden(json, from)) {
        String hex = HexFormat.of().toHexDigits(json.charAt(at));
        text.append(json, from, at).append("\\u").append(hex);
        from = at + 1;
      }
      return text.append(json, from, json.length()).toString();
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

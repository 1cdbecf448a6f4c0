// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.common.Json;
import io.holdfast.eventstore.CloudEventWriter;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The rules of the specification for the members of a CloudEvent in JSON. */
final class Attributes {
  static final String CONTENT_TYPE = "datacontenttype";
  static final String DATA = "data";
  static final String SOURCE = "source";
  static final String TIME = "time";

  /** The attributes that become the fields of metadata, which are strings. */
  static final List<String> IDS = List.of("causationid", "correlationid", "userid");

  private static final String SPEC_VERSION = "1.0";
  private static final String BASE64 = CloudEventWriter.DATA_BASE64;
  private static final List<String> REQUIRED = List.of("id", SOURCE, "type");
  private static final List<String> TEXTS =
      List.of("id", SOURCE, "type", "subject", CONTENT_TYPE, "dataschema", BASE64);
  private static final Set<String> STANDARD =
      Set.of("specversion", "id", SOURCE, "type", "subject", TIME, CONTENT_TYPE, DATA, BASE64);
  private static final Pattern NO_NAME = Pattern.compile("[^a-z0-9]");
  private static final Pattern JSON_TYPE = Pattern.compile("(?i)[^;]+[/+]json\\s*(;.*)?");
  private static final int SHOWN_CHARACTERS = 80;

  private Attributes() {}

  /** The members with their names in lower case. A null counts as absent in this format. */
  static ObjectNode of(ObjectNode json) throws BrokenLineException {
    ObjectNode attributes = json.objectNode();
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      String name = member.getKey().toLowerCase(Locale.ROOT);
      if (!member.getValue().isNull() && attributes.replace(name, member.getValue()) != null) {
        throw new BrokenLineException(
            "attribute names must be lower case, and '%s' is there in two spellings; remove one"
                .formatted(shown(name)));
      }
    }
    return attributes;
  }

  /** Checks the attributes, and converts the time to RFC 3339. */
  static void check(ObjectNode json) throws BrokenLineException {
    checkVersion(json);
    if (!Json.isUnicode(json)) {
      throw new BrokenLineException("a string has half of a surrogate pair");
    }
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      checkMember(member.getKey(), member.getValue());
    }
    for (String name : REQUIRED) {
      if (!json.has(name)) {
        throw new BrokenLineException(
            "no CloudEvent: '%s' is missing; 'id', 'source' and 'type' are required"
                .formatted(name));
      }
    }
    checkUri(json, SOURCE);
    checkUri(json, "dataschema");
    checkData(json);
    if (json.has(TIME)) {
      json.put(TIME, Times.toRfc3339(json.get(TIME).textValue()));
    }
  }

  private static void checkVersion(ObjectNode json) throws BrokenLineException {
    String version = json.path("specversion").asText();
    if (version.isEmpty()) {
      for (Map.Entry<String, JsonNode> member : json.properties()) {
        if (member.getValue().has("specversion") || member.getValue().path(0).has("specversion")) {
          throw new BrokenLineException(
              "no CloudEvent, but its member '%s' has some; import only the value of that member"
                  .formatted(shown(member.getKey())));
        }
      }
      throw new BrokenLineException("no CloudEvent: 'specversion' is missing");
    } else if (!version.equals(SPEC_VERSION)) {
      throw new BrokenLineException(
          "'specversion' is '%s'; only '%s' is understood".formatted(shown(version), SPEC_VERSION));
    }
  }

  private static void checkMember(String name, JsonNode value) throws BrokenLineException {
    if (!STANDARD.contains(name) && NO_NAME.matcher(name).find()) {
      throw new BrokenLineException(
          "attribute names must be lower case letters and digits: rename '%s' to '%s'"
              .formatted(shown(name), shown(NO_NAME.matcher(name).replaceAll(""))));
    } else if (value.isTextual() || name.equals(DATA) || name.equals("specversion")) {
      return;
    } else if (name.equals(TIME)) {
      throw Times.noText(value.toString());
    }
    boolean mustBeText = TEXTS.contains(name);
    if (mustBeText || !(value.isBoolean() || value.isInt())) {
      throw new BrokenLineException(
          "'%s' is %s; it must be a string in quotes%s"
              .formatted(
                  shown(name),
                  shown(value.toString()),
                  mustBeText
                      ? ""
                      : ", a whole number of 32 bits, true or false. Other values belong in 'data'"));
    }
  }

  private static void checkUri(ObjectNode json, String name) throws BrokenLineException {
    String uri = json.path(name).textValue();
    try {
      if (uri != null && new URI(uri).toString().isEmpty()) {
        throw new BrokenLineException("'%s' is empty".formatted(name));
      }
    } catch (URISyntaxException e) {
      throw new BrokenLineException(
          "'%s' is no URI: '%s' (%s); write it like /shop/north%%20east"
              .formatted(name, shown(e.getInput()), e.getReason()));
    }
  }

  private static void checkData(ObjectNode json) throws BrokenLineException {
    String type = json.path(CONTENT_TYPE).asText("application/json");
    if (json.has(BASE64) && json.has(DATA)) {
      throw new BrokenLineException("both 'data' and 'data_base64' are there; remove one");
    } else if (json.has(BASE64) && !isBase64(json.get(BASE64))) {
      throw new BrokenLineException(
          "'data_base64' is no text in base64: %s; the bytes 1, 2 are \"AQI=\""
              .formatted(shown(json.get(BASE64).toString())));
    } else if (json.has(DATA) && !json.get(DATA).isTextual() && !isJsonType(type)) {
      throw new BrokenLineException(
          "'data' must be a string, because 'datacontenttype' is '%s'; for JSON, use application/json"
              .formatted(shown(type)));
    }
  }

  static boolean isJsonType(String contentType) {
    return contentType.equals("application/json") || JSON_TYPE.matcher(contentType).matches();
  }

  static boolean isBase64(JsonNode value) {
    try {
      return value.binaryValue() != null;
    } catch (IOException e) {
      return false;
    }
  }

  /** A text of the log for a message: short, and without characters that a terminal obeys. */
  static String shown(String text) {
    return (text.length() > SHOWN_CHARACTERS ? text.substring(0, SHOWN_CHARACTERS) + "..." : text)
        .replaceAll("\\p{Cc}", "?");
  }
}

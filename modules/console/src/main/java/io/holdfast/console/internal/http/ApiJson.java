// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.common.Json;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Reads and writes the JSON of the API strictly, with every digit of every number. The nesting
 * limit for reading is lower than that for writing, so that everything that was stored can be sent.
 */
public final class ApiJson {
  private static final int MAX_NESTING = 500;
  private static final int MAX_WRITTEN_NESTING = 10_000;
  private static final int MAX_TOKENS = 1_000_000;

  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(MAX_NESTING).build())
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(MAX_WRITTEN_NESTING).build())
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .build();

  public static final JsonMapper MAPPER =
      JsonMapper.builder(FACTORY)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private ApiJson() {}

  public static byte[] write(JsonNode json) {
    try {
      return MAPPER.writeValueAsBytes(json);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("an answer cannot be written as JSON", e);
    }
  }

  /**
   * The number of brackets, names and values of a text, up to its first error.
   *
   * @throws Problem if there are more than a request may have
   */
  static int countTokens(byte[] json) {
    int tokens = 0;
    try (JsonParser parser = FACTORY.createParser(json)) {
      while (parser.nextToken() != null) {
        tokens++;
        if (tokens > MAX_TOKENS) {
          throw Problem.badRequest(
                  String.format(
                      Locale.ROOT,
                      "the body has more than %,d brackets, names and values; send it in parts",
                      MAX_TOKENS))
              .with("limit", MAX_TOKENS);
        }
      }
    } catch (IOException e) {
      // read() says what is wrong.
    }
    return tokens;
  }

  /**
   * Parses a request body.
   *
   * @throws Problem if it is not JSON in UTF-8
   */
  public static JsonNode read(byte[] body) {
    return read(body, "the body");
  }

  /**
   * Parses a part of a request.
   *
   * @param what names the part in the message
   * @throws Problem if it is not JSON in UTF-8
   */
  static JsonNode read(byte[] text, String what) {
    // Jackson would detect UTF-16 and UTF-32 by their zeros. RFC 8259 requires UTF-8 for exchanged
    // JSON.
    try (JsonParser parser =
        FACTORY.createParser(
            new InputStreamReader(
                BOMInputStream.builder().setByteArray(text).get(),
                StandardCharsets.UTF_8.newDecoder()))) {
      JsonNode json = Json.read(parser);
      if (json.isMissingNode()) {
        throw Problem.badRequest(what + " is empty; it must be JSON in UTF-8");
      }
      if (!Json.isUnicode(json)) {
        throw Problem.badRequest(what + " has a string with half of a surrogate pair");
      }
      return json;
    } catch (JsonProcessingException e) {
      throw Problem.badRequest("%s is no JSON: %s".formatted(what, Json.reason(e)))
          .with("line", e.getLocation() == null ? 0 : e.getLocation().getLineNr())
          .with("column", e.getLocation() == null ? 0 : e.getLocation().getColumnNr());
    } catch (NumberFormatException e) {
      throw Problem.badRequest(what + " has a number that is out of range: " + e.getMessage());
    } catch (IOException e) {
      throw Problem.badRequest(what + " is no text in UTF-8");
    }
  }

  /**
   * Parses a request body that must be an object.
   *
   * @throws Problem if it is not one
   */
  public static ObjectNode readObject(byte[] body) {
    if (!(read(body) instanceof ObjectNode object)) {
      throw Problem.badRequest("the body is no JSON object");
    }
    return object;
  }

  /** The same, for a body that must have no members with other names than these. */
  public static ObjectNode readObject(byte[] body, List<String> known) {
    ObjectNode object = readObject(body);
    requireOnly(known, object, "the body");
    return object;
  }

  /**
   * Refuses members with other names than these.
   *
   * @param what names the object in the message
   * @throws Problem if there is another one
   */
  public static void requireOnly(List<String> known, JsonNode object, String what) {
    for (Iterator<String> names = object.fieldNames(); names.hasNext(); ) {
      String name = names.next();
      if (!known.contains(name)) {
        throw Problem.badRequest(
                known.isEmpty()
                    ? what + " must have no members"
                    : "%s has a member that is not known; these are: %s"
                        .formatted(what, String.join(", ", known)))
            .with("value", name);
      }
    }
  }

  /**
   * A member with different strings; none if it is missing or null.
   *
   * @param what names the object in the message
   * @throws Problem if the member is something else, or if a string is empty
   */
  static Set<String> texts(JsonNode object, String name, String what) {
    JsonNode json = object.path(name);
    Set<String> texts = new HashSet<>();
    json.forEach(text -> texts.add(text.isTextual() ? text.textValue() : ""));
    if (texts.contains("") || !(json.isArray() || json.isMissingNode() || json.isNull())) {
      throw Problem.badRequest("%s: %s is no array of strings".formatted(what, name))
          .with("value", json);
    }
    return texts;
  }

  /** Whether a value can be the version of a stream. */
  static boolean isVersion(JsonNode value) {
    return value.isIntegralNumber() && value.canConvertToLong() && value.longValue() >= 0;
  }
}

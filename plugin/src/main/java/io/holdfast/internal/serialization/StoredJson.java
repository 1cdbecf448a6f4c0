// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.DecimalNode;
import io.holdfast.serialization.SerializationException;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.util.ByteString;

/**
 * Checks, parses and compares stored JSON. It is checked when it is written, because it cannot be
 * repaired later. Thread-safe.
 */
public final class StoredJson {
  public static final int MAX_METADATA_NESTING = 500;

  /** The maximum nesting of arrays and objects, for writing and reading. */
  public static final int MAX_NESTING = 1_000;

  private static final JsonMapper TREES =
      JsonMapper.builder(factory())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();

  /**
   * The structure of a JSON text without its values. The serializer runs its slow checks only once
   * for each shape.
   *
   * @param levels the nesting of arrays and objects
   * @param hash of all names and kinds of values, in their order; zero and the empty string are
   *     kinds of their own, since a class may have them as default values
   */
  public record Shape(int levels, long hash) {}

  private StoredJson() {}

  /**
   * Creates parsers and generators. The parsers can read everything that the generators write:
   * strings, names and numbers as long as an event may be, and 1,000 levels of arrays and objects.
   */
  public static JsonFactory factory() {
    return new JsonFactoryBuilder()
        .streamReadConstraints(
            StreamReadConstraints.builder()
                .maxNestingDepth(MAX_NESTING)
                .maxNumberLength(Integer.MAX_VALUE)
                .maxNameLength(Integer.MAX_VALUE)
                .maxStringLength(Integer.MAX_VALUE)
                .build())
        .streamWriteConstraints(
            StreamWriteConstraints.builder().maxNestingDepth(MAX_NESTING).build())
        // The time of Java's own parser grows with the square of a number's length.
        .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
        .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
        .build();
  }

  public static Shape check(String written) throws IOException {
    try (JsonParser parser = TREES.createParser(written)) {
      return check(parser);
    }
  }

  /**
   * Checks JSON that was just written, and finds its shape in the same pass.
   *
   * @throws IOException if the text is not one JSON value, has a duplicate name or exceeds a limit
   *     of the parser
   * @throws NumberFormatException if Java cannot represent a number
   * @throws SerializationException if a name or string is not Unicode
   */
  public static Shape check(JsonParser written) throws IOException {
    written.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
    // Lets NaN and infinities reach checkToken, whose refusal names their place.
    written.enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS.mappedFeature());
    JsonToken token = written.nextToken();
    if (token == null) {
      throw new JsonParseException(written, "nothing was written");
    }
    int depth = 0;
    int levels = 0;
    long hash = 0;
    boolean isComplete = false;
    for (; token != null; token = written.nextToken()) {
      if (isComplete) {
        throw new JsonParseException(written, "a second value follows, which would not be read");
      }
      checkToken(written, token);
      hash = 31 * hash + token.id() + (isZeroOrEmpty(written, token) ? 1 : 0);
      if (token.isStructStart()) {
        depth++;
        levels = Math.max(levels, depth);
      } else if (token.isStructEnd()) {
        depth--;
      } else if (token == JsonToken.FIELD_NAME) {
        hash = 31 * hash + written.currentName().hashCode();
      }
      isComplete = depth == 0;
    }
    return new Shape(levels, hash);
  }

  private static void checkToken(JsonParser parser, JsonToken token) throws IOException {
    if (token == JsonToken.FIELD_NAME) {
      checkText(parser, "name", parser.currentName());
    } else if (token == JsonToken.VALUE_STRING) {
      char[] buffer = parser.getTextCharacters();
      CharBuffer text = CharBuffer.wrap(buffer, parser.getTextOffset(), parser.getTextLength());
      checkText(parser, "string", text);
    } else if (token == JsonToken.VALUE_NUMBER_FLOAT && parser.isNaN()) {
      throw new SerializationException(
          "the number%s is %s, which JSON cannot say".formatted(place(parser), parser.getText()));
    }
  }

  private static boolean isZeroOrEmpty(JsonParser parser, JsonToken token) throws IOException {
    return switch (token) {
      case VALUE_STRING -> parser.getTextLength() == 0;
      case VALUE_NUMBER_INT -> parser.getTextLength() == 1 && parser.getText().equals("0");
      case VALUE_NUMBER_FLOAT -> parser.getDecimalValue().signum() == 0;
      default -> false;
    };
  }

  private static void checkText(JsonParser parser, String what, CharSequence text) {
    if (!Utf8Strings.isEncodable(text)) {
      throw new SerializationException(
          Utf8Strings.notUnicode("the %s%s".formatted(what, place(parser)), text.toString()));
    }
  }

  private static String place(JsonParser parser) {
    String path = parser.getParsingContext().pathAsPointer().toString();
    return path.isEmpty() ? "" : " at '" + path + "'";
  }

  /** Parses JSON into a tree in which numbers keep all their digits. */
  public static JsonNode tree(ByteString json) {
    try (JsonParser parser = new NegativeZeros(TREES.createParser(json.utf8String()))) {
      JsonNode tree = TREES.readTree(parser);
      return tree == null ? TREES.missingNode() : tree;
    } catch (IOException e) {
      throw new SerializationException("it cannot be read as JSON: " + e.getMessage(), e);
    }
  }

  /**
   * Whether two JSON texts have the same meaning. The order of names in an object does not matter.
   * Numbers are compared by value and sign.
   */
  public static boolean sameMeaning(ByteString one, ByteString other) {
    try {
      return sameMeaning(tree(one), tree(other));
    } catch (RuntimeException e) {
      return false;
    }
  }

  public static boolean sameMeaning(JsonNode one, JsonNode other) {
    return one.equals((a, b) -> a.equals(b) || sameNumber(a, b) ? 0 : 1, other);
  }

  private static boolean sameNumber(JsonNode one, JsonNode other) {
    return one.isNumber()
        && other.isNumber()
        && decimal(one).compareTo(decimal(other)) == 0
        && NegativeZeros.is(one.numberValue()) == NegativeZeros.is(other.numberValue());
  }

  /** The value that a number has in JSON. A float would gain digits on its way through a double. */
  private static BigDecimal decimal(JsonNode number) {
    return number.isFloat() ? new BigDecimal(number.asText()) : number.decimalValue();
  }

  /**
   * A {@linkplain #tree parsed} tree in a form that depends only on its values. Names and arrays
   * are sorted, because a set may be written in any order. Integers become decimals without
   * trailing zeros, like all other numbers, because 1.2345678E7 may be written again as 12345678.
   */
  public static JsonNode ordered(JsonNode node) {
    if (node.isArray()) {
      List<JsonNode> elements = new ArrayList<>();
      node.forEach(element -> elements.add(ordered(element)));
      elements.sort(Comparator.comparing(JsonNode::toString));
      return TREES.createArrayNode().addAll(elements);
    } else if (node.isObject()) {
      Map<String, JsonNode> fields = new TreeMap<>();
      node.properties().forEach(field -> fields.put(field.getKey(), ordered(field.getValue())));
      return TREES.createObjectNode().setAll(fields);
    }
    return node.isIntegralNumber()
        ? DecimalNode.valueOf(node.decimalValue().stripTrailingZeros())
        : node;
  }
}

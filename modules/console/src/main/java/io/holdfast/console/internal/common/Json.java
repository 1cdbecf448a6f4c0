// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.common;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ContainerNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.holdfast.serialization.SerializationException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes JSON strictly, with every digit of every number. Strings and numbers may be as
 * long as an event.
 */
public final class Json {
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          // The time of Java's own parser grows with the square of a number's length.
          .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .build();

  public static final JsonMapper MAPPER =
      JsonMapper.builder(FACTORY)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  /** A {@code BigDecimal} has no such value. */
  public static final JsonNode NEGATIVE_ZERO = DoubleNode.valueOf(-0.0);

  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /** Parts of Jackson's messages that name its classes and settings. */
  private static final Pattern INTERNALS =
      Pattern.compile(
          ", from `[^`]*`|(?: \\(start marker| \\(bound as| for `|`|: enable |: maybe a ).*",
          Pattern.DOTALL);

  private Json() {}

  /**
   * Reads the only value of a text. Unlike a mapper, this keeps the sign of -0 and -0.0.
   *
   * @return a missing node if the text is blank
   */
  public static JsonNode read(JsonParser parser) throws IOException {
    return read(parser, /* isVerbatim= */ false);
  }

  /**
   * Reads JSON for display: each number is written again exactly as the text has it. Of a repeated
   * name, the last value counts.
   */
  public static JsonNode readVerbatim(String text) {
    try (JsonParser parser = FACTORY.createParser(text)) {
      return read(parser, /* isVerbatim= */ true);
    } catch (IOException e) {
      throw new SerializationException("it cannot be read as JSON: " + e.getMessage(), e);
    }
  }

  private static JsonNode read(JsonParser parser, boolean isVerbatim) throws IOException {
    JsonNode json = parser.nextToken() == null ? NODES.missingNode() : value(parser, isVerbatim);
    if (parser.nextToken() != null) {
      throw new JsonParseException(parser, "a second value follows the first");
    }
    return json;
  }

  private static JsonNode value(JsonParser parser, boolean isVerbatim) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        ObjectNode object = NODES.objectNode();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
          String name = parser.currentName();
          parser.nextToken();
          if (object.replace(name, value(parser, isVerbatim)) != null && !isVerbatim) {
            throw new JsonParseException(parser, "Duplicate field '%s'".formatted(name));
          }
        }
        yield object;
      }
      case START_ARRAY -> {
        ArrayNode array = NODES.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          array.add(value(parser, isVerbatim));
        }
        yield array;
      }
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
          isVerbatim ? verbatimNumber(parser) : number(parser);
      case VALUE_STRING -> NODES.textNode(parser.getText());
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
      default -> NODES.nullNode();
    };
  }

  private static JsonNode verbatimNumber(JsonParser parser) throws IOException {
    JsonNode number = number(parser);
    return number.isIntegralNumber() ? number : NODES.rawValueNode(new RawValue(parser.getText()));
  }

  private static JsonNode number(JsonParser parser) throws IOException {
    boolean hasMinus = parser.getTextCharacters()[parser.getTextOffset()] == '-';
    JsonNode number =
        parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
            ? DecimalNode.valueOf(parser.getDecimalValue())
            : switch (parser.getNumberType()) {
              case INT -> NODES.numberNode(parser.getIntValue());
              case LONG -> NODES.numberNode(parser.getLongValue());
              default -> NODES.numberNode(parser.getBigIntegerValue());
            };
    return hasMinus && number.decimalValue().signum() == 0 ? NEGATIVE_ZERO : number;
  }

  /** An object as entries of metadata. */
  public static Map<String, @Nullable Object> toMap(JsonNode object) {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    object.properties().forEach(member -> map.put(member.getKey(), toJava(member.getValue())));
    return map;
  }

  /** A value as an entry of metadata. */
  public static @Nullable Object toJava(JsonNode json) {
    if (json.isArray()) {
      List<@Nullable Object> list = new ArrayList<>();
      json.forEach(element -> list.add(toJava(element)));
      return list;
    } else if (json.isObject()) {
      return toMap(json);
    } else if (json.isBoolean()) {
      return json.booleanValue();
    }
    return json.isNumber() ? json.numberValue() : json.textValue();
  }

  /** A payload or an entry of metadata as a tree, with the sign of -0.0. */
  public static JsonNode toTree(@Nullable Object value) {
    return switch (value) {
      case JsonNode json -> json;
      case List<?> list -> {
        ArrayNode array = NODES.arrayNode();
        for (Object element : list) {
          array.add(toTree(element));
        }
        yield array;
      }
      case Map<?, ?> map -> {
        ObjectNode object = NODES.objectNode();
        map.forEach((name, member) -> object.set(String.valueOf(name), toTree(member)));
        yield object;
      }
      case Double number -> NODES.numberNode(number);
      case null, default -> MAPPER.valueToTree(value);
    };
  }

  /** Says what is wrong with JSON, in words that mean something to its sender. */
  public static String reason(JsonProcessingException failure) {
    return INTERNALS.matcher(String.valueOf(failure.getOriginalMessage())).replaceAll("");
  }

  /**
   * Whether all strings and names are Unicode. An escape can stand for one half of a surrogate
   * pair, which cannot be stored.
   */
  public static boolean isUnicode(JsonNode json) {
    if (!(json instanceof ContainerNode<?>)) {
      return !(json instanceof TextNode text) || isUnicode(text.textValue());
    }
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      if (!isUnicode(member.getKey())) {
        return false;
      }
    }
    for (JsonNode part : json) {
      if (!isUnicode(part)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isUnicode(String text) {
    for (int i = 0; i < text.length(); ) {
      int point = text.codePointAt(i);
      if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
        return false;
      }
      i += Character.charCount(point);
    }
    return true;
  }
}

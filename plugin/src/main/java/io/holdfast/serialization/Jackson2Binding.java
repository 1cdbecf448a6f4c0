// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.holdfast.internal.serialization.NegativeZeros;
import io.holdfast.internal.serialization.json.JsonBinding;
import io.holdfast.internal.serialization.json.Language;
import io.holdfast.internal.serialization.json.RenamedFields;
import java.io.IOException;

/** Converts payloads to JSON and back with Jackson 2, for {@link JsonEventSerializer}. */
final class Jackson2Binding implements JsonBinding {
  private static final int ENCODING_CHECK_BYTES = 4;

  private final ObjectMapper mapper;
  private final ObjectWriter treeWriter;
  private final boolean knowsScala;

  Jackson2Binding(ObjectMapper mapper) {
    this.mapper = mapper;
    // For payloads that will be read as a tree, not bound to a class: "NaN" would stay a string.
    this.treeWriter = mapper.writer().without(JsonWriteFeature.WRITE_NAN_AS_STRINGS);
    this.knowsScala = Language.SCALA.isAmong(mapper.getRegisteredModuleIds().stream());
  }

  @Override
  public byte[] write(Object payload, boolean isBound) throws IOException {
    if (!knowsScala && payload instanceof scala.Product product) {
      LanguageModules.requireProperties(mapper, product); // Fails if it would be written as {}.
    }
    return (isBound ? mapper.writer() : treeWriter).writeValueAsBytes(payload);
  }

  @Override
  public Object read(byte[] json, Class<?> target) throws IOException {
    return RenamedFields.checked(
        this,
        () -> requireNonNullElse(parse(json, target), mapper.nullNode()),
        () -> parse(json, JsonNode.class));
  }

  @Override
  public Object convert(JsonNode tree, Class<?> target) throws IOException {
    return RenamedFields.checked(this, () -> bind(tree, target), () -> tree);
  }

  private Object bind(JsonNode tree, Class<?> target) throws IOException {
    // A Java object in a POJO node, or a tree that stays one, is not parsed, and keeps its -0.0.
    Object read =
        JsonNode.class.isAssignableFrom(target) || tree.isPojo()
            ? mapper.treeToValue(tree, target)
            : mapper.readValue(new NegativeZeros(mapper.treeAsTokens(tree)), target);
    return requireNonNullElse(read, mapper.nullNode());
  }

  @Override
  public Class<?> treeType() {
    return JsonNode.class;
  }

  /**
   * Parses payloads of fewer than four bytes as text: compiled by JDK 17, Jackson's check of the
   * first four bytes may fail for them with an {@code ArrayIndexOutOfBoundsException} (seen on
   * 17.0.15).
   */
  private <T> T parse(byte[] bytes, Class<T> target) throws IOException {
    // -0.0 needs a slower parser to keep its sign.
    if (NegativeZeros.mayBeIn(bytes)) {
      try (JsonParser parser = new NegativeZeros(parser(bytes))) {
        return mapper.readValue(parser, target);
      }
    }
    return bytes.length < ENCODING_CHECK_BYTES
        ? mapper.readValue(new String(bytes, UTF_8), target)
        : mapper.readValue(bytes, target);
  }

  /** Handles short payloads like {@link #parse}. */
  JsonParser parser(byte[] bytes) throws IOException {
    return bytes.length < ENCODING_CHECK_BYTES
        ? mapper.createParser(new String(bytes, UTF_8))
        : mapper.createParser(bytes);
  }
}

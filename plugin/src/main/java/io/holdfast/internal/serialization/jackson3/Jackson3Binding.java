// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.jackson3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.holdfast.internal.serialization.NegativeZeros;
import io.holdfast.internal.serialization.json.ContentOrder;
import io.holdfast.internal.serialization.json.JsonBinding;
import io.holdfast.internal.serialization.json.Language;
import io.holdfast.internal.serialization.json.RenamedFields;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.module.SimpleModule;

/** Converts with a mapper of Jackson 3. */
public final class Jackson3Binding implements JsonBinding {
  private final JsonMapper mapper;
  private final ObjectWriter treeWriter;
  private final JsonBinding jackson2;

  /**
   * @param given null for the default mapper
   * @param jackson2 converts the trees of Jackson 2
   */
  public Jackson3Binding(
      @Nullable JsonMapper given, List<JacksonModule> modules, JsonBinding jackson2) {
    JsonMapper.Builder builder = given == null ? Jackson3Mappers.plain() : given.rebuild();
    List<Language> unsupported = addLanguageModules(builder, modules);
    this.jackson2 = jackson2;
    this.mapper =
        builder
            .addModule(Jackson2Trees.module(jackson2))
            .addModule(new Jackson3Values())
            .addModules(modules)
            .addModule(new Jackson3Rules(unsupported)) // Refuses the classes of these languages.
            .addModule(
                new SimpleModule("holdfast-order")
                    .setSerializerModifier(new Jackson3Order(new ContentOrder(this::sortKey))))
            .build();
    // For JSON that will be read as a tree, where a quoted "NaN" would become a string.
    this.treeWriter = mapper.writer().without(JsonWriteFeature.WRITE_NAN_AS_STRINGS);
  }

  /** Adds Kotlin's and Scala's modules from the class path. Returns the languages that lack one. */
  private static List<Language> addLanguageModules(
      JsonMapper.Builder builder, List<JacksonModule> modules) {
    List<JacksonModule> chosen = new ArrayList<>(modules);
    builder.withModules(chosen::add); // Only lists the modules that the builder has already.
    List<Language> missing = new ArrayList<>(List.of(Language.values()));
    missing.removeIf(language -> language.isAmong(chosen.stream().map(JacksonModule::getClass)));
    missing.removeIf(language -> Jackson3Mappers.add(builder, language)); // true if it was found
    return missing;
  }

  /** Orders the elements of a set, so that equal payloads give equal bytes. */
  private String sortKey(@Nullable Object element) {
    try {
      return mapper.writeValueAsString(element);
    } catch (JacksonException e) {
      return String.valueOf(element); // The set has its own serializer for such elements.
    }
  }

  /** Has Jackson prepare to write and read a class, so that a fault is thrown at start. */
  public void prepare(Class<?> type) {
    try {
      mapper.acceptJsonFormatVisitor(type, new JsonFormatVisitorWrapper.Base());
      // An empty list needs the class's deserializer, but no JSON of an instance.
      mapper.readValue("[]", mapper.getTypeFactory().constructCollectionType(List.class, type));
    } catch (JacksonException e) {
      throw new IllegalArgumentException(
          "events of %s cannot be stored: %s".formatted(type.getName(), e.getOriginalMessage()), e);
    }
  }

  @Override
  public byte[] write(Object payload, boolean isBound) {
    return isBound ? mapper.writeValueAsBytes(payload) : treeWriter.writeValueAsBytes(payload);
  }

  @Override
  public Object read(byte[] json, Class<?> target) throws IOException {
    return RenamedFields.checked(
        this, () -> read(mapper, json, target), () -> jackson2.read(json, jackson2.treeType()));
  }

  /** Parses fewer than four bytes as a string; {@code Jackson2Binding.parse} has the reason. */
  static Object read(JsonMapper mapper, byte[] json, Class<?> target) {
    try (JsonParser parser =
        json.length < 4
            ? mapper.createParser(new String(json, UTF_8))
            : mapper.createParser(json)) {
      return requireNonNullElse(
          mapper.readValue(NegativeZeros.mayBeIn(json) ? new SignedZeros(parser) : parser, target),
          mapper.nullNode());
    }
  }

  @Override
  public Object convert(com.fasterxml.jackson.databind.JsonNode tree, Class<?> target)
      throws IOException {
    return read(jackson2.write(tree, /* isBound= */ true), target);
  }

  @Override
  public Class<?> treeType() {
    return JsonNode.class;
  }

  /** Calls -0.0 a NaN, so that Jackson reads it as a Double. A BigDecimal would lose its sign. */
  private static final class SignedZeros extends JsonParserDelegate {
    SignedZeros(JsonParser parser) {
      super(parser);
    }

    @Override
    public boolean isNaN() {
      return super.isNaN()
          || (hasToken(JsonToken.VALUE_NUMBER_FLOAT) && NegativeZeros.is(getString()));
    }
  }
}

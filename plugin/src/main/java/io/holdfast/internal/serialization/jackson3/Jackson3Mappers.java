// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.jackson3;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonFormat;
import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.internal.serialization.json.Jackson;
import io.holdfast.internal.serialization.json.Language;
import java.net.InetAddress;
import java.time.Month;
import java.time.Year;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.deser.jdk.UntypedObjectDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** The default mapper for Jackson 3. It mirrors {@code DefaultMapper}, the one for Jackson 2. */
final class Jackson3Mappers {
  private Jackson3Mappers() {}

  /** Writes the same JSON as Jackson 2. It has no modules for Kotlin or Scala; see {@link #add}. */
  static JsonMapper.Builder plain() {
    return JsonMapper.builder(factory())
        .configureForJackson2()
        .addModule(Locales.module()) // Jackson 3 would misread the script in zh_TW_#Hant.
        .accessorNaming(new BeanNames()) // getURL() gives "url", not "URL".
        .changeDefaultVisibility(visible ->
            visible
                .withCreatorVisibility(JsonAutoDetect.Visibility.ANY)
                .withScalarConstructorVisibility(JsonAutoDetect.Visibility.ANY))
        .disable(
            DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS,
            DateTimeFeature.NORMALIZE_DESERIALIZED_ZONE_ID,
            DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
        .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
        .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
        .withConfigOverride(
            InetAddress.class, // Not by its host name, which may resolve differently later.
            type -> type.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.NUMBER)))
        .withConfigOverride(
            Year.class, type -> type.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING)))
        .addModule(
            new SimpleModule("holdfast-months")
                .addSerializer(Month.class, ToStringSerializer.instance));
  }

  /** Adds the module of a language, and returns whether the class path has it. */
  static boolean add(JsonMapper.Builder mapper, Language language) {
    Consumer<JacksonModule> tryOut = module -> JsonMapper.builder().addModule(module).build();
    Optional<JacksonModule> found = language.module(Jackson.THREE, JacksonModule.class, tryOut);
    found.ifPresent(mapper::addModule);
    if (found.isPresent() && language == Language.SCALA) {
      // As with Jackson 2, an Object has Java's maps and lists.
      mapper.addModule(
          new SimpleModule("holdfast-objects")
              .addDeserializer(Object.class, new UntypedObjectDeserializer((JavaType) null, null)));
    }
    return found.isPresent();
  }

  /** The twin of {@link StoredJson#factory}. */
  private static JsonFactory factory() {
    int any = Integer.MAX_VALUE;
    return JsonFactory.builder()
        .streamReadConstraints(
            StreamReadConstraints.builder()
                .maxNestingDepth(StoredJson.MAX_NESTING)
                .maxNumberLength(any)
                .maxNameLength(any)
                .maxStringLength(any)
                .build())
        .streamWriteConstraints(
            StreamWriteConstraints.builder().maxNestingDepth(StoredJson.MAX_NESTING).build())
        .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
        .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
        .disable(JsonWriteFeature.ESCAPE_FORWARD_SLASHES)
        .disable(tools.jackson.core.StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
        .build();
  }
}

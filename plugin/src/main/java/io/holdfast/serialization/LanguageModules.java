// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.std.UntypedObjectDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import io.holdfast.internal.serialization.json.Jackson;
import io.holdfast.internal.serialization.json.Language;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The modules of Jackson 2 for Kotlin and Scala, if the class path has them. */
final class LanguageModules {
  private static final Map<Language, Optional<Module>> FOUND = new ConcurrentHashMap<>();

  private LanguageModules() {}

  /** Registers a language's module unless the application gives its own. True if it did. */
  static boolean add(ObjectMapper mapper, Language language, List<Module> given) {
    if (language.isAmong(given.stream().flatMap(LanguageModules::ids))) {
      return false;
    }
    Optional<Module> found =
        FOUND.computeIfAbsent(
            language,
            one -> one.module(Jackson.TWO, Module.class, new ObjectMapper()::registerModule));
    found.ifPresent(mapper::registerModule);
    if (found.isPresent() && language == Language.SCALA) {
      // The module would put Scala's maps and lists into each Object, also in Java's classes.
      mapper.registerModule(
          new SimpleModule()
              .addDeserializer(Object.class, new UntypedObjectDeserializer((JavaType) null, null)));
    }
    return found.isPresent();
  }

  /** The class names of a module, its supertypes and dependencies; any may be a language's. */
  private static Stream<String> ids(Module module) {
    List<String> ids = new ArrayList<>();
    for (Class<?> type = module.getClass(); type != null; type = type.getSuperclass()) {
      ids.add(type.getName());
      Stream.of(type.getInterfaces()).map(Class::getName).forEach(ids::add);
    }
    module.getDependencies().forEach(other -> ids(other).forEach(ids::add));
    return ids.stream();
  }

  /** Declares that the field behind Kotlin's {@code by lazy} holds no data. */
  static void ignoreLazyFields(ObjectMapper mapper) {
    try {
      mapper.configOverride(Class.forName("kotlin.Lazy")).setIsIgnoredType(true);
    } catch (ClassNotFoundException e) {
      // The application has no Kotlin.
    }
  }

  /** The remedy if the mapper lacks the module for a class. */
  static Optional<String> missing(ObjectMapper mapper, Class<?> type) {
    return Language.of(type)
        .filter(language -> !language.isAmong(mapper.getRegisteredModuleIds().stream()))
        .map(language -> language.missing(Jackson.TWO));
  }

  /** Without Scala's module, a case class may be written as an empty object. */
  static void requireProperties(ObjectMapper mapper, scala.Product payload) throws IOException {
    JsonSerializer<?> serializer =
        mapper.getSerializerProviderInstance().findValueSerializer(payload.getClass());
    if (payload.productArity() > 0
        && (serializer instanceof UnknownSerializer || serializer instanceof BeanSerializerBase)
        && !serializer.properties().hasNext()) {
      throw new IOException(Language.SCALA.missing(Jackson.TWO));
    }
  }
}

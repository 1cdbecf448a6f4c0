// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

import static java.util.Objects.requireNonNullElse;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The languages whose classes Jackson reads only with a module. */
public enum Language {
  KOTLIN("Kotlin", "jackson-module-kotlin"),
  SCALA("Scala", "jackson-module-scala_2.13");

  private static final Logger LOG = LoggerFactory.getLogger(Language.class);

  private final String title;
  private final String artifact;

  Language(String title, String artifact) {
    this.title = title;
    this.artifact = artifact;
  }

  /** The language of a class; empty for Java. */
  public static Optional<Language> of(Class<?> type) {
    return Stream.of(values()).filter(language -> language.has(type)).findFirst();
  }

  public boolean has(Class<?> type) {
    Stream<String> annotations =
        Stream.of(type.getDeclaredAnnotations()).map(one -> one.annotationType().getName());
    return this == KOTLIN
        ? annotations.anyMatch("kotlin.Metadata"::equals)
        : scala.Product.class.isAssignableFrom(type)
            || annotations.anyMatch(name -> name.startsWith("scala.reflect.Scala"));
  }

  /** Whether the module of this language is among those with these class names or ids. */
  public boolean isAmong(Stream<?> modules) {
    return modules
        .map(String::valueOf)
        .anyMatch(id ->
            id.contains(title + "Module")
                || id.contains(".module." + title.toLowerCase(Locale.ROOT) + "."));
  }

  /** Explains that a class of this language lacks its module. */
  public String missing(Jackson jackson) {
    return "it is a %s class, which Jackson reads only with %s.module:%s; add that dependency in the version of jackson-databind, as io.holdfast:holdfast-bom sets it. With a mapper of your own, also register the module"
        .formatted(title, jackson.prefix, artifact);
  }

  /**
   * The module, if it is on the class path and works. A broken one causes only a warning, because
   * no event may need it.
   *
   * @param trial registers the module with some mapper
   */
  public <M> Optional<M> module(Jackson jackson, Class<M> type, Consumer<M> trial) {
    try {
      M module = type.cast(create(jackson));
      trial.accept(module);
      return Optional.of(module);
    } catch (ClassNotFoundException absent) {
      return Optional.empty();
    } catch (Exception | LinkageError e) { // Both languages throw undeclared exceptions.
      LOG.warn(
          "{} is on the class path, but cannot be used ({}). {}",
          artifact,
          String.valueOf(requireNonNullElse(e.getCause(), e)),
          JacksonVersions.REMEDY);
      return Optional.empty();
    }
  }

  Object create(Jackson jackson) throws ReflectiveOperationException {
    if (this == SCALA) {
      return jackson.load("module.scala.DefaultScalaModule").getConstructor().newInstance();
    }
    Class<?> type = jackson.load("module.kotlin.KotlinModule$Builder");
    Class<?> features = jackson.load("module.kotlin.KotlinFeature");
    Object builder = type.getConstructor().newInstance();
    // Without the second one, "eTag" is written as "etag", and not read.
    for (String feature : List.of("SingletonSupport", "KotlinPropertyNameAsImplicitName")) {
      type.getMethod("enable", features).invoke(builder, features.getField(feature).get(null));
    }
    return type.getMethod("build").invoke(builder);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import io.holdfast.internal.serialization.ObjectFields;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds annotations of the other version of Jackson, which a mapper would ignore. An annotation
 * does not count if its twin of the mapper's version stands beside it. Thread-safe.
 */
public final class ForeignAnnotations {
  private final Jackson own;
  private final @Nullable Logger warnings;
  private final Set<Class<?>> reported = ConcurrentHashMap.newKeySet();

  private ForeignAnnotations(Jackson own, @Nullable Logger warnings) {
    this.own = own;
    this.warnings = warnings;
  }

  /** A finding is an exception. */
  public static ForeignAnnotations refusing(Jackson own) {
    return new ForeignAnnotations(own, /* warnings= */ null);
  }

  /** A finding is one warning for its class. */
  public static ForeignAnnotations warning(Jackson own, Logger warnings) {
    return new ForeignAnnotations(own, warnings);
  }

  /**
   * Checks a class, with its members and supertypes, if the other version is on the class path. A
   * class with a mix-in is skipped: there the application has said how this version treats it.
   */
  public void check(Class<?> type, @Nullable Class<?> mixIn) {
    if (mixIn != null || !own.other().isPresent()) {
      return;
    }
    List<String> ignored = elements(type).flatMap(this::ignored).distinct().sorted().toList();
    if (ignored.isEmpty()) {
      return;
    }
    String message =
        "%s has Jackson %s's @%s, which a serializer for Jackson %s ignores; use %s, or add the same annotation from %s.databind.annotation. Either may change the JSON of the class: see 'Jackson 3' in docs/guide/serialization.md"
            .formatted(
                type.getName(),
                own.other().number,
                String.join(" and @", ignored),
                own.number,
                own == Jackson.TWO ? "Jackson3EventSerializer" : "JsonEventSerializer",
                own.prefix);
    if (warnings == null) {
      throw new IllegalArgumentException(
          own == Jackson.TWO
              ? message
                  + ". If events were stored without its effect, read them with allowJackson3Annotations() of the serializer's builder"
              : message);
    } else if (reported.add(type)) {
      warnings.warn("{}", message);
    }
  }

  private Stream<String> ignored(AnnotatedElement element) {
    return names(element, own.other()).filter(name -> names(element, own).noneMatch(name::equals));
  }

  /** The element's annotations of one version, also those inside a bundle of annotations. */
  private static Stream<String> names(AnnotatedElement element, Jackson jackson) {
    return Stream.of(element.getDeclaredAnnotations())
        .flatMap(one ->
            one.annotationType().isAnnotationPresent(JacksonAnnotationsInside.class)
                ? Stream.of(one.annotationType().getAnnotations())
                : Stream.of(one))
        .map(Annotation::annotationType)
        .filter(type -> type.getPackageName().equals(jackson.prefix + ".databind.annotation"))
        .map(Class::getSimpleName);
  }

  private static Stream<AnnotatedElement> elements(@Nullable Class<?> type) {
    if (type == null || ObjectFields.isJdk(type)) {
      return Stream.empty();
    }
    List<AnnotatedElement> all = new ArrayList<>(List.of(type));
    try {
      all.addAll(List.of(type.getDeclaredFields()));
      List<Executable> executables = new ArrayList<>(List.of(type.getDeclaredMethods()));
      executables.addAll(List.of(type.getDeclaredConstructors()));
      for (Executable code : executables) {
        all.add(code);
        // With implicit parameters, as of a local class, the JDK cannot match annotations to them.
        if (code.getParameterAnnotations().length == code.getParameterCount()) {
          all.addAll(List.of(code.getParameters()));
        }
      }
    } catch (LinkageError e) {
      // A member names an absent class, so Jackson cannot use the members either.
    }
    Stream.of(type.getInterfaces()).flatMap(ForeignAnnotations::elements).forEach(all::add);
    return Stream.concat(all.stream(), elements(type.getSuperclass()));
  }
}

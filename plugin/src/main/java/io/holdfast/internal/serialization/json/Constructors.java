// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.internal.serialization.ObjectFields;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells both versions of Jackson how to create objects of classes without annotations. For example,
 * a class whose only constructor is {@code Money(long cents, String currency)} can be read only
 * with the names of these parameters. Jackson's own module for such names is not used: it would
 * also change how classes are read that work without it, and may have stored events. This class
 * also tells which fields hold an object's data, and so must survive being stored and read.
 */
public final class Constructors {
  private Constructors() {}

  /** The compiled name of a parameter, if Jackson could not read an object without it. */
  public static @Nullable String parameterName(Member owner, int index) {
    if (!(owner instanceof Executable creator) || !needsNames(creator)) {
      return null;
    }
    Parameter parameter = creator.getParameters()[index];
    return parameter.isNamePresent() ? parameter.getName() : null;
  }

  private static boolean needsNames(Executable creator) {
    Class<?> type = creator.getDeclaringClass();
    // Jackson or the module of Kotlin or Scala has rules of its own for these.
    if (type.isRecord()
        || type.isEnum()
        || type.isLocalClass()
        || type.isAnonymousClass()
        || Throwable.class.isAssignableFrom(type)
        || Language.of(type).isPresent()
        || hasAnnotatedNames(creator)) {
      return false;
    }
    JsonCreator declared = creator.getAnnotation(JsonCreator.class);
    if (declared == null) {
      return creator instanceof Constructor<?>
          && type.getDeclaredConstructors().length == 1
          && !hasScalarFactory(creator);
    }
    // Jackson may pass the whole JSON value to a single parameter. A name could change that.
    return declared.mode() == JsonCreator.Mode.PROPERTIES
        || (declared.mode() == JsonCreator.Mode.DEFAULT && jsonParameters(creator).count() > 1);
  }

  /** Jackson may prefer such a method to the constructor, and must go on doing so. */
  private static boolean hasScalarFactory(Executable constructor) {
    return constructor.getParameterCount() == 1
        && Stream.of(constructor.getDeclaringClass().getDeclaredMethods())
            .filter(method -> Modifier.isStatic(method.getModifiers()))
            .anyMatch(method -> Set.of("valueOf", "fromString").contains(method.getName()));
  }

  private static boolean hasAnnotatedNames(Executable creator) {
    return Stream.of(creator.getAnnotations())
            .map(annotation -> annotation.annotationType().getName())
            .anyMatch("java.beans.ConstructorProperties"::equals)
        || jsonParameters(creator).allMatch(one -> one.isAnnotationPresent(JsonProperty.class));
  }

  private static Stream<Parameter> jsonParameters(Executable creator) {
    return Stream.of(creator.getParameters())
        .filter(one -> !one.isAnnotationPresent(JacksonInject.class));
  }

  /**
   * Whether this Kotlin constructor yields to one without parameters, so that Jackson ignores it.
   * Without Kotlin's module, Jackson uses that one, which supplies the values that the JSON lacks.
   * Stored events must be read in the same way with the module.
   */
  public static boolean yields(@Nullable AnnotatedElement element) {
    if (!(element instanceof Constructor<?> constructor)
        || !Language.KOTLIN.has(constructor.getDeclaringClass())
        || constructor.getDeclaringClass().isRecord()
        || constructor.getDeclaringClass().isEnum()) {
      return false;
    }
    List<Constructor<?>> all = List.of(constructor.getDeclaringClass().getDeclaredConstructors());
    return constructor.getParameterCount() > 1
        && all.stream().anyMatch(other -> other.getParameterCount() == 0 && !other.isSynthetic())
        && all.stream().noneMatch(Constructor::isSynthetic) // Kotlin adds one for default values.
        && !constructor.isAnnotationPresent(JsonCreator.class)
        && jsonParameters(constructor)
            .noneMatch(one -> one.isAnnotationPresent(JsonProperty.class));
  }

  /**
   * Whether these properties are all the data of a class. Any further getter then computes its
   * value, and Jackson must not fill a collection that it returns.
   */
  public static boolean areAllData(Class<?> type, List<String> properties) {
    return ObjectFields.all(type).stream()
        .filter(Constructors::isEager)
        .map(Field::getName)
        .allMatch(properties::contains);
  }

  /** The fields whose values are meant to be stored. */
  public static List<Field> storedFields(Class<?> type) {
    return ObjectFields.data(type).stream()
        .filter(field -> isEager(field) && !field.isAnnotationPresent(JsonIgnore.class))
        .toList();
  }

  private static boolean isEager(Field field) {
    return !field.getType().getName().equals("kotlin.Lazy");
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import io.holdfast.internal.serialization.ObjectFields;
import io.holdfast.internal.serialization.SameValues;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A field that Jackson does not write, so that its value may be lost; see {@link HiddenFields}.
 *
 * <p>For example, a class has a private {@code cents} and a method {@code cents()}, which Jackson
 * does not take for a getter. An object with 70 comes back with 0, and {@link #isLost} finds that.
 *
 * @param isRead whether Jackson reads a property for it
 * @param accessor its public method, such as {@code cents()}
 */
record HiddenField(Field field, boolean isRead, @Nullable Method accessor) {
  static HiddenField of(Field field, BeanDescription written, ObjectMapper mapper) {
    Class<?> owner = written.getBeanClass();
    List<String> writtenNames =
        written.findProperties().stream()
            .filter(BeanPropertyDefinition::couldSerialize)
            .map(BeanPropertyDefinition::getName)
            .toList();
    boolean isRead =
        mapper.getDeserializationConfig().introspect(written.getType()).findProperties().stream()
            .filter(BeanPropertyDefinition::couldDeserialize)
            .filter(property -> !writtenNames.contains(property.getName())) // so the JSON lacks it
            .anyMatch(property -> maySet(property, field, owner));
    return new HiddenField(field, isRead, accessor(field, owner));
  }

  /** A property without a field of its name may set any field of its type. */
  private static boolean maySet(BeanPropertyDefinition property, Field field, Class<?> owner) {
    String name = property.getInternalName();
    return field.getName().equals(name)
        || (field.getType() == property.getRawPrimaryType()
            && ObjectFields.all(owner).stream().noneMatch(other -> other.getName().equals(name)));
  }

  private static @Nullable Method accessor(Field field, Class<?> owner) {
    String name = ObjectFields.plainName(field.getName()); // Lower case, without separators.
    return Stream.of(name, "get" + name, "is" + name)
        .flatMap(wanted ->
            Stream.of(owner.getMethods())
                .filter(method -> ObjectFields.plainName(method.getName()).equals(wanted)))
        .filter(method -> mayBeGetter(method, field, owner))
        .filter(Method::trySetAccessible)
        .findFirst()
        .orElse(null);
  }

  /** Rules out methods that may set the field, such as a {@code validated()} that returns this. */
  private static boolean mayBeGetter(Method method, Field field, Class<?> owner) {
    Class<?> returned = method.getReturnType();
    boolean mayReturnThis = returned != field.getType() && returned.isAssignableFrom(owner);
    boolean maySet = returned == void.class || mayReturnThis;
    return !maySet && method.getParameterCount() == 0 && !Modifier.isStatic(method.getModifiers());
  }

  /** Whether a program can see that the field has lost its value. */
  boolean isVisible() {
    return isRead || accessor != null;
  }

  /** Whether a copy from the JSON lacks the value, and its accessor does not compute it again. */
  boolean isLost(Object original, Object copy, Function<Class<?>, List<Field>> toCompare) {
    if (!SameValues.differ(
        ObjectFields.get(field, original), ObjectFields.get(field, copy), toCompare)) {
      return false;
    }
    return accessor == null
        || SameValues.differ(result(accessor, original), result(accessor, copy), toCompare);
  }

  private static @Nullable Object result(Method accessor, Object target) {
    try {
      return accessor.invoke(target);
    } catch (ReflectiveOperationException e) {
      return Failed.CALL; // Equals only the result of another failed call.
    }
  }

  private enum Failed {
    CALL
  }
}

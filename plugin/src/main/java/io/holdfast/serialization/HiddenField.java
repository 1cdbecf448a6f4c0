// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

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
 * @param accessor its public method, such as {@code cents()}
 */
record HiddenField(Field field, @Nullable Method accessor) {
  static HiddenField of(Field field, Class<?> owner) {
    return new HiddenField(field, accessor(field, owner));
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

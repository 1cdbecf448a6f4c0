// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import java.util.Arrays;
import java.util.concurrent.Executor;

/**
 * Tells the data classes of an application from those of libraries, whose fields may mean anything.
 * They are all records, and the classes whose packages begin with the same two names as that of a
 * known class, such as {@code com.example}.
 *
 * @param one a class of the application, or of the JDK
 * @param other another one
 */
public record Application(Class<?> one, Class<?> other) {
  private static final ClassValue<String> ROOTS =
      new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
          String[] names = type.getPackageName().split("\\.", 3);
          return String.join(".", Arrays.copyOf(names, Math.min(2, names.length))) + ".";
        }
      };

  /** The application of a class. */
  public Application(Class<?> known) {
    this(known, known);
  }

  boolean has(Class<?> type) {
    return !type.isHidden()
        && !Enum.class.isAssignableFrom(type)
        && !AutoCloseable.class.isAssignableFrom(type)
        && !Executor.class.isAssignableFrom(type)
        && (!ObjectFields.all(type).isEmpty() || addsNothingToTheJdk(type))
        && (type.isRecord() || isNear(type, one) || isNear(type, other));
  }

  /** Such as {@code class Cart extends ArrayList<Item> {}}. */
  private static boolean addsNothingToTheJdk(Class<?> type) {
    return Cloneable.class.isAssignableFrom(type) && !type.getModule().isNamed();
  }

  private static boolean isNear(Class<?> type, Class<?> known) {
    return ROOTS.get(type).startsWith(ROOTS.get(known))
        || ROOTS.get(known).startsWith(ROOTS.get(type));
  }
}

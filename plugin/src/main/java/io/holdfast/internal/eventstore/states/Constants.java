// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.states;

import io.holdfast.internal.serialization.ObjectFields;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Protects objects that the states of all streams may share, so that a change for one stream
 * reaches no other. An object is such a constant if it is part of each initial state, or if a
 * static final field of its class or of the decider holds it. Thread-safe.
 *
 * <p>For example, {@code initialState()} returns a static list, and {@code evolve} adds to it for
 * stream A. Stream B would then begin with A's element. So {@link UndeclaredState} runs {@code
 * evolve} within {@link #guarding}: A keeps a copy of the changed list, and the list is restored.
 */
@SuppressWarnings("ReferenceEquality")
final class Constants {
  /** One for all deciders, because they may share a constant, and one decision may use several. */
  private static final Object LOCK = new Object();

  /** The static final fields that the code of a class can use by their simple names. */
  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return Stream.<Class<?>>iterate(
                  type, one -> one != null && !ObjectFields.isJdk(one), Class::getSuperclass)
              .flatMap(Constants::withOuterTypesAndInterfaces)
              .distinct()
              .flatMap(one -> Stream.of(one.getDeclaredFields()))
              .filter(field -> Modifier.isStatic(field.getModifiers()))
              .filter(field -> Modifier.isFinal(field.getModifiers()) && field.trySetAccessible())
              .toList();
        }
      };

  final Parts parts; // Takes objects apart, and knows the decider's class.
  private final Supplier<?> initialState;
  private volatile @Nullable Imprint initial;

  Constants(Parts parts, Supplier<?> initialState) {
    this.parts = parts;
    this.initialState = initialState;
  }

  private static Stream<Class<?>> withOuterTypesAndInterfaces(Class<?> type) {
    Stream<Class<?>> withOuter = Stream.of(type, type.getEnclosingClass(), type.getNestHost());
    Stream<Class<?>> interfaces = Stream.of(type.getInterfaces());
    return Stream.concat(withOuter, interfaces).filter(Objects::nonNull);
  }

  /** Whether one of the type's {@link #FIELDS} holds the value. */
  static boolean isFieldOf(Class<?> type, Object value) {
    for (Field field : FIELDS.get(type)) {
      // The field is static, so get() ignores its second argument.
      if (field.getType().isInstance(value) && ObjectFields.get(field, value) == value) {
        return true;
      }
    }
    return false;
  }

  private boolean isField(Object value) {
    return isFieldOf(value.getClass(), value) || isFieldOf(parts.decider(), value);
  }

  boolean has(@Nullable Object value) {
    return value != null && !Parts.isValue(value) && (isField(value) || initial().has(value));
  }

  /** Copies of a state share its constants, except JDK objects that no static field holds. */
  boolean keepsIdentity(Object value) {
    return ObjectFields.isJdk(value.getClass()) ? isField(value) : has(value);
  }

  private Imprint initial() {
    Imprint known = initial;
    if (known == null) {
      synchronized (LOCK) {
        Object state = initialState.get();
        known = new Imprint(parts, Collections.singleton(state), /* isSkipped= */ part -> false);
      }
      initial = known;
    }
    return known;
  }

  /** These constants, or none if they cannot be changed. */
  List<Object> mutable(List<Object> constants) {
    return constants.isEmpty() || guarding(constants, Imprint::isMutable) ? constants : List.of();
  }

  /** Gives constants to one function at a time, and undoes its changes to them. */
  <R> R guarding(List<Object> constants, Function<Imprint, R> function) {
    if (constants.isEmpty()) {
      return function.apply(new Imprint(parts, constants, /* isSkipped= */ part -> false));
    }
    synchronized (LOCK) {
      Imprint before = new Imprint(parts, constants, /* isSkipped= */ part -> false);
      before.reportUnknown(); // Warns of a class that reflection cannot restore.
      try {
        return function.apply(before);
      } finally {
        before.undoing().run();
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import com.fasterxml.jackson.databind.node.ContainerNode;
import io.holdfast.internal.serialization.ObjectFields;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the objects of a state, each with its fields and elements, to notice a change in place.
 * For a cart with the list [a], it records "cart: list" and "list: a".
 *
 * <p>It looks into the JDK's containers, records, JSON trees and the application's classes. Other
 * objects of libraries may fill caches, or lead to threads and sockets.
 */
final class Imprint {
  private final String applicationRoot;
  private final IdentityHashMap<Object, List<?>> partsByObject = new IdentityHashMap<>();

  /**
   * @param decider the first two names of its package, such as {@code com.example}, identify the
   *     application's classes
   */
  Imprint(@Nullable Object state, Class<?> decider) {
    this.applicationRoot = root(decider);
    Deque<Object> waiting = new ArrayDeque<>(Stream.ofNullable(state).toList());
    while (!waiting.isEmpty()) {
      Object next = waiting.remove();
      if (!isValue(next) && !partsByObject.containsKey(next)) {
        List<?> parts = partsOf(next);
        partsByObject.put(next, parts);
        parts.stream().filter(Objects::nonNull).forEach(waiting::add);
      }
    }
  }

  /** Whether any object has other parts now. */
  boolean hasChanged() {
    return !partsByObject.entrySet().stream()
        .allMatch(before -> areSame(before.getValue(), partsOf(before.getKey())));
  }

  private List<?> partsOf(Object object) {
    List<@Nullable Object> parts = new ArrayList<>(contents(object));
    if (isData(object)) {
      for (Field field : ObjectFields.all(object.getClass())) {
        if (!field.isSynthetic()) { // The outer object of an inner class may be the decider.
          parts.add(ObjectFields.get(field, object));
        }
      }
    }
    return parts;
  }

  /** The parts that the JDK's classes hide from reflection. */
  @SuppressWarnings("JavaUtilDate")
  private static Collection<?> contents(Object object) {
    if (ObjectFields.hasOnlyOwnFields(object.getClass())) {
      return List.of();
    }
    return switch (object) {
      case Map<?, ?> map ->
          map.entrySet().stream().flatMap(one -> Stream.of(one.getKey(), one.getValue())).toList();
      case Date date -> List.of(date.getTime());
      case Calendar calendar -> List.of(calendar.getTimeInMillis());
      case Number _, AtomicBoolean _, StringBuilder _, BitSet _ -> List.of(object.toString());
      case Object array when array.getClass().isArray() ->
          IntStream.range(0, Array.getLength(array)).mapToObj(i -> Array.get(array, i)).toList();
      default -> Objects.requireNonNullElse(ObjectFields.elements(object), List.of());
    };
  }

  private boolean isData(Object object) {
    Class<?> type = object.getClass();
    boolean isOfApplication =
        root(type).startsWith(applicationRoot) || applicationRoot.startsWith(root(type));
    boolean isResource = object instanceof AutoCloseable || object instanceof Executor;
    return (isOfApplication || type.isRecord() || object instanceof ContainerNode<?>)
        && !isResource;
  }

  private static String root(Class<?> type) {
    String name = type.getPackageName() + ".";
    int secondDot = name.indexOf('.', name.indexOf('.') + 1);
    return secondDot < 0 ? name : name.substring(0, secondDot + 1);
  }

  /** A read may make such a part anew, so its identity means nothing. */
  private static boolean isValue(Object part) {
    return switch (part) {
      case String _, Boolean _, Character _, Enum<?> _ -> true;
      case Number _ -> !part.getClass().getPackageName().equals("java.util.concurrent.atomic");
      default -> false;
    };
  }

  private static boolean areSame(List<?> parts, List<?> others) {
    return parts.size() == others.size()
        && IntStream.range(0, parts.size()).allMatch(i -> isSame(parts.get(i), others.get(i)));
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isSame(@Nullable Object part, @Nullable Object other) {
    return part == other || (part != null && isValue(part) && part.equals(other));
  }
}

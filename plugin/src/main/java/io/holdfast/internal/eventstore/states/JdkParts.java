// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.states;

import io.holdfast.internal.serialization.ObjectFields;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Reads and restores the contents of arrays and of the JDK's containers, whose fields reflection
 * cannot read. The parts of a collection are its elements; those of a map are key, value, key,
 * value. Views and read-only containers have no public classes, so their names must identify them.
 */
@SuppressWarnings({"unchecked", "JavaUtilDate"}) // A container gets only parts of its own kind.
final class JdkParts {
  /** A container with one part. */
  private record Cell<T, V>(Class<T> type, Function<T, V> get, BiConsumer<T, V> set) {}

  private static final List<Cell<?, ?>> CELLS =
      List.of(
          new Cell<>(AtomicInteger.class, AtomicInteger::get, AtomicInteger::set),
          new Cell<>(AtomicLong.class, AtomicLong::get, AtomicLong::set),
          new Cell<>(AtomicBoolean.class, AtomicBoolean::get, AtomicBoolean::set),
          new Cell<>(
              Date.class,
              Date::getTime,
              (date, millis) -> {
                if (date.getTime() != millis) { // A Timestamp would lose its nanoseconds.
                  date.setTime(millis);
                }
              }),
          new Cell<>(Calendar.class, Calendar::getTimeInMillis, Calendar::setTimeInMillis),
          new Cell<StringBuilder, String>(
              StringBuilder.class,
              Object::toString,
              (all, text) -> all.replace(0, all.length(), text)),
          new Cell<byte[], ByteString>(
              byte[].class,
              ByteString::fromArray,
              (array, bytes) -> bytes.asByteBuffer().get(array)),
          new Cell<BitSet, ByteString>(
              BitSet.class,
              bits -> ByteString.fromArray(bits.toByteArray()),
              (bits, bytes) -> {
                bits.clear();
                bits.or(BitSet.valueOf(bytes.asByteBuffer()));
              }));

  private JdkParts() {}

  private static @Nullable Cell<Object, Object> cell(Object object) {
    for (Cell<?, ?> cell : CELLS) {
      if (cell.type().isInstance(object)) {
        return (Cell<Object, Object>) cell;
      }
    }
    return null;
  }

  /** Whether the object is an array, or a container of the JDK that this class can read. */
  static boolean has(Object object) {
    return object.getClass().isArray()
        || (!ObjectFields.hasOnlyOwnFields(object.getClass()) // Else reflection sees all its data.
            && (object instanceof Collection<?>
                || object instanceof Map<?, ?>
                || object instanceof Optional<?>
                || object instanceof AtomicReference<?>
                || cell(object) != null));
  }

  /** Whether the object shows another collection, and changes with it. */
  static boolean isView(Object object) {
    String name = object.getClass().getName();
    return name.startsWith("java.util.")
        && !name.contains("Immutable")
        && (name.contains("$Unmodifiable")
            || name.endsWith("SubList")
            || name.endsWith("KeySet")
            || name.endsWith("Values"));
  }

  /** Whether a collection can be changed through this view. Such a change cannot be undone. */
  static boolean isWritableView(Object object) {
    return isView(object) && !object.getClass().getName().contains("$Unmodifiable");
  }

  /** Whether {@code other} may be the collection behind a view. */
  static boolean mayShow(Object view, Object other) {
    return has(other)
        && !isReadOnly(other)
        && Stream.of(List.class, Set.class, Map.class)
            .anyMatch(kind -> kind.isInstance(view) && kind.isInstance(other));
  }

  /** Whether {@link #fill} must not be used. This includes all views, even writable ones. */
  static boolean isReadOnly(Object object) {
    String name = object.getClass().getName();
    return object instanceof Optional<?>
        || name.startsWith("java.util.ImmutableCollections$")
        || name.startsWith("java.util.Collections$Empty")
        || name.startsWith("java.util.Collections$Singleton")
        || isView(object);
  }

  static Collection<?> of(Object object) {
    Cell<Object, Object> cell = cell(object);
    if (cell != null) {
      return List.of(cell.get().apply(object));
    } else if (object instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()))
          .toList();
    }
    Collection<?> elements = ObjectFields.elements(object); // null for an array of primitives
    return elements != null
        ? elements
        : IntStream.range(0, Array.getLength(object)).mapToObj(i -> Array.get(object, i)).toList();
  }

  static void fill(Object object, List<?> parts) {
    Cell<Object, Object> cell = cell(object);
    if (cell != null) {
      cell.set().accept(object, parts.get(0));
    } else if (object instanceof AtomicReference<?>) {
      ((AtomicReference<Object>) object).set(parts.get(0));
    } else if (object instanceof Map<?, ?> map) {
      map.clear();
      for (int i = 0; i < parts.size(); i += 2) {
        ((Map<Object, Object>) map).put(parts.get(i), parts.get(i + 1));
      }
    } else if (object instanceof List<?> list && list.size() == parts.size()) {
      Collections.copy((List<Object>) list, parts); // Its size may be fixed.
    } else if (object instanceof Collection<?> collection) {
      collection.clear();
      ((Collection<Object>) collection).addAll(parts);
    } else {
      for (int i = 0; i < parts.size(); i++) {
        Array.set(object, i, parts.get(i));
      }
    }
  }

  /** A container with the same order and, if possible, class. {@link #fill} drops its content. */
  static Object blank(Object like) throws ReflectiveOperationException {
    Class<?> type = like.getClass();
    if (type.isArray()) {
      return Array.newInstance(type.getComponentType(), Array.getLength(like));
    } else if (like instanceof EnumSet<?> set) {
      return set.clone();
    } else if (like instanceof Cloneable) {
      return ObjectFields.jdkBase(type).getMethod("clone").invoke(like);
    } else if (like instanceof PriorityQueue<?> queue) {
      return new PriorityQueue<>(queue); // A copy keeps the comparator.
    } else if (like instanceof Queue<?>) {
      return type.getConstructor(Collection.class).newInstance(like);
    } else if (Modifier.isPublic(type.getModifiers()) && !type.isMemberClass()) {
      return type.getConstructor().newInstance();
    } else if (like instanceof Map<?, ?>) { // From here on, a standard class replaces a hidden one.
      return like instanceof SortedMap<?, ?> map ? new TreeMap<>(map) : new LinkedHashMap<>();
    } else if (like instanceof Set<?>) {
      return like instanceof SortedSet<?> set ? new TreeSet<>(set) : new LinkedHashSet<>();
    }
    return new ArrayList<>(); // No code can name the original's class, so any list will do.
  }

  static Object readOnly(Object object) {
    return switch (object) {
      case NavigableMap<?, ?> map -> Collections.unmodifiableNavigableMap(map);
      case Map<?, ?> map -> Collections.unmodifiableMap(map);
      case NavigableSet<?> set -> Collections.unmodifiableNavigableSet(set);
      case Set<?> set -> Collections.unmodifiableSet(set);
      default -> Collections.unmodifiableList((List<?>) object);
    };
  }
}

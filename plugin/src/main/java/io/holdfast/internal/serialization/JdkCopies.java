// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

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

/** Shallow copies of the JDK's mutable objects, whose fields cannot be read. */
final class JdkCopies {
  private JdkCopies() {}

  /** The copy of an object without elements; the object itself if it is not known to change. */
  @SuppressWarnings({"JavaUtilDate", "UnnecessaryStringBuilder"})
  static Object ofScalar(Object value) {
    if (value instanceof AtomicInteger number) {
      return new AtomicInteger(number.get());
    } else if (value instanceof AtomicLong number) {
      return new AtomicLong(number.get());
    } else if (value instanceof AtomicBoolean flag) {
      return new AtomicBoolean(flag.get());
    } else if (value instanceof StringBuilder text) {
      return new StringBuilder(text);
    } else if (value instanceof BitSet bits) {
      return bits.clone();
    } else if (value instanceof Date date) {
      return date.clone();
    }
    return value instanceof Calendar calendar ? calendar.clone() : value;
  }

  static boolean isView(Object value) {
    return value.getClass().getName().startsWith("java.util.Collections$Unmodifiable");
  }

  static boolean isReadOnly(Object value) {
    String name = value.getClass().getName();
    return isView(value)
        || name.startsWith("java.util.ImmutableCollections$")
        || name.startsWith("java.util.Collections$Empty")
        || name.startsWith("java.util.Collections$Singleton");
  }

  /** A copy of a collection or map. It has the same class, if code can name that class. */
  static Object modifiable(Object value) throws ReflectiveOperationException {
    Class<?> type = value.getClass();
    if (value instanceof EnumSet<?> set) {
      return set.clone();
    } else if (value instanceof Cloneable) {
      while (!ObjectFields.isJdk(type)) {
        type = type.getSuperclass();
      }
      return type.getMethod("clone").invoke(value);
    } else if (type == PriorityQueue.class) {
      return new PriorityQueue<>((PriorityQueue<?>) value);
    } else if (value instanceof Queue<?>
        || (Modifier.isPublic(type.getModifiers()) && !type.isMemberClass())) {
      return type.getConstructor(value instanceof Map<?, ?> ? Map.class : Collection.class)
          .newInstance(value);
    } else if (value instanceof SortedMap<?, ?> map) {
      return new TreeMap<>(map);
    } else if (value instanceof Map<?, ?> map) {
      return new LinkedHashMap<>(map);
    } else if (value instanceof SortedSet<?> set) {
      return new TreeSet<>(set);
    }
    return value instanceof Set<?> set
        ? new LinkedHashSet<>(set)
        : new ArrayList<>((Collection<?>) value);
  }

  static Object readOnly(Object value) {
    if (value instanceof NavigableMap<?, ?> map) {
      return Collections.unmodifiableNavigableMap(map);
    } else if (value instanceof Map<?, ?> map) {
      return Collections.unmodifiableMap(map);
    } else if (value instanceof NavigableSet<?> set) {
      return Collections.unmodifiableNavigableSet(set);
    }
    return value instanceof Set<?> set
        ? Collections.unmodifiableSet(set)
        : Collections.unmodifiableList((List<?>) value);
  }
}

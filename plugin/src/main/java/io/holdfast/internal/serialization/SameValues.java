// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import static io.holdfast.internal.serialization.ObjectFields.get;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares payloads, to recognize a repeated append ({@link #certainly}) or a value that JSON has
 * lost ({@link #differ}). Both answer false if they cannot tell. Classes outside the JDK are
 * compared field by field, because they may have no {@code equals}, or one that compares only ids.
 * Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality")
public final class SameValues {
  private static final int MAX_DEPTH = 200;

  private final Function<Class<?>, List<Field>> fields;

  /** The answer for objects that cannot be compared. */
  private final boolean sameIfUnknown;

  /** Pairs that are the same, or are being compared. This ends the walk through a cycle. */
  private final IdentityHashMap<Object, Object> assumed = new IdentityHashMap<>();

  private int depth;

  private SameValues(Function<Class<?>, List<Field>> fields, boolean sameIfUnknown) {
    this.fields = fields;
    this.sameIfUnknown = sameIfUnknown;
  }

  /** Whether two objects certainly have the same values. */
  public static boolean certainly(Object one, Object other) {
    return new SameValues(ObjectFields::data, /* sameIfUnknown= */ false).same(one, other);
  }

  /** Whether two objects certainly differ in the given fields of their classes. */
  public static boolean differ(
      @Nullable Object one, @Nullable Object other, Function<Class<?>, List<Field>> fields) {
    return !new SameValues(fields, /* sameIfUnknown= */ true).same(one, other);
  }

  private boolean same(@Nullable Object one, @Nullable Object other) {
    if (one == null || other == null || one == other) {
      return one == other;
    } else if (assumed.get(one) == other) {
      return true;
    } else if (depth == MAX_DEPTH) {
      return sameIfUnknown;
    }
    assumed.put(one, other);
    depth++;
    boolean isSame = sameContents(one, other);
    depth--;
    if (!isSame) {
      assumed.remove(one);
    }
    return isSame;
  }

  private boolean sameContents(Object one, Object other) {
    Collection<?> elements = ObjectFields.elements(one);
    if (one instanceof Map<?, ?> map) {
      return other instanceof Map<?, ?> others && sameInAnyOrder(entries(map), entries(others));
    } else if (elements != null) {
      Collection<?> others = ObjectFields.elements(other);
      return others != null
          && (one instanceof Set<?>
              ? sameInAnyOrder(elements, others)
              : sameInOrder(elements, others));
    } else if (one instanceof JsonNode tree) {
      return other instanceof JsonNode others && StoredJson.sameMeaning(tree, others);
    } else if (isComparedByFields(one.getClass())) {
      return one.getClass() == other.getClass()
          && fields.apply(one.getClass()).stream()
              .allMatch(field -> same(get(field, one), get(field, other)));
    } else if (one instanceof Number) {
      return other instanceof Number && one.toString().equals(other.toString());
    } else if (one instanceof CharSequence || one instanceof AtomicBoolean) {
      return one.getClass() == other.getClass() && one.toString().equals(other.toString());
    }
    return Objects.deepEquals(one, other) || (sameIfUnknown && hasOnlyIdentity(one.getClass()));
  }

  /** A class with transient fields may keep data in them, so its {@code equals} is preferred. */
  private static boolean isComparedByFields(Class<?> type) {
    List<Field> data = ObjectFields.data(type);
    return ObjectFields.hasOnlyOwnFields(type)
        && !data.isEmpty()
        && (data.size() == ObjectFields.all(type).size() || hasOnlyIdentity(type));
  }

  private static boolean hasOnlyIdentity(Class<?> type) {
    try {
      return !type.isArray()
          && type.getMethod("equals", Object.class).getDeclaringClass() == Object.class;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("each class has equals", e);
    }
  }

  private static List<Object[]> entries(Map<?, ?> map) {
    return map.entrySet().stream().map(e -> new Object[] {e.getKey(), e.getValue()}).toList();
  }

  private boolean sameInOrder(Collection<?> elements, Collection<?> others) {
    Iterator<?> other = others.iterator();
    return elements.size() == others.size()
        && elements.stream().allMatch(element -> same(element, other.next()));
  }

  /**
   * Finds a partner for each element. The candidates from index {@code matched} on are still free.
   * Takes linear time if the order is nearly the same.
   */
  private boolean sameInAnyOrder(Collection<?> elements, Collection<?> others) {
    List<@Nullable Object> candidates = new ArrayList<>(others);
    int matched = 0;
    for (Object element : elements) {
      int at = matched;
      while (at < candidates.size() && !same(element, candidates.get(at))) {
        at++;
      }
      if (at == candidates.size()) {
        return false;
      }
      candidates.set(at, candidates.get(matched++));
    }
    return matched == candidates.size();
  }
}

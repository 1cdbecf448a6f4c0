// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import static io.holdfast.internal.serialization.ObjectFields.get;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NumericNode;
import java.lang.reflect.Field;
import java.math.BigDecimal;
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
import org.apache.pekko.util.ByteString;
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

  /** Whether a {@code Long} differs from an {@code Integer}, and a set from a list. */
  private final boolean comparesKinds;

  /** Pairs that are the same, or are being compared. This ends the walk through a cycle. */
  private final IdentityHashMap<Object, Object> assumed = new IdentityHashMap<>();

  private int depth;

  private SameValues(
      Function<Class<?>, List<Field>> fields, boolean sameIfUnknown, boolean comparesKinds) {
    this.comparesKinds = comparesKinds;
    this.fields = fields;
    this.sameIfUnknown = sameIfUnknown;
  }

  /** Whether two objects certainly have the same values. */
  public static boolean certainly(Object one, Object other) {
    return new SameValues(
            ObjectFields::data, /* sameIfUnknown= */ false, /* comparesKinds= */ false)
        .same(one, other);
  }

  /** Whether two objects certainly differ in the given fields of their classes. */
  public static boolean differ(
      @Nullable Object one, @Nullable Object other, Function<Class<?>, List<Field>> fields) {
    return !new SameValues(fields, /* sameIfUnknown= */ true, /* comparesKinds= */ false)
        .same(one, other);
  }

  /**
   * Whether a copy from JSON is certainly the same, apart from the classes of numbers that JSON
   * cannot tell: those of a {@code Double}, a {@code Float} or a {@code BigDecimal}, and those in
   * trees.
   */
  public static boolean apartFromFractions(Object one, Object copy) {
    return new SameValues(ObjectFields::data, /* sameIfUnknown= */ false, /* comparesKinds= */ true)
        .same(one, copy);
  }

  /** The path of a field in which a copy differs, such as {@code order.total}; empty if unknown. */
  public static String differingField(
      Object one, Object copy, Function<Class<?>, List<Field>> fields) {
    return new SameValues(fields, /* sameIfUnknown= */ true, /* comparesKinds= */ true)
        .path(one, copy);
  }

  /** Ends at a collection, because its keys may be personal data. */
  private String path(@Nullable Object one, @Nullable Object other) {
    if (one == null
        || other == null
        || one.getClass() != other.getClass()
        || isTree(one)
        || !isComparedByFields(one.getClass())
        || depth == MAX_DEPTH) {
      return "";
    }
    assumed.put(one, other);
    depth++;
    for (Field field : fields.apply(one.getClass())) {
      if (!same(get(field, one), get(field, other))) {
        String rest = path(get(field, one), get(field, other));
        return rest.isEmpty() ? field.getName() : field.getName() + "." + rest;
      }
    }
    return "";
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
      return other instanceof Map<?, ?> others && sameEntries(map, others);
    } else if (elements != null) {
      Collection<?> others = ObjectFields.elements(other);
      return others != null
          && (!comparesKinds || kindOf(one) == kindOf(other))
          && (one instanceof Set<?>
              ? sameInAnyOrder(elements, others)
              : sameInOrder(elements, others));
    } else if (one instanceof JsonNode tree && !comparesKinds) {
      return other instanceof JsonNode others && StoredJson.sameMeaning(tree, others);
    } else if (isTree(one)) {
      return isTree(other) && !hasNonFinite(one) && sameJson(one, other);
    } else if (isComparedByFields(one.getClass())) {
      return one.getClass() == other.getClass()
          && fields.apply(one.getClass()).stream()
              .allMatch(field -> same(get(field, one), get(field, other)));
    } else if (one instanceof Number number) {
      return other instanceof Number copy && sameNumber(number, copy);
    } else if (one instanceof CharSequence || one instanceof AtomicBoolean) {
      return one.getClass() == other.getClass() && one.toString().equals(other.toString());
    }
    return Objects.deepEquals(one, other) || (sameIfUnknown && hasOnlyIdentity(one.getClass()));
  }

  /** The class of a fraction's copy depends on its value: 0.5, -0.0 and 5 each get another one. */
  private boolean sameNumber(Number one, Number other) {
    boolean isBinary = one instanceof Double || one instanceof Float;
    if (isBinary && other instanceof BigDecimal decimal) {
      return Double.isFinite(one.doubleValue())
          && !NegativeZeros.is(one)
          && new BigDecimal(one.toString()).compareTo(decimal) == 0;
    }
    boolean isFraction = isBinary || one instanceof BigDecimal;
    return (!comparesKinds || isFraction || one.getClass().isInstance(other))
        && one.toString().equals(other.toString());
  }

  /** Jackson 3 is optional, so its trees are known by name. */
  private static boolean isTree(Object value) {
    return value instanceof JsonNode
        || value.getClass().getName().startsWith("tools.jackson.databind.node.");
  }

  /** The text of a tree quotes a NaN or an infinity, so it would pass for the copy's string. */
  private static boolean hasNonFinite(Object value) {
    if (value instanceof NumericNode number) {
      return number.isNaN();
    } else if (value instanceof JsonNode tree) {
      for (JsonNode child : tree) {
        if (hasNonFinite(child)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean sameJson(Object tree, Object other) {
    try {
      return StoredJson.sameMeaning(
          ByteString.fromString(tree.toString()), ByteString.fromString(other.toString()));
    } catch (RuntimeException hasObject) { // Only a mapper with modules can write it.
      return sameIfUnknown;
    }
  }

  private static Class<?> kindOf(Object container) {
    return container instanceof Set<?>
        ? Set.class
        : container instanceof List<?> ? List.class : container.getClass();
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

  /** Takes linear time if the keys are strings. */
  private boolean sameEntries(Map<?, ?> map, Map<?, ?> others) {
    boolean hasSameStrings =
        map.keySet().stream().allMatch(String.class::isInstance)
            && map.keySet().equals(others.keySet());
    return hasSameStrings
        ? map.keySet().stream().allMatch(key -> same(map.get(key), others.get(key)))
        : sameInAnyOrder(entries(map), entries(others));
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

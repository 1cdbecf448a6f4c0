// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

import io.holdfast.internal.serialization.StrictWrites;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives maps and sets without a defined order, such as {@code Map.of}'s, a fixed one, so that equal
 * payloads give equal bytes in all processes. A map or set with its own order keeps it. Readers
 * iterate in the stored order.
 *
 * @param json writes an element of a set
 */
public record ContentOrder(Function<@Nullable Object, String> json) {
  /**
   * The class that keeps the stored order of a declared one; null to leave the choice to Jackson.
   * It would choose a {@code HashSet}, whose order of enums differs between processes, or sort
   * them.
   *
   * @param key the class of a set's elements, or of a map's keys
   * @param hasTypeIds whether the mapper writes the names of classes, which must not change
   */
  public static @Nullable Class<?> readAs(Class<?> declared, Class<?> key, boolean hasTypeIds) {
    boolean mayBeNamed = hasTypeIds || key == Object.class;
    if (declared == Set.class
        || declared == AbstractSet.class
        || (declared == HashSet.class && !mayBeNamed)) {
      return LinkedHashSet.class;
    }
    return (declared == Map.class && key.isEnum()) || (declared == HashMap.class && !mayBeNamed)
        ? LinkedHashMap.class
        : null;
  }

  /**
   * A sorted copy, or the value itself. A snapshot keeps the order of the state that it replaces.
   */
  public Object sorted(Object value) {
    if (StrictWrites.areRequested()) {
      return value;
    } else if (value instanceof Map<?, ?> map) {
      return map.size() > 1 && hasNoOrder(map) ? sorted(map) : map;
    } else if (value instanceof Set<?> set) {
      return set.size() > 1 && hasNoOrder(set) ? sorted(set) : set;
    }
    return value;
  }

  private static boolean hasNoOrder(Map<?, ?> map) {
    return (map instanceof HashMap && !(map instanceof LinkedHashMap))
        || map.getClass() == Map.of().getClass()
        || map instanceof ConcurrentHashMap
        || map instanceof Hashtable
        || map instanceof WeakHashMap;
  }

  /** Unlike a map, a set of an unknown class counts as unordered. */
  private static boolean hasNoOrder(Set<?> set) {
    return !(set instanceof SequencedSet || set instanceof EnumSet);
  }

  private static Map<?, ?> sorted(Map<?, ?> map) {
    Map<@Nullable Object, @Nullable Object> sorted = new LinkedHashMap<>();
    map.entrySet().stream()
        .sorted(Comparator.comparing(entry -> String.valueOf(entry.getKey())))
        .forEach(entry -> sorted.put(entry.getKey(), entry.getValue()));
    return sorted;
  }

  /** Sorts elements by their JSON. Two different elements never have the same JSON. */
  private Set<?> sorted(Set<?> set) {
    record Element(@Nullable Object value, String json) {}
    List<Element> elements = new ArrayList<>(set.size());
    for (Object value : set) {
      elements.add(new Element(value, value instanceof String text ? text : json.apply(value)));
    }
    elements.sort(Comparator.comparing(Element::json));
    Set<@Nullable Object> sorted = new LinkedHashSet<>();
    elements.forEach(element -> sorted.add(element.value()));
    return sorted;
  }
}

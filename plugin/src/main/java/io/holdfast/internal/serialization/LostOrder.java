// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds a sorted collection whose copy from JSON sorts in another way. JSON has no comparators, and
 * {@code equals} ignores them. The number of elements does not matter, as more may be added.
 */
public final class LostOrder {
  private enum Sorting {
    NONE,
    NATURAL,
    /** A copy gets a comparator only from the application's code, so any two count as the same. */
    CUSTOM
  }

  private record Pair(Object one, Object copy, String field) {}

  private final Deque<Pair> waiting = new ArrayDeque<>();
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());

  private LostOrder() {}

  /** The name of such a field of an event. A copy that does not sort has the stored order. */
  public static Optional<String> inEvent(Object event, Object copy) {
    return new LostOrder()
        .find(event, copy, (one, other) -> sortsOtherwise(one, other) && sorts(other));
  }

  /** The same for a state. It goes on changing, so its copy must go on sorting. */
  public static Optional<String> inState(Object state, Object copy) {
    return new LostOrder().find(state, copy, LostOrder::sortsOtherwise);
  }

  /** Whether an object that was read has a collection that may have lost its comparator. */
  public static boolean isPossibleIn(Object read) {
    return new LostOrder().find(read, read, (one, _) -> sorts(one) && !hasEnums(one)).isPresent();
  }

  private static boolean sortsOtherwise(Object one, Object copy) {
    return sorts(one) && sorting(one) != sorting(copy);
  }

  private static boolean sorts(Object value) {
    return sorting(value) != Sorting.NONE;
  }

  private static boolean hasEnums(Object value) {
    return value instanceof EnumSet<?> || value instanceof EnumMap<?, ?>;
  }

  private static Sorting sorting(Object value) {
    return switch (value) {
      case SortedMap<?, ?> map -> by(map.comparator());
      case SortedSet<?> set -> by(set.comparator());
      case PriorityQueue<?> queue -> by(queue.comparator());
      default -> hasEnums(value) ? Sorting.NATURAL : Sorting.NONE;
    };
  }

  private static Sorting by(@Nullable Object comparator) {
    return comparator == null || comparator.equals(Comparator.naturalOrder())
        ? Sorting.NATURAL
        : Sorting.CUSTOM;
  }

  private Optional<String> find(Object root, Object copy, BiPredicate<Object, Object> isWanted) {
    add(root, copy, root.getClass().getSimpleName());
    while (!waiting.isEmpty()) {
      Pair next = waiting.remove();
      if (isWanted.test(next.one(), next.copy())) {
        return Optional.of(next.field());
      }
      addParts(next);
    }
    return Optional.empty();
  }

  private void addParts(Pair pair) {
    Collection<?> elements = ObjectFields.elements(pair.one());
    Collection<?> copies = ObjectFields.elements(pair.copy());
    if (pair.one() instanceof Map<?, ?> map && pair.copy() instanceof Map<?, ?> copy) {
      // In a map with access order, get() would disturb an iteration over the map itself.
      for (Map.Entry<?, ?> entry : List.copyOf(map.entrySet())) {
        add(entry.getValue(), copy.get(entry.getKey()), pair.field());
      }
    } else if (elements != null && copies != null) {
      Iterator<?> copy = copies.iterator();
      for (Iterator<?> one = elements.iterator(); one.hasNext() && copy.hasNext(); ) {
        add(one.next(), copy.next(), pair.field());
      }
    } else if (pair.one().getClass() == pair.copy().getClass()) {
      for (Field field : ObjectFields.all(pair.one().getClass())) {
        if (!field.isSynthetic() && !Modifier.isTransient(field.getModifiers())) {
          add(
              ObjectFields.get(field, pair.one()),
              ObjectFields.get(field, pair.copy()),
              field.getName());
        }
      }
    }
  }

  private void add(@Nullable Object one, @Nullable Object copy, String field) {
    boolean isSimple = one instanceof String || one instanceof Number || one instanceof Enum<?>;
    if (one != null && copy != null && !isSimple && seen.add(one)) {
      waiting.add(new Pair(one, copy, field));
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import scala.Product;

/** Helps to compare a payload that is a Scala case class with its copy that was read from JSON. */
public final class ScalaValues {
  /** Ends the walk through a value that contains itself. */
  private static final int MAX_PARTS = 10_000_000;

  private ScalaValues() {}

  public static boolean isCaseClass(Object value) {
    return value instanceof Product;
  }

  /**
   * Whether a copy has other kinds of primitive values. Scala erases {@code Option[Long]} to {@code
   * Option<Object>}, so Jackson reads an {@code Integer}. It equals the {@code Long}, and fails
   * when it is used.
   */
  public static boolean differInPrimitives(Object one, Object copy) {
    return isCaseClass(one) && !primitives(one).equals(primitives(copy));
  }

  private static Map<Class<?>, Integer> primitives(Object root) {
    Map<Class<?>, Integer> counts = new HashMap<>();
    List<@Nullable Object> parts = new ArrayList<>(List.of(root));
    for (int i = 0; i < parts.size(); i++) {
      Object part = parts.get(i);
      if (part instanceof Number || part instanceof Character || part instanceof Boolean) {
        counts.merge(part.getClass(), 1, Integer::sum);
      } else if (part instanceof scala.collection.Iterable<?> elements) {
        add(elements.iterator(), parts);
      } else if (part instanceof Product product) {
        add(product.productIterator(), parts);
      }
    }
    return counts;
  }

  private static void add(scala.collection.Iterator<?> more, List<@Nullable Object> parts) {
    while (more.hasNext() && parts.size() < MAX_PARTS) {
      parts.add(more.next());
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import static io.holdfast.internal.serialization.ObjectFields.get;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares an object with a copy of it. The application's classes are compared field by field,
 * because they may have no {@code equals}, or one that compares only ids. Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality")
public final class SameValues {
  private static final int MAX_DEPTH = 200;

  private final Application application;
  private final Function<Class<?>, List<Field>> fields;

  /** The answer for objects that cannot be compared. */
  private final boolean inDoubt;

  /** Pairs that are the same, or are being compared. */
  private final IdentityHashMap<Object, Object> assumed = new IdentityHashMap<>();

  private int depth;

  private SameValues(
      Application application, Function<Class<?>, List<Field>> fields, boolean inDoubt) {
    this.application = application;
    this.fields = fields;
    this.inDoubt = inDoubt;
  }

  /** Whether two objects certainly have the same values. */
  public static boolean certainly(Object one, Object other) {
    return new SameValues(new Application(one.getClass()), ObjectFields::data, false)
        .same(one, other);
  }

  /**
   * Whether an object certainly differs from its copy, apart from caches. The copy may be changed.
   */
  public static boolean differ(
      Application application, @Nullable Object original, @Nullable Object copy) {
    Function<Class<?>, List<Field>> compared =
        type -> ObjectFields.data(type).stream().filter(f -> !ObjectFields.isCache(f)).toList();
    return !new SameValues(application, compared, true).same(original, copy);
  }

  /**
   * The first of some fields in which an object certainly differs from its copy. The copy may be
   * changed.
   *
   * @param nested the fields by which the values of these fields are compared
   */
  public static Optional<Field> differingField(
      Object original, Object copy, List<Field> compared, Function<Class<?>, List<Field>> nested) {
    return new SameValues(new Application(original.getClass()), nested, true)
        .differing(original, copy, compared);
  }

  private Optional<Field> differing(Object original, Object copy, List<Field> compared) {
    List<Field> differing = differingNow(original, copy, compared);
    if (differing.isEmpty() || !inDoubt) {
      return differing.stream().findFirst();
    }
    differing.forEach(field -> fillIfLazy(copy, field));
    differing = differingNow(original, copy, differing);
    Object filled = differing.isEmpty() ? original : new DeepCopy(application).of(original);
    if (filled != original) {
      differing.stream()
          .filter(field -> isUnset(get(field, filled)))
          .forEach(field -> fillIfLazy(filled, field));
      differing = differingNow(filled, copy, differing);
    }
    return differing.stream().findFirst();
  }

  private static boolean isUnset(@Nullable Object value) {
    return value == null || (value instanceof Number number && number.doubleValue() == 0);
  }

  private List<Field> differingNow(Object one, Object other, List<Field> compared) {
    return compared.stream().filter(field -> !same(get(field, one), get(field, other))).toList();
  }

  /**
   * Fills a field that caches the result of a method without parameters. Such a method returns the
   * field's value, and the same one when it is called again.
   */
  private static void fillIfLazy(Object owner, Field field) {
    Class<?> type = boxed(field.getType());
    if (Modifier.isFinal(field.getModifiers()) || field.getType() == boolean.class) {
      return;
    }
    for (Method method : field.getDeclaringClass().getDeclaredMethods()) {
      if (method.getParameterCount() == 0
          && !Modifier.isStatic(method.getModifiers())
          && boxed(method.getReturnType()).isAssignableFrom(type)
          && method.trySetAccessible()) {
        Object before = get(field, owner);
        try {
          Object result = method.invoke(owner);
          if (!Objects.equals(result, method.invoke(owner))
              || !Objects.equals(result, get(field, owner))) {
            field.set(owner, before);
          }
        } catch (ReflectiveOperationException e) {
          // A method that fails fills no cache.
        }
      }
    }
  }

  private static Class<?> boxed(Class<?> type) {
    return MethodType.methodType(type).wrap().returnType();
  }

  private boolean same(@Nullable Object one, @Nullable Object other) {
    if (one == null || other == null || one == other) {
      return one == other;
    } else if (assumed.get(one) == other) {
      return true;
    } else if (depth == MAX_DEPTH) {
      return inDoubt;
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
    } else if (application.has(one.getClass())) {
      return one.getClass() == other.getClass()
          && differing(one, other, fields.apply(one.getClass())).isEmpty();
    } else if (one instanceof Number) {
      return other instanceof Number && one.toString().equals(other.toString());
    } else if (one instanceof CharSequence || one instanceof AtomicBoolean) {
      return one.getClass() == other.getClass() && one.toString().equals(other.toString());
    }
    return Objects.deepEquals(one, other) || (inDoubt && hasOnlyIdentity(one.getClass()));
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

  /** Takes linear time if the order is nearly the same. */
  private boolean sameInAnyOrder(Collection<?> elements, Collection<?> others) {
    List<@Nullable Object> left = new ArrayList<>(others);
    int matched = 0;
    for (Object element : elements) {
      int at = matched;
      while (at < left.size() && !same(element, left.get(at))) {
        at++;
      }
      if (at == left.size()) {
        return false;
      }
      left.set(at, left.get(matched++));
    }
    return matched == left.size();
  }
}

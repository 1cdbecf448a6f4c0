// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the fields of an application's objects by reflection. Thread-safe. */
public final class ObjectFields {

  private static final Pattern SEPARATORS = Pattern.compile("[-_.]");

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          List<Field> fields = new ArrayList<>();
          for (Class<?> one = type; one != null && !isJdk(one); one = one.getSuperclass()) {
            Arrays.stream(one.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .forEach(fields::add);
          }
          if (type.isRecord()) {
            List<String> order =
                Arrays.stream(type.getRecordComponents()).map(RecordComponent::getName).toList();
            fields.sort(Comparator.comparingInt(field -> order.indexOf(field.getName())));
          }
          return fields.stream().allMatch(Field::trySetAccessible)
              ? List.copyOf(fields)
              : List.of();
        }
      };

  private ObjectFields() {}

  @SuppressWarnings("ReferenceEquality")
  public static boolean isJdk(Class<?> type) {
    ClassLoader loader = type.getClassLoader();
    return loader == null || loader == ClassLoader.getPlatformClassLoader();
  }

  /** Own and inherited instance fields, except the JDK's. Empty if any is in a closed module. */
  public static List<Field> all(Class<?> type) {
    return FIELDS.get(type);
  }

  /** The same without transient and synthetic fields. */
  public static List<Field> data(Class<?> type) {
    return all(type).stream()
        .filter(field -> !field.isSynthetic() && !Modifier.isTransient(field.getModifiers()))
        .toList();
  }

  /** The class itself, or its nearest superclass that belongs to the JDK. */
  private static Class<?> jdkBase(Class<?> type) {
    return isJdk(type) ? type : jdkBase(type.getSuperclass());
  }

  /** Whether {@link #all} has all data. The JDK's abstract classes, except Enum, count as empty. */
  public static boolean hasOnlyOwnFields(Class<?> type) {
    Class<?> base = jdkBase(type);
    return !type.isArray()
        && base != type
        && base != Enum.class
        && (base == Object.class || Modifier.isAbstract(base.getModifiers()));
  }

  /** The name of a field or a property, in the same form for all naming strategies. */
  public static String plainName(String name) {
    return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
  }

  public static @Nullable Object get(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("the field was made accessible", e);
    }
  }

  /** The elements of a collection, an array of objects or a reference; otherwise {@code null}. */
  public static @Nullable Collection<?> elements(Object value) {
    return switch (value) {
      case Collection<?> collection -> collection;
      case Object[] array -> Arrays.asList(array);
      case Optional<?> optional -> optional.stream().toList();
      case AtomicReference<?> reference -> Collections.singletonList(reference.get());
      default -> null;
    };
  }

  /** An object and all that it contains, each once, without the objects of the JDK. */
  public static List<Object> reachable(Object root, Function<Class<?>, List<Field>> fieldsOf) {
    List<Object> found = new ArrayList<>();
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Object> waiting = new ArrayDeque<>(List.of(root));
    while (!waiting.isEmpty()) {
      Object next = waiting.remove();
      Collection<?> children = next instanceof Map<?, ?> map ? map.values() : elements(next);
      if ((children == null && isJdk(next.getClass())) || !seen.add(next)) {
        continue;
      }
      if (children == null) { // Not a container, so its fields lead on.
        found.add(next);
        children = fieldsOf.apply(next.getClass()).stream().map(field -> get(field, next)).toList();
      }
      for (Object child : children) {
        if (child != null) {
          waiting.add(child);
        }
      }
    }
    return found;
  }
}

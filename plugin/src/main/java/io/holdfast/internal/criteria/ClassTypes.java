// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.criteria;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Classes in queries and filters. Only a serializer knows their type names, so each class is a
 * placeholder among the types until it reaches a store. Placeholders that remain there are
 * rejected.
 */
public final class ClassTypes {
  private static final String PREFIX = "holdfast-class:";

  private ClassTypes() {}

  public static String[] placeholders(Class<?> first, Class<?>[] more) {
    return Stream.concat(Stream.of(first), Arrays.stream(requireNonNull(more, "more")))
        .map(type -> PREFIX + requireNonNull(type, "a class of events").getName())
        .toArray(String[]::new);
  }

  public static boolean isPlaceholder(String type) {
    return type.startsWith(PREFIX);
  }

  /** Replaces each placeholder with the names of its class and all subclasses, if there are any. */
  public static Set<String> named(Set<String> types, Map<String, Class<?>> classes) {
    Set<String> names = new HashSet<>(types);
    for (String type : types) {
      if (isPlaceholder(type)) {
        String className = type.substring(PREFIX.length());
        classes.forEach((name, registered) -> {
          if (isSubtype(registered, className)) {
            names.remove(type);
            names.add(name);
          }
        });
      }
    }
    return names;
  }

  private static boolean isSubtype(@Nullable Class<?> type, String className) {
    if (type == null) {
      return false;
    }
    for (Class<?> implemented : type.getInterfaces()) {
      if (isSubtype(implemented, className)) {
        return true;
      }
    }
    return type.getName().equals(className) || isSubtype(type.getSuperclass(), className);
  }

  /** Whether an object that is read as one class can also be an instance of another. */
  public static boolean overlap(Class<?> read, Class<?> wanted) {
    return wanted.isAssignableFrom(read) || read.isAssignableFrom(wanted);
  }

  /**
   * Call it before concluding that an event has none of these types.
   *
   * @throws IllegalStateException if one of them is a placeholder
   */
  public static void requireNames(Set<String> types) {
    for (String type : types) {
      if (isPlaceholder(type)) {
        throw new IllegalStateException(
            "events are selected by the class %s, whose type names only a store's serializer knows; select them by name, or test the payload with instanceof"
                .formatted(type.substring(PREFIX.length())));
      }
    }
  }

  /** The problem, if a placeholder is left. */
  public static Optional<String> check(Set<String> types) {
    for (String type : types) {
      if (isPlaceholder(type)) {
        return Optional.of(
            "events are selected by the class %s, whose type name is unknown; register it with the store's serializer. A wrapper of the serializer must forward payloadClasses(). For persistent actors, Pekko's queries and messages to streams, give the type as a string"
                .formatted(type.substring(PREFIX.length())));
      }
    }
    return Optional.empty();
  }
}

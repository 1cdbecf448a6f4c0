// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The second names of properties, under which another mapper may have stored them. For example,
 * Kotlin's {@code eTag} is written as {@code etag} without Kotlin's module. Such names become
 * aliases, so a mapper reads both. Thread-safe.
 */
public final class OtherNames {
  private static final ObjectMapper PLAIN = new ObjectMapper();

  private final Map<Object, Set<String>> byMember = new ConcurrentHashMap<>();

  /** The names that Jackson 2 writes without modules, by the names of the getters or fields. */
  public static Map<String, String> withoutModules(Class<?> type) {
    Map<String, String> names = new HashMap<>();
    try {
      PLAIN.getSerializationConfig().introspect(PLAIN.constructType(type)).findProperties().stream()
          .filter(BeanPropertyDefinition::couldSerialize)
          .forEach(property -> names.put(property.getAccessor().getName(), property.getName()));
      return names;
    } catch (IllegalArgumentException | IllegalStateException neverWritten) {
      return Map.of();
    }
  }

  /**
   * Records the second name of a property.
   *
   * @param member Jackson's object for the parameter, setter or field that takes the value
   * @param taken the first names of all properties of the class
   */
  public void add(@Nullable Object member, @Nullable String name, List<String> taken) {
    if (member != null && name != null && !taken.contains(name)) {
      byMember.computeIfAbsent(member, key -> ConcurrentHashMap.newKeySet()).add(name);
    }
  }

  /** All aliases of a member; null if it has no second name. */
  public <N> @Nullable List<N> aliases(
      Object member, @Nullable JsonAlias declared, Function<String, N> toName) {
    Set<String> other = byMember.get(member);
    return other == null
        ? null
        : Stream.concat(
                other.stream(), declared == null ? Stream.empty() : Stream.of(declared.value()))
            .map(toName)
            .toList();
  }
}

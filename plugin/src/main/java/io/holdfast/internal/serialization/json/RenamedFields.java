// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Tells a {@code SerializerCheck} about renamed fields: a class ignores a stored value, and also
 * reads a field that the stored object lacks. Either alone is a removed or an added field. Jackson
 * decides which fields are unknown, so aliases and ignored properties do not count.
 *
 * <p>The listener travels with the thread, because serializers of the application may wrap the JSON
 * serializer, and would not pass it on.
 */
public final class RenamedFields {
  private static final ThreadLocal<@Nullable Consumer<Renamed>> LISTENER = new ThreadLocal<>();
  private static final ThreadLocal<@Nullable Set<Unknown>> UNKNOWN = new ThreadLocal<>();

  /**
   * A class ignores the field {@code stored}, and finds no value for its fields {@code missing}.
   */
  public record Renamed(Class<?> type, String stored, Set<String> missing) {}

  private record Unknown(Class<?> type, String name, List<String> known) {}

  /** One way to read a payload. */
  public interface Read {
    Object get() throws IOException;
  }

  private RenamedFields() {}

  /** The result of a call during which all reads report to the listener. */
  public static <T> T reportingTo(Consumer<Renamed> listener, Supplier<T> call) {
    LISTENER.set(listener);
    try {
      return call.get();
    } finally {
      LISTENER.remove();
    }
  }

  /** Jackson's problem handlers call this for each unknown field whose value is not null. */
  public static void recordUnknown(
      Object beanOrClass, String name, Supplier<@Nullable Collection<Object>> knownNames) {
    Set<Unknown> found = UNKNOWN.get();
    if (found == null) {
      return;
    }
    Collection<Object> known = knownNames.get();
    if (known != null) {
      Class<?> type = beanOrClass instanceof Class<?> given ? given : beanOrClass.getClass();
      found.add(new Unknown(type, name, known.stream().map(Object::toString).toList()));
    }
  }

  /**
   * Returns the object. Only if there is a listener, it also compares it with the tree of Jackson
   * 2.
   */
  public static Object checked(JsonBinding objects, Class<?> target, Read asObject, Read asTree)
      throws IOException {
    Consumer<Renamed> listener = LISTENER.get();
    if (listener == null || UNKNOWN.get() != null) {
      return asObject.get();
    }
    Set<Unknown> unknown = new LinkedHashSet<>();
    Object payload = collecting(unknown, asObject);
    if (!unknown.isEmpty()) {
      unknown.removeAll(computedFields(objects, payload, target));
      JsonNode stored = (JsonNode) asTree.get();
      for (Unknown field : unknown) {
        Set<String> missing =
            missingIn(stored, field).min(Comparator.comparingInt(Set::size)).orElse(Set.of());
        if (!missing.isEmpty()) {
          listener.accept(new Renamed(field.type(), field.name(), missing));
        }
      }
    }
    return payload;
  }

  /** The fields that this build writes but does not read, such as that of {@code isEmpty()}. */
  private static Set<Unknown> computedFields(JsonBinding objects, Object payload, Class<?> target) {
    Set<Unknown> computed = new HashSet<>();
    try {
      collecting(computed, () -> objects.read(objects.write(payload, /* isBound= */ true), target));
      return computed;
    } catch (IOException | RuntimeException e) { // A getter may fail for lack of the lost value.
      return Set.of();
    }
  }

  /** For each object with that field, as Jackson does not say which it was. The best fit counts. */
  private static Stream<Set<String>> missingIn(JsonNode node, Unknown field) {
    Stream<Set<String>> nested =
        StreamSupport.stream(node.spliterator(), false).flatMap(child -> missingIn(child, field));
    if (!node.hasNonNull(field.name())) {
      return nested;
    }
    Set<String> missing = new TreeSet<>(field.known());
    missing.removeIf(node::has);
    return Stream.concat(Stream.of(missing), nested);
  }

  private static Object collecting(Set<Unknown> found, Read read) throws IOException {
    UNKNOWN.set(found);
    try {
      return read.get();
    } finally {
      UNKNOWN.remove();
    }
  }
}

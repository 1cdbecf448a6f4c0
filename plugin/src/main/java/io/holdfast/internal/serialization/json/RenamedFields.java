// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

import static java.util.function.BinaryOperator.minBy;
import static java.util.stream.Collectors.toMap;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.serialization.SerializationException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * Refuses to read an object with a renamed field: its class ignores a stored value, and also reads
 * a field that the stored object lacks. Either alone is a removed or an added field. Jackson
 * decides which fields are unknown, so aliases and ignored properties do not count.
 *
 * <p>The JSON is parsed a second time only if Jackson has met an unknown field. An instance serves
 * one read.
 */
public final class RenamedFields {
  private static final ScopedValue<RenamedFields> READ = ScopedValue.newInstance();
  private static final ScopedValue<Boolean> SUSPICIOUS = ScopedValue.newInstance();

  /**
   * The properties of a class.
   *
   * @param read the aliases of each property that the class reads, by its name
   * @param written includes those that the class only computes, such as that of {@code isEmpty()}
   */
  public record Fields(Class<?> type, Map<String, List<String>> read, Set<String> written) {
    private List<String> absentIn(JsonNode stored) {
      return read.entrySet().stream()
          .filter(
              one -> !stored.has(one.getKey()) && one.getValue().stream().noneMatch(stored::has))
          .map(Map.Entry::getKey)
          .toList();
    }
  }

  private record Unknown(Class<?> type, String name) {}

  /**
   * A stored object that may be the one with an unknown field.
   *
   * @param absent the fields of the class that it does not have
   * @param again the same object as this build writes it
   */
  private record Holder(Unknown field, List<String> absent, JsonNode again) {
    static final Comparator<Holder> BY_FIT =
        Comparator.<Holder>comparingInt(one -> one.absent.size())
            .thenComparingInt(one -> -one.missing().size());

    boolean lacksFields() {
      return !absent.isEmpty();
    }

    /** A field is not missing if this build would not have written it either. */
    List<String> missing() {
      return again.isObject() && !SUSPICIOUS.isBound()
          ? absent.stream().filter(again::has).toList()
          : absent;
    }

    /** A stored name may be the key of a map, and so personal data. The summary leaves it out. */
    void requireAllFields() {
      if (!missing().isEmpty()) {
        throw SerializationException.withSummary(
            "%s ignores a stored field, and finds no value for %s. If the field was renamed, add @JsonAlias or an upcaster. If it was removed, name it in @JsonIgnoreProperties"
                .formatted(field.type().getName(), missing()),
            "the stored field is '%s'".formatted(field.name()),
            null);
      }
    }
  }

  /** One way to read a payload. */
  public interface Read {
    Object get() throws IOException;
  }

  private final Map<String, List<Fields>> ignoredBy = new HashMap<>();

  private RenamedFields() {}

  /**
   * The result of a call whose reads also miss a field that {@code @JsonInclude} may have left out.
   * Other reads must accept that, or an added field would stop the nodes that do not know it yet.
   */
  public static <T> T suspecting(Supplier<T> call) {
    return ScopedValue.where(SUSPICIOUS, true).call(call::get);
  }

  /** Jackson's problem handlers call this for each unknown field whose value is not null. */
  public static void recordUnknown(Fields fields, String name) {
    if (READ.isBound() && !fields.written().contains(name)) {
      List<Fields> classes = READ.get().ignoredBy.computeIfAbsent(name, _ -> new ArrayList<>());
      if (!classes.contains(fields)) {
        classes.add(fields);
      }
    }
  }

  /**
   * Returns the object.
   *
   * @param asTree reads the same JSON as a tree of Jackson 2
   * @throws SerializationException if a field seems renamed
   */
  public static Object checked(JsonBinding objects, Read asObject, Read asTree) throws IOException {
    RenamedFields read = new RenamedFields();
    Object payload = ScopedValue.where(READ, read).call(asObject::get);
    if (!read.ignoredBy.isEmpty()) {
      JsonNode stored = (JsonNode) asTree.get();
      if (read.holders(stored, MissingNode.getInstance()).anyMatch(Holder::lacksFields)) {
        // Jackson does not say which object had the unknown field, so the best fit counts.
        read.holders(stored, writtenAgain(objects, payload))
            .collect(toMap(Holder::field, one -> one, minBy(Holder.BY_FIT), LinkedHashMap::new))
            .values()
            .forEach(Holder::requireAllFields);
      }
    }
    return payload;
  }

  /** Whether this thread's read has ignored a stored value so far, or may have. */
  static boolean mayHaveIgnoredAny() {
    return !READ.isBound() || !READ.get().ignoredBy.isEmpty();
  }

  private static JsonNode writtenAgain(JsonBinding objects, Object payload) {
    try {
      byte[] json = objects.write(payload, /* isBound= */ true);
      return StoredJson.tree(ByteString.fromArrayUnsafe(json));
    } catch (IOException | RuntimeException e) { // A getter may fail for lack of the lost value.
      return MissingNode.getInstance();
    }
  }

  /** The objects that have an unknown field, unless this build writes it there, too. */
  private Stream<Holder> holders(JsonNode stored, JsonNode again) {
    Stream.Builder<Holder> found = Stream.builder();
    collect(stored, again, found);
    return found.build();
  }

  private void collect(JsonNode stored, JsonNode again, Consumer<Holder> found) {
    for (int i = 0; stored.isArray() && i < stored.size(); i++) {
      collect(stored.get(i), again.path(i), found);
    }
    for (Map.Entry<String, JsonNode> field : stored.properties()) {
      String name = field.getKey();
      if (!field.getValue().isNull() && !again.has(name)) {
        for (Fields fields : ignoredBy.getOrDefault(name, List.of())) {
          found.accept(
              new Holder(new Unknown(fields.type(), name), fields.absentIn(stored), again));
        }
      }
      collect(field.getValue(), again.path(name), found);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.serialization.SerializationException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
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
  public record Fields(Class<?> type, Map<String, List<String>> read, Set<String> written) {}

  private record Unknown(Class<?> type, String name) {}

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
      if (!read.renamed(stored, MissingNode.getInstance()).isEmpty()) {
        read.renamed(stored, writtenAgain(objects, payload)).forEach(RenamedFields::refuse);
      }
    }
    return payload;
  }

  /** A stored name may be the key of a map, and so personal data. The summary leaves it out. */
  private static void refuse(Unknown field, List<String> missing) {
    throw SerializationException.withSummary(
        "%s ignores a stored field, and finds no value for %s. If the field was renamed, add @JsonAlias or an upcaster. If it was removed, name it in @JsonIgnoreProperties"
            .formatted(field.type().getName(), missing),
        "the stored field is '%s'".formatted(field.name()),
        null);
  }

  private static JsonNode writtenAgain(JsonBinding objects, Object payload) {
    try {
      byte[] json = objects.write(payload, /* isBound= */ true);
      return StoredJson.tree(ByteString.fromArrayUnsafe(json));
    } catch (IOException | RuntimeException e) { // A getter may fail for lack of the lost value.
      return MissingNode.getInstance();
    }
  }

  /** The missing fields beside each unknown one, if there are any. */
  private Map<Unknown, List<String>> renamed(JsonNode stored, JsonNode again) {
    Map<Unknown, List<String>> found = new LinkedHashMap<>();
    collect(stored, again, found);
    found.values().removeIf(List::isEmpty);
    return found;
  }

  /** Jackson does not say which object had the unknown field, so the best fit counts. */
  private void collect(JsonNode stored, JsonNode again, Map<Unknown, List<String>> found) {
    for (int i = 0; stored.isArray() && i < stored.size(); i++) {
      collect(stored.get(i), again.path(i), found);
    }
    for (Map.Entry<String, JsonNode> field : stored.properties()) {
      String name = field.getKey();
      for (Fields fields : ignoredBy.getOrDefault(name, List.of())) {
        if (!field.getValue().isNull()) {
          found.merge(
              new Unknown(fields.type(), name),
              again.has(name) ? List.of() : missing(fields, stored, again),
              (one, other) -> other.size() < one.size() ? other : one);
        }
      }
      collect(field.getValue(), again.path(name), found);
    }
  }

  /** A field is not missing if this build would not have written it either. */
  private static List<String> missing(Fields fields, JsonNode stored, JsonNode again) {
    List<String> missing = new ArrayList<>();
    fields
        .read()
        .forEach((name, aliases) -> {
          if (!stored.has(name)
              && aliases.stream().noneMatch(stored::has)
              && (again.has(name) || !again.isObject() || SUSPICIOUS.isBound())) {
            missing.add(name);
          }
        });
    return missing;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static io.holdfast.internal.serialization.ObjectFields.plainName;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.internal.serialization.EncryptedForms;
import io.holdfast.internal.serialization.LostOrder;
import io.holdfast.internal.serialization.ObjectFields;
import io.holdfast.internal.serialization.SerializedSnapshot;
import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds snapshots that may have lost a field. Earlier builds left out a field without a getter, so
 * a private {@code balance} of 70 came back as 0. {@link Snapshots} therefore ignores a snapshot
 * whose JSON lacks a field of its class ({@link #requireWhole}).
 *
 * <p>But a field may be missing for a good reason, as when a constructor computes it. The
 * serializer now refuses to lose a value, so such a snapshot is {@link #flagged} when it is saved,
 * and trusted.
 *
 * <p>Earlier builds also dropped the comparator of a sorted collection. So a state with such a
 * collection needs a flag, too.
 */
final class SnapshotFields {
  private static final String CHECKED = "; fields=checked";

  /** Stands before {@link #CHECKED}, which earlier builds look for at the end. */
  private static final String ORDERED = "; order=checked";

  private SnapshotFields() {}

  /** Reads a state back that was just written, and adds the flags that it needs. */
  static SerializedPayload flagged(
      EventSerializer serializer, String type, SerializedPayload state) {
    try {
      List<TypedPayload> parts = serializer.deserialize(type, state);
      boolean isSorted = parts.stream().anyMatch(read -> mayLackOrder(state, read));
      boolean lacksField =
          parts.stream().anyMatch(read -> missing(serializer, type, state, read).isPresent());
      String flags = (isSorted ? ORDERED : "") + (lacksField ? CHECKED : "");
      return new SerializedPayload(state.contentType() + flags, state.bytes());
    } catch (RuntimeException unreadable) {
      return state; // Its readers report this.
    }
  }

  /** The state as the serializer has written it. */
  static SerializedPayload unflagged(SerializedPayload stored) {
    return new SerializedPayload(
        without(ORDERED, without(CHECKED, stored.contentType())), stored.bytes());
  }

  private static String without(String flag, String mime) {
    return mime.endsWith(flag) ? mime.substring(0, mime.length() - flag.length()) : mime;
  }

  private static boolean mayLackOrder(SerializedPayload state, TypedPayload read) {
    return EncryptedForms.jsonVersion(state) > 0 && LostOrder.isPossibleIn(read.payload());
  }

  /**
   * @param writer the store's serializer; writing the state again shows the present schema version
   * @param reader the same with the keys of subjects, which has made {@code read} from {@code data}
   * @throws SerializationException if a stored state may have lost a field or a comparator
   */
  static void requireWhole(
      EventSerializer writer, EventSerializer reader, SerializedSnapshot data, TypedPayload read) {
    String type = data.type();
    SerializedPayload state = unflagged(data.state());
    if (!without(CHECKED, data.state().contentType()).endsWith(ORDERED)
        && mayLackOrder(state, read)) {
      throw new SerializationException("a sorted collection in it may have lost its comparator");
    }
    boolean isUpcast = !read.type().equals(type);
    if (data.state().contentType().endsWith(CHECKED) || isUpcast) {
      return;
    }
    Optional<Field> missing = missing(reader, type, state, read);
    // If the schema version has changed, an upcaster has supplied the fields.
    if (missing.isPresent()
        && reader.unwrap(type, state).schemaVersion()
            == writer.unwrap(type, writer.serialize(type, read.payload())).schemaVersion()) {
      throw new SerializationException(
          "its JSON lacks the field '%s'".formatted(missing.get().getName()));
    }
  }

  /**
   * Looks for a lost field. For each class in the state, some object in the JSON must have the
   * names of all its fields. If none has, this returns a field of that class for the message.
   */
  private static Optional<Field> missing(
      EventSerializer serializer, String type, SerializedPayload stored, TypedPayload read) {
    List<List<Field>> fieldsByClass = fieldsOfClassesIn(read.payload());
    SerializedPayload plain = fieldsByClass.isEmpty() ? null : serializer.unwrap(type, stored);
    if (plain == null || !plain.isJson()) {
      return Optional.empty();
    }
    Set<Set<String>> namesByObject = new HashSet<>();
    addNames(StoredJson.tree(plain.bytes()), namesByObject);
    for (List<Field> fields : fieldsByClass) {
      List<String> names = fields.stream().map(SnapshotFields::name).toList();
      if (namesByObject.stream().noneMatch(object -> object.containsAll(names))) {
        Predicate<Field> isNowhere =
            field -> namesByObject.stream().noneMatch(object -> object.contains(name(field)));
        return Optional.of(fields.stream().filter(isNowhere).findFirst().orElse(fields.get(0)));
      }
    }
    return Optional.empty();
  }

  private static List<List<Field>> fieldsOfClassesIn(Object state) {
    Map<Class<?>, List<Field>> met = new LinkedHashMap<>();
    var _ =
        ObjectFields.reachable(
            state, type -> met.computeIfAbsent(type, SnapshotFields::expectedFields));
    return met.values().stream().filter(fields -> !fields.isEmpty()).toList();
  }

  private static List<Field> expectedFields(Class<?> type) {
    boolean hasOwnForm =
        Enum.class.isAssignableFrom(type)
            || Iterable.class.isAssignableFrom(type)
            || Stream.concat(
                    Arrays.stream(type.getDeclaredMethods()), ObjectFields.data(type).stream())
                .anyMatch(member -> member.isAnnotationPresent(JsonValue.class));
    return hasOwnForm
        ? List.of()
        : ObjectFields.data(type).stream()
            .filter(field -> !field.isAnnotationPresent(JsonIgnore.class))
            .toList();
  }

  private static String name(Field field) {
    JsonProperty given = field.getAnnotation(JsonProperty.class);
    return plainName(given == null || given.value().isEmpty() ? field.getName() : given.value());
  }

  private static void addNames(JsonNode node, Set<Set<String>> namesByObject) {
    if (node.isObject()) {
      Set<String> names = new HashSet<>();
      node.fieldNames().forEachRemaining(name -> names.add(plainName(name)));
      namesByObject.add(names);
    }
    node.forEach(child -> addNames(child, namesByObject));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static io.holdfast.internal.serialization.StoredJson.ordered;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.internal.serialization.LostOrder;
import io.holdfast.internal.serialization.ObjectFields;
import io.holdfast.internal.serialization.SameValues;
import io.holdfast.internal.serialization.ScalaValues;
import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.internal.serialization.StrictWrites;
import io.holdfast.internal.serialization.json.Constructors;
import io.holdfast.internal.serialization.json.Language;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a payload that loses values in JSON. Thread-safe.
 *
 * <p>Jackson can drop or change a value without an error, and a stored event cannot be repaired. So
 * this class reads a copy from the JSON, and compares it with the payload. For example, {@code
 * record Paid(Object cents)} with {@code 5L} comes back with the {@code Integer} 5. The copy is not
 * equal, so the payload loses something. But an event's {@code 1.5} may come back as a {@code
 * BigDecimal}: otherwise a map from a web request would pass until its first fraction.
 *
 * <p>A typical record costs one copy and one {@code equals}. But {@code equals} may be missing, or
 * compare only an id. So the check also looks at the JSON of the copy, which shows values that are
 * written but not read, and at {@link HiddenFields}, whose values are not written at all.
 *
 * <p>Invariant: no comparison rejects a payload without a difference that it has seen. Values that
 * cannot be compared pass.
 */
final class JsonLossCheck {
  /** A shape is the structure of JSON without its values. Further shapes are checked each time. */
  private static final int MAX_SHAPES = 10_000;

  private static final int MAX_SHOWN_CHARS = 100;

  private enum Equality {
    EQUAL,
    DIFFERENT,
    UNKNOWN
  }

  /** A payload that has just been written. Each call of {@code read} gives a new copy. */
  record Written(String type, Object payload, ByteString json, long shape, Supplier<Object> read) {
    String wouldLose(String what) {
      return "payload of event type '%s' (%s) would lose %s"
          .formatted(type, payload.getClass().getName(), what);
    }
  }

  private record TypedShape(String type, long shape) {}

  private final Set<Class<?>> lossyClasses;
  private final Set<String> openTypes;
  private final @Nullable HiddenFields hiddenFields;
  private final Set<TypedShape> passedShapes = ConcurrentHashMap.newKeySet();

  /**
   * @param lossyClasses the classes that lose something on purpose
   * @param openTypes the event types that are checked each time: their code may refuse some values
   * @param hiddenFields null with Jackson 3
   */
  JsonLossCheck(
      Set<Class<?>> lossyClasses, Set<String> openTypes, @Nullable HiddenFields hiddenFields) {
    this.lossyClasses = Set.copyOf(lossyClasses);
    this.openTypes = Set.copyOf(openTypes);
    this.hiddenFields = hiddenFields;
  }

  /** Throws a {@link SerializationException} if the payload loses something, and must not. */
  void check(Written written, Class<?> jsonTreeType, Function<Object, byte[]> toJson) {
    Object copy = written.read().get();
    Runnable jsonCheck = () -> compareJson(written, toJson.apply(copy)); // calls the copy's getters
    boolean haveGettersRun = oncePerShape(written.type(), written.shape(), jsonCheck);
    if (hiddenFields != null) {
      compareHiddenFields(hiddenFields, written, copy, haveGettersRun);
    }
    if (!jsonTreeType.isInstance(written.payload())) { // Trees with the same JSON may not be equal.
      compareObjects(written, copy);
    }
  }

  /** Runs a slow check unless this {@link StoredJson.Shape} has passed. Returns whether it ran. */
  boolean oncePerShape(String type, long shape, Runnable check) {
    TypedShape key = new TypedShape(type, shape);
    if (passedShapes.contains(key)) {
      return false;
    }
    check.run();
    if (!openTypes.contains(type) && passedShapes.size() < MAX_SHAPES) {
      passedShapes.add(key);
    }
    return true;
  }

  /** Ignores the order of elements, because a set may come back in another order. */
  private static void compareJson(Written written, byte[] ofCopy) {
    ByteString again = ByteString.fromArrayUnsafe(ofCopy);
    if (again.equals(written.json())) {
      return;
    }
    JsonNode before = StoredJson.tree(written.json());
    JsonNode after = StoredJson.tree(again);
    if (!ordered(before).equals(ordered(after))) {
      throw SerializationException.withSummary(
          written.wouldLose("something"),
          difference("", before, after)
              + "; make its class one that Jackson reads as it writes it, by its annotations or a record. Jackson misnames some getters: annotate a field such as xPosition with @JsonProperty(\"xPosition\")",
          null);
    }
  }

  private static String difference(String path, JsonNode written, JsonNode again) {
    if (written.isObject() && again.isObject() && written.size() == again.size()) {
      for (Map.Entry<String, JsonNode> field : written.properties()) {
        JsonNode other = again.get(field.getKey());
        if (other == null) {
          break;
        } else if (!ordered(field.getValue()).equals(ordered(other))) {
          return difference(path + "/" + field.getKey(), field.getValue(), other);
        }
      }
    }
    return "%s would come back as %s%s"
        .formatted(shown(written), shown(again), path.isEmpty() ? "" : " at '" + path + "'");
  }

  private static String shown(JsonNode node) {
    String text = node.toString();
    return text.length() <= MAX_SHOWN_CHARS ? text : text.substring(0, MAX_SHOWN_CHARS) + "…";
  }

  private static void compareHiddenFields(
      HiddenFields fields, Written written, Object copy, boolean haveGettersRun) {
    List<Object> objects = fields.owners(written.payload()); // those that have hidden fields
    if (objects.isEmpty()) {
      return;
    }
    // A getter or an accessor may fill a cache in the copy, and mislead the next comparison.
    boolean needsOwnCopy = haveGettersRun || objects.stream().anyMatch(fields::hasAccessor);
    List<Object> copies = fields.owners(needsOwnCopy ? written.read().get() : copy);
    for (int i = 0; i < objects.size(); i++) {
      Object object = objects.get(i); // Its copy has the same index, unless a set is reordered.
      Field lost = fields.lostField(object, copies, i).orElse(null);
      if (lost != null) {
        throw SerializationException.withSummary(
            written.wouldLose(
                "the field '%s' of %s, which Jackson does not write; add a getter or @JsonProperty, or make the field transient if it need not be stored"
                    .formatted(lost.getName(), lost.getDeclaringClass().getName())));
      }
    }
  }

  private void compareObjects(Written written, Object copy) {
    Object payload = written.payload();
    if (!lossyClasses.isEmpty() && lossyClasses.stream().anyMatch(one -> one.isInstance(payload))) {
      return;
    }
    Equality equality = askEquals(payload, copy, written.read());
    if (equality == Equality.DIFFERENT) {
      if (!mayDifferInFractions(payload) || !SameValues.apartFromFractions(payload, copy)) {
        throw differs(written, copy, ObjectFields::data);
      }
    } else if (needsFieldComparison(equality)
        && !Language.SCALA.has(payload.getClass()) // Its equal collections may differ in fields.
        && SameValues.differ(payload, copy, Constructors::storedFields)) {
      throw differs(written, copy, Constructors::storedFields);
    }
    compareOrder(written, copy);
  }

  private static void compareOrder(Written written, Object copy) {
    Optional<String> field =
        StrictWrites.areRequested()
            ? LostOrder.inState(written.payload(), copy)
            : LostOrder.inEvent(written.payload(), copy);
    if (field.isPresent()) {
      throw SerializationException.withSummary(
          written.wouldLose(
              "the order of '%s', because JSON does not say how a collection sorts. Declare the field as a class that sorts, such as SortedMap or EnumSet, and restore any comparator in the constructor. If the order does not matter, name the class in the serializer's allowLoss(…)"
                  .formatted(field.get())));
    }
  }

  /** Scala unboxes what it finds, and a decider's code may cast what it has put into a state. */
  private static boolean mayDifferInFractions(Object payload) {
    return !Language.SCALA.has(payload.getClass()) && !StrictWrites.areRequested();
  }

  /**
   * Whether to compare field by field, after {@code equals} has found no difference. Jackson 3 has
   * no check of hidden fields, so it needs this more often: also for each snapshot, because the
   * {@code equals} of a state may compare only its id.
   */
  private boolean needsFieldComparison(Equality equality) {
    return equality == Equality.UNKNOWN || (hiddenFields == null && StrictWrites.areRequested());
  }

  /** A second copy tests {@code equals} itself: with an array, even two copies are not equal. */
  private static Equality askEquals(Object payload, Object copy, Supplier<Object> another) {
    try {
      if (ScalaValues.differInPrimitives(payload, copy)) { // In Scala, an Integer equals a Long.
        return Equality.DIFFERENT;
      } else if (payload.equals(copy)) {
        return Equality.EQUAL;
      }
      return copy.equals(another.get()) ? Equality.DIFFERENT : Equality.UNKNOWN;
    } catch (RuntimeException | StackOverflowError e) { // equals may follow a back reference
      return Equality.UNKNOWN;
    }
  }

  /** Quotes no value, because the payload may belong to a subject. */
  private static SerializationException differs(
      Written written, Object copy, Function<Class<?>, List<Field>> fields) {
    String remedy =
        Language.SCALA.has(written.payload().getClass())
            ? "Scala hides primitive type arguments from Jackson: annotate a Map[Int, _] with @JsonDeserialize(keyAs = classOf[java.lang.Integer]), and an Option[Long] or a Seq[Long] with @JsonDeserialize(contentAs = classOf[java.lang.Long])"
            : "Look for a value without a getter, for a @JsonIgnore that hides another property of its name, and for a component of type Object or Number, or a map of objects, in which a small Long comes back as an Integer";
    String field = SameValues.differingField(written.payload(), copy, fields);
    return SerializationException.withSummary(
        "%s: a copy that is read from its JSON differs from it%s. %s. If the loss is intended, name the class in the serializer's allowLoss(…)"
            .formatted(
                written.wouldLose("something"),
                field.isEmpty() ? "" : " in the field '%s'".formatted(field),
                remedy));
  }
}

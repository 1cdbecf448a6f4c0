// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import io.holdfast.internal.serialization.SameValues;
import io.holdfast.internal.serialization.ScalaValues;
import io.holdfast.internal.serialization.StrictWrites;
import io.holdfast.internal.serialization.json.Constructors;
import io.holdfast.internal.serialization.json.Language;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a payload whether it equals a copy that was read back. If it does not, but two copies equal
 * each other, the JSON has lost something. If they do not, {@code equals} cannot tell, as for a
 * record with an array. Thread-safe.
 */
final class LossCheck {
  private static final Logger LOG = LoggerFactory.getLogger(JsonEventSerializer.class);

  /** Which losses reject an event. Each loss rejects a snapshot. */
  enum Level {
    LENIENT,
    STRICT,
    LOSSLESS
  }

  private enum Answer {
    EQUAL,
    DIFFERENT,
    UNKNOWN
  }

  private final Level level;
  private final Set<Class<?>> allowed;
  private final boolean areFieldsChecked;
  private final Set<Class<?>> reported = ConcurrentHashMap.newKeySet();

  /**
   * @param allowed the classes that lose something on purpose
   * @param areFieldsChecked whether {@link HiddenFields} sees the payloads, too
   */
  LossCheck(Level level, Set<Class<?>> allowed, boolean areFieldsChecked) {
    this.level = level;
    this.allowed = Set.copyOf(allowed);
    this.areFieldsChecked = areFieldsChecked;
  }

  /**
   * Checks a payload that has just been written.
   *
   * @param another reads a further copy
   * @throws SerializationException if the payload loses something, and must not
   */
  void check(String type, Object payload, Object copy, Supplier<Object> another) {
    if (!allowed.isEmpty() && allowed.stream().anyMatch(one -> one.isInstance(payload))) {
      return;
    }
    boolean isSnapshot = StrictWrites.areRequested();
    Answer answer = ask(payload, copy, another);
    if (answer == Answer.DIFFERENT) {
      report(type, payload, isSnapshot || level == Level.LOSSLESS);
    } else if (needsFields(answer, isSnapshot)
        && !Language.SCALA.has(payload.getClass()) // Equal collections have other fields.
        && SameValues.differ(payload, copy, Constructors::storedFields)) {
      report(type, payload, isSnapshot || level != Level.LENIENT);
    }
  }

  /** The {@code equals} of a state may compare only its id. */
  private boolean needsFields(Answer answer, boolean isSnapshot) {
    return areFieldsChecked
        ? answer == Answer.UNKNOWN && level == Level.LOSSLESS
        : answer == Answer.UNKNOWN || isSnapshot;
  }

  private static Answer ask(Object payload, Object copy, Supplier<Object> another) {
    try {
      if (ScalaValues.differInPrimitives(payload, copy)) {
        return Answer.DIFFERENT;
      } else if (payload.equals(copy)) {
        return Answer.EQUAL;
      }
      return copy.equals(another.get()) ? Answer.DIFFERENT : Answer.UNKNOWN;
    } catch (RuntimeException | StackOverflowError e) { // equals may follow a back reference
      return Answer.UNKNOWN;
    }
  }

  /** Quotes no value, because the payload may belong to a subject. */
  private void report(String type, Object payload, boolean rejects) {
    if (!rejects && !reported.add(payload.getClass())) {
      return;
    }
    String remedy =
        Language.SCALA.has(payload.getClass())
            ? "Scala hides primitive type arguments from Jackson: annotate a Map[Int, _] with @JsonDeserialize(keyAs = classOf[java.lang.Integer]), and an Option[Long] or a Seq[Long] with @JsonDeserialize(contentAs = classOf[java.lang.Long])"
            : "Look for a value without a getter, for a @JsonIgnore that hides another property of its name, and for a component of type Object, Number or JsonNode";
    String message =
        "payload of event type '%s' (%s) would lose something: a copy that is read from its JSON differs from it. %s. If the loss is intended, name the class in the serializer's allowLoss(…)"
            .formatted(type, payload.getClass().getName(), remedy);
    if (rejects) {
      throw SerializationException.withSummary(message);
    }
    LOG.warn("A {}. Such events are stored; the serializer's lossless() rejects them", message);
  }
}

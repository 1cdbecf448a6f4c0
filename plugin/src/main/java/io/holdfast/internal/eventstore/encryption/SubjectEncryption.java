// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.encryption;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.serialization.RegisteredPayloads;
import io.holdfast.internal.serialization.SubjectPayloads;
import io.holdfast.internal.serialization.WithheldFailures;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gives each append or read a serializer with the keys that it needs. A <em>subject</em> is a
 * person whose payloads have a key of their own. The keys are loaded first, because a serializer
 * must not block. A payload may be stored with a <em>redacted form</em>, a copy without personal
 * data, which readers get after the key is erased. The application's functions get each payload's
 * type and object. Thread-safe if they and the serializer are.
 */
public final class SubjectEncryption {
  private final EventSerializer plain;
  private final BiFunction<String, Object, Optional<String>> subjectOf;
  private final BiFunction<String, Object, Optional<?>> redaction;
  private final SubjectKeys keys;
  private final StreamLimits limits;

  /** Throws {@link IllegalStateException} if the library that encrypts is not on the class path. */
  public SubjectEncryption(
      EventSerializer plain,
      BiFunction<String, Object, Optional<String>> subjectOf,
      BiFunction<String, Object, Optional<?>> redaction,
      SubjectKeys keys,
      StreamLimits limits) {
    this.plain = plain;
    this.subjectOf = subjectOf;
    this.redaction = redaction;
    this.keys = keys;
    this.limits = limits;
    var _ = new SubjectSerializer(plain, subjectOf, Map.of()); // throws here, not at an append
  }

  public SubjectKeys keys() {
    return keys;
  }

  /**
   * A serializer that writes these payloads, as they are now.
   *
   * @throws RuntimeException if the serializer or the application's function throws it, or if the
   *     function returns an invalid subject
   */
  public CompletionStage<EventSerializer> toWrite(Collection<TypedPayload> payloads) {
    return toWrite(payloads, plain, subjectOf, redaction);
  }

  /**
   * A serializer that writes the state of a snapshot, which has no redacted form.
   *
   * @param subject {@code null} to ask the application's function. If it is given, the serializer's
   *     failures lose their messages, which could quote personal data
   */
  public CompletionStage<EventSerializer> toWrite(TypedPayload state, @Nullable String subject) {
    return toWrite(
        List.of(state),
        subject == null ? plain : WithholdingSerializer.ofSubject(plain),
        subject == null ? subjectOf : (type, object) -> Optional.of(subject),
        (type, object) -> Optional.empty());
  }

  private CompletionStage<EventSerializer> toWrite(
      Collection<TypedPayload> payloads,
      EventSerializer serializer,
      BiFunction<String, Object, Optional<String>> subjectOf,
      BiFunction<String, Object, Optional<?>> redaction) {
    Set<String> subjects = new HashSet<>();
    for (TypedPayload one : payloads) {
      subjectOf.apply(one.type(), one.payload()).ifPresent(subjects::add);
    }
    for (String subject : subjects) {
      Optional<String> problem = limits.checkSubject(subject);
      if (problem.isPresent()) {
        throw new SerializationException(problem.get());
      }
    }
    if (subjects.isEmpty()) {
      return completedFuture(plain);
    }
    FrozenPayloads frozen = new FrozenPayloads(serializer, payloads, subjectOf, redaction);
    return keys.findOrCreate(subjects)
        .thenApply(
            found -> new SubjectSerializer(frozen, frozen::subjectOf, frozen::redacted, found));
  }

  /** The form that {@link #toWrite(Collection)} would store beside the ciphertext. */
  public Optional<SerializedPayload> redactedForm(TypedPayload event) {
    return WithheldFailures.call(() ->
        new FrozenPayloads(plain, List.of(event), subjectOf, redaction)
            .redacted(event.type(), event.payload()));
  }

  /** A serializer that reads these payloads. */
  public CompletionStage<EventSerializer> toRead(Collection<SerializedPayload> payloads) {
    Set<String> subjects = new HashSet<>();
    for (SerializedPayload payload : payloads) {
      String subject = SubjectPayloads.subjectOf(payload);
      if (subject != null) {
        subjects.add(subject);
      }
    }
    return subjects.isEmpty()
        ? completedFuture(plain)
        : keys.find(subjects).thenApply(found -> new SubjectSerializer(plain, subjectOf, found));
  }

  /**
   * The payloads of one append, as they were when it was called. The caller may change the objects
   * while the keys of their subjects are loaded.
   */
  private static final class FrozenPayloads implements EventSerializer {
    private record Frozen(
        SerializedPayload payload,
        Optional<String> subject,
        Optional<SerializedPayload> redacted) {}

    private final EventSerializer plain;
    private final IdentityHashMap<Object, Map<String, Frozen>> byObject = new IdentityHashMap<>();

    FrozenPayloads(
        EventSerializer plain,
        Iterable<TypedPayload> payloads,
        BiFunction<String, Object, Optional<String>> subjectOf,
        BiFunction<String, Object, Optional<?>> redaction) {
      this.plain = plain;
      for (TypedPayload one : payloads) {
        Optional<String> subject = subjectOf.apply(one.type(), one.payload());
        Map<String, Frozen> byType = byObject.computeIfAbsent(one.payload(), o -> new HashMap<>());
        SerializedPayload serialized = plain.serialize(one.type(), one.payload());
        Optional<SerializedPayload> redacted =
            subject.flatMap(any -> WithheldFailures.call(() -> redact(one, redaction)));
        byType.put(one.type(), new Frozen(serialized, subject, redacted));
      }
    }

    /** A map in place of a registered class gets the form of that class, if there is one. */
    private Optional<SerializedPayload> redact(
        TypedPayload event, BiFunction<String, Object, Optional<?>> redaction) {
      List<TypedPayload> read = RegisteredPayloads.asRead(plain, event.type(), event.payload());
      Optional<SerializedPayload> ofClass =
          read.size() == 1 && read.getFirst().type().equals(event.type())
              ? formOf(read.getFirst(), redaction)
              : Optional.empty();
      return ofClass.or(() -> formOf(event, redaction));
    }

    private Optional<SerializedPayload> formOf(
        TypedPayload event, BiFunction<String, Object, Optional<?>> redaction) {
      return Optional.ofNullable(redaction.apply(event.type(), event.payload()))
          .orElseThrow(() ->
              SerializationException.withSummary(
                  "the function of redaction has returned null; return Optional.empty() instead"))
          .map(form -> serializeForm(event, form));
    }

    /** Rejects the payload itself: it still has the personal data, or was changed in place. */
    @SuppressWarnings("ReferenceEquality")
    private SerializedPayload serializeForm(TypedPayload event, Object form) {
      if (form == event.payload() || !plain.typeOf(form).equals(plain.typeOf(event.payload()))) {
        throw SerializationException.withSummary(
            "the redacted form of event type '%s' is %s; return a copy of the same class without the personal data, or nothing"
                .formatted(
                    event.type(),
                    form == event.payload()
                        ? "the payload itself"
                        : "a " + form.getClass().getName()));
      }
      return plain.serialize(event.type(), form);
    }

    Optional<SerializedPayload> redacted(String type, Object payload) {
      return find(type, payload).redacted();
    }

    private Frozen find(String type, Object payload) {
      return requireNonNull(
          requireNonNull(byObject.get(payload)).get(type), "its type has changed since the call");
    }

    Optional<String> subjectOf(String type, Object payload) {
      return find(type, payload).subject();
    }

    @Override
    public SerializedPayload serialize(String type, Object payload) {
      return find(type, payload).payload();
    }

    @Override
    public Optional<String> typeOf(Object payload) {
      return plain.typeOf(payload);
    }

    @Override
    public SerializedPayload unwrap(String type, SerializedPayload payload) {
      return plain.unwrap(type, payload);
    }

    @Override
    public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
      return plain.deserialize(type, payload);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.internal.entity.MessageReaders;
import io.holdfast.internal.eventstore.encryption.WithholdingSerializer;
import io.holdfast.internal.serialization.EncryptedForms;
import io.holdfast.internal.serialization.ErrorsAsExceptions;
import io.holdfast.internal.serialization.SubjectPayloads;
import io.holdfast.internal.serialization.WithheldFailures;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.TypeChange;
import io.holdfast.serialization.TypedPayload;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks a message to a stream with a store's serializer. Thread-safe. */
public final class MessageChecks implements MessageReaders.Reader {
  private final EventSerializer serializer;
  private final List<TypeChange> changes;

  /** The highest schema version of each type that has a class or an upcaster. */
  private final Map<String, Integer> versions;

  public MessageChecks(EventSerializer serializer) {
    this.serializer = serializer;
    this.changes = serializer.typeChanges();
    this.versions = new HashMap<>(serializer.knownTypes());
    changes.forEach(change -> versions.merge(change.type(), change.schemaVersion(), Math::max));
  }

  /** An actor may forward an event of a newer program, or one that needs a subject's key. */
  @Override
  public boolean knows(EventData event) {
    Integer highest = versions.get(event.type());
    return highest != null
        && EncryptedForms.jsonVersion(event.payload()) <= highest
        && SubjectPayloads.subjectOf(event.payload()) == null;
  }

  @Override
  public Optional<String> problem(EventData event) {
    try {
      read(event);
      return Optional.empty();
    } catch (Exception e) { // a serializer may throw any exception
      return Optional.of(
          "event '%s' of type '%s' could not be read again: %s; create the event with NewEvent.toEventData"
              .formatted(
                  event.id(),
                  event.type(),
                  serializer instanceof WithholdingSerializer
                      ? WithheldFailures.describe(e)
                      : e.getMessage()));
    }
  }

  private List<TypedPayload> read(EventData event) throws Exception {
    return ErrorsAsExceptions.call(() -> serializer.deserialize(event.type(), event.payload()));
  }

  @Override
  public Optional<String> leak(EventData event) {
    if (!(serializer instanceof WithholdingSerializer subjects)
        || SubjectPayloads.subjectOf(event.payload()) != null) {
      return Optional.empty();
    }
    List<TypedPayload> parts;
    try {
      parts = read(event);
    } catch (Exception unreadable) { // It is of a newer program, or of another store's class.
      return Optional.empty();
    }
    try {
      return parts.stream()
          .filter(part -> subjects.subjectOf(part.type(), part.payload()).isPresent())
          .findAny()
          .map(_ ->
              "event '%s' of type '%s' belongs to a subject, and a message would store it unencrypted; append it with the EventStore"
                  .formatted(event.id(), event.type()));
    } catch (RuntimeException e) { // The function need not expect the types of other stores.
      return knows(event)
          ? Optional.of(
              "the subject of event '%s' of type '%s' could not be found: %s; correct the event, or the function that was passed to encryption"
                  .formatted(event.id(), event.type(), WithheldFailures.describe(e)))
          : Optional.empty();
    }
  }

  @Override
  public ExpectedVersion widened(ExpectedVersion condition) {
    return condition instanceof ExpectedVersion.NoneMatching none
        ? ExpectedVersion.noneMatching(
            new TypeSelection(changes, none.query()).stored(), none.afterVersion())
        : condition;
  }
}

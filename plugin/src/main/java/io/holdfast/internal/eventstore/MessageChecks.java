// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.internal.entity.MessageReaders;
import io.holdfast.internal.eventstore.encryption.WithholdingSerializer;
import io.holdfast.internal.serialization.EncryptedForms;
import io.holdfast.internal.serialization.ErrorsAsExceptions;
import io.holdfast.internal.serialization.SubjectPayloads;
import io.holdfast.internal.serialization.WithheldFailures;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.TypeChange;
import io.holdfast.serialization.TypedPayload;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a message to a stream with a store's serializer. Thread-safe. */
final class MessageChecks implements MessageReaders.Reader {
  private static final Logger LOG = LoggerFactory.getLogger(MessageChecks.class);

  private final EventSerializer serializer;
  private final List<TypeChange> changes;

  /** The highest schema version of each type that has a class or an upcaster. */
  private final Map<String, Integer> versions;

  private final Set<String> unencryptedTypes = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasWarnedOfCondition = new AtomicBoolean();

  MessageChecks(EventSerializer serializer) {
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
      ErrorsAsExceptions.call(() -> serializer.deserialize(event.type(), event.payload()))
          .forEach(this::warnIfPersonal);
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

  private void warnIfPersonal(TypedPayload read) {
    if (hasSubject(read) && unencryptedTypes.add(read.type())) {
      LOG.warn(
          "A message appends an event of type '{}' that belongs to a subject. It is stored without the subject's key, so an erasure will miss it; append it with the EventStore",
          read.type());
    }
  }

  private boolean hasSubject(TypedPayload read) {
    try {
      return serializer instanceof WithholdingSerializer subjects
          && subjects.subjectOf(read.type(), read.payload()).isPresent();
    } catch (SerializationException undetermined) {
      return false; // The event is readable all the same.
    }
  }

  @Override
  public void examine(ExpectedVersion condition) {
    if (condition instanceof ExpectedVersion.NoneMatching none && !hasWarnedOfCondition.get()) {
      TypeSelection types = new TypeSelection(changes, none.query());
      if (types.isWider() && hasWarnedOfCondition.compareAndSet(false, true)) {
        LOG.warn(
            "A message's condition excludes events {}, but a stream compares only stored types, and misses those that an upcaster converts. Exclude events {}, or append with the EventStore",
            none.query(),
            types.stored());
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.IdGenerator;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.encryption.SubjectEncryption;
import io.holdfast.internal.eventstore.encryption.SubjectSerializer;
import io.holdfast.internal.eventstore.encryption.WithholdingSerializer;
import io.holdfast.internal.eventstore.writing.UpcastAppends;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.internal.serialization.ErrorsAsExceptions;
import io.holdfast.internal.serialization.SubjectPayloads;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Serializes events for storage, and deserializes stored events for the API. Thread-safe if the
 * serializer and the id generator are.
 *
 * <p>Encoding and decoding must not block, but they may need data that is loaded asynchronously. So
 * a caller first calls {@link #toEncode} or {@link #toDecode}, and uses the codec that this
 * returns. With encryption, that codec holds the keys for the given events. For the events of
 * persistent actors ({@link ActorPayloads}), it is returned once Pekko has deserialized them.
 *
 * @param encryption {@code null} if payloads are not encrypted
 * @param written a cache of serialized payloads; {@code null} except after {@link #forOneAppend}
 * @param reading {@code null} unless payloads are returned as stored, instead of as objects
 */
public record EventCodec(
    EventSerializer serializer,
    IdGenerator idGenerator,
    @Nullable SubjectEncryption encryption,
    @Nullable Map<NewEvent<?>, SerializedPayload> written,
    @Nullable ContentReading reading) {
  public EventCodec(
      EventSerializer serializer, IdGenerator idGenerator, @Nullable SubjectEncryption encryption) {
    this(serializer, idGenerator, encryption, null, null);
  }

  public EventCodec(EventSerializer serializer, IdGenerator idGenerator) {
    this(serializer, idGenerator, null);
  }

  private EventCodec withSerializer(EventSerializer withKeys) {
    return new EventCodec(withKeys, idGenerator, encryption, written, reading);
  }

  public EventCodec with(ContentReading contents) {
    return new EventCodec(serializer, idGenerator, encryption, written, contents);
  }

  /** A codec that caches payloads, for an append that {@link UpcastAppends} may send many times. */
  public EventCodec forOneAppend() {
    return new EventCodec(
        serializer,
        idGenerator,
        encryption,
        Collections.synchronizedMap(new IdentityHashMap<>()),
        reading);
  }

  /**
   * Loads the encryption keys for these events, and returns a codec that can encode them.
   *
   * @throws RejectedException if the subject of an event cannot be determined
   */
  public CompletionStage<EventCodec> toEncode(String streamId, List<? extends NewEvent<?>> events) {
    SubjectEncryption subjects = encryption;
    if (subjects == null) {
      return completedFuture(this);
    }
    return EventEncoding.orRejected(
        streamId,
        () -> {
          List<TypedPayload> payloads =
              events.stream().map(one -> new TypedPayload(typeOf(one), one.payload())).toList();
          return subjects.toWrite(payloads).thenApply(this::withSerializer);
        });
  }

  public EventData encode(String streamId, NewEvent<?> event) {
    return EventEncoding.orRejected(streamId, () -> encode(event));
  }

  private EventData encode(NewEvent<?> event) {
    String type = typeOf(event);
    String id =
        event.id() == null
            ? requireNonNull(idGenerator.nextId(), "the id generator returned null")
            : event.id();
    SerializedPayload payload =
        written == null
            ? encoding().serialize(type, event.payload())
            : written.computeIfAbsent(event, first -> encoding().serialize(type, first.payload()));
    return new EventData(id, type, payload, MetadataJson.write(event.metadata()), event.tags());
  }

  private EventEncoding encoding() {
    return new EventEncoding(serializer);
  }

  private String typeOf(NewEvent<?> event) {
    return encoding().typeOf(event.type(), event.payload());
  }

  /** See {@link Destination#asRead}. */
  public Object asRead(Object payload) {
    try {
      List<TypedPayload> read =
          ErrorsAsExceptions.call(() -> {
            String type = encoding().typeOf(null, payload);
            return serializer.deserialize(type, serializer.serialize(type, payload));
          });
      return read.size() == 1 && payload.getClass().isInstance(read.getFirst().payload())
          ? read.getFirst().payload()
          : payload;
    } catch (Exception e) { // Its append reports this, unless a wrapper replaces the payload.
      return payload;
    }
  }

  /** See {@link EventEncoding#encrypts}. */
  public boolean encrypts(String streamId, NewEvent<?> event) {
    return encoding().encrypts(streamId, event.type(), event.payload());
  }

  /** The person or party whose key encrypts the event. Calls the application, which may throw. */
  public Optional<String> subjectOf(StreamDomainEvent<?> event) {
    return serializer instanceof WithholdingSerializer withSubjects
        ? withSubjects.subjectOf(event.type(), event.payload())
        : Optional.empty();
  }

  /** Whether it can decode any event without {@link #toDecode}. */
  public boolean isReady() {
    return encryption == null && !(serializer instanceof ActorPayloads);
  }

  /** Loads what is needed to decode these events, and returns a codec that can do so. */
  public CompletionStage<EventCodec> toDecode(List<VersionedEvent> events) {
    if (serializer instanceof ActorPayloads) {
      return Stages.all(events, event -> requireNonNull(event.payloads()))
          .handle((done, unreadable) -> this); // decode() reports the failure at its event.
    }
    return encryption == null
        ? completedFuture(this)
        : encryption
            .toRead(
                events.stream()
                    .map(event -> event.event().data().payload())
                    .filter(stored -> !readsRedactedForm(stored))
                    .toList())
            .thenApply(this::withSerializer);
  }

  /**
   * Deserializes a stored event, usually into one event. An upcaster may also split it into
   * several, or drop it. All resulting events have the version, time and metadata of the stored
   * event, and {@linkplain PartIds ids of their own}.
   *
   * @param offset the offset after the event, if it comes from the feed
   * @throws UnreadableEventException if the event cannot be deserialized
   */
  public List<StreamDomainEvent<?>> decode(
      String streamId, VersionedEvent versioned, @Nullable FeedOffset offset) {
    EventData data = versioned.event().data();
    try {
      EventMetadata metadata = MetadataJson.read(data.metadata());
      String subject = SubjectPayloads.subjectOf(data.payload());
      if (subject != null && isRedacted(subject, data.payload())) {
        metadata = metadata.with(EventMetadata.REDACTED, subject);
      }
      List<TypedPayload> payloads = payloadsOf(versioned, data);
      List<StreamDomainEvent<?>> events = new ArrayList<>(payloads.size());
      for (TypedPayload read : payloads) {
        int part = events.size();
        events.add(
            new StreamDomainEvent<>(
                PartIds.of(data.id(), streamId, versioned.version(), part),
                streamId,
                read.type(),
                versioned.version(),
                versioned.event().timestampMillis(),
                read.payload(),
                metadata,
                data.tags(),
                versioned.event().transactionId(),
                subject));
      }
      return events;
    } catch (Exception e) { // a serializer may throw any exception
      Instant time = Instant.ofEpochMilli(versioned.event().timestampMillis());
      throw new UnreadableEventException(
          streamId, versioned.version(), data.type(), time, offset, e);
    }
  }

  private List<TypedPayload> payloadsOf(VersionedEvent versioned, EventData data) throws Exception {
    ContentReading contents = reading;
    if (contents != null) {
      return ErrorsAsExceptions.call(() -> contents.payloads(serializer, versioned));
    }
    CompletableFuture<List<TypedPayload>> decodedByPekko = versioned.payloads();
    return decodedByPekko != null
        ? decodedByPekko.join() // toDecode has waited for it.
        : ErrorsAsExceptions.call(() -> serializer.deserialize(data.type(), data.payload()));
  }

  private boolean isRedacted(String subject, SerializedPayload stored) {
    return readsRedactedForm(stored)
        || (serializer instanceof SubjectSerializer withKeys && withKeys.redacts(subject, stored));
  }

  /** Whether the payload has a redacted form, and the reader wants that. It then needs no key. */
  private boolean readsRedactedForm(SerializedPayload stored) {
    return reading != null && reading.preferredForm(stored).isPresent();
  }
}

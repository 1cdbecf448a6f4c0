// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.eventstore.codec.PartIds;
import java.time.Instant;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An event of a stream, as it is stored or as an {@link io.holdfast.serialization.Upcaster} has
 * converted it.
 *
 * @param id the event's id. Each {@linkplain #part part} of a split event has its own
 * @param streamId the id of its stream
 * @param type its logical type name
 * @param version its position in the stream: 1, 2, 3, … without gaps
 * @param timestamp when the event was recorded, in milliseconds since 1970, by the clock of the
 *     node that recorded it
 * @param payload the event's content
 * @param metadata the event's metadata
 * @param tags the event's tags; may be empty
 * @param transactionId the id shared by the events of one {@link EventStore#appendAll}, across all
 *     its streams; {@code null} for events of other appends. Transactions that share a commit are
 *     one such call
 * @param subject the id of the {@linkplain Subjects subject} for whom the payload is encrypted in
 *     storage; {@code null} if it is not
 */
public record StreamDomainEvent<T>(
    String id,
    String streamId,
    String type,
    long version,
    long timestamp,
    T payload,
    EventMetadata metadata,
    Set<String> tags,
    @Nullable UUID transactionId,
    @Nullable String subject) {
  public StreamDomainEvent {
    requireNonNull(id, "id");
    requireNonNull(streamId, "streamId");
    requireNonNull(type, "type");
    requireNonNull(payload, "payload");
    requireNonNull(metadata, "metadata");
    tags = Set.copyOf(requireNonNull(tags, "tags"));
  }

  /** An event that is not encrypted. */
  public StreamDomainEvent(
      String id,
      String streamId,
      String type,
      long version,
      long timestamp,
      T payload,
      EventMetadata metadata,
      Set<String> tags,
      @Nullable UUID transactionId) {
    this(id, streamId, type, version, timestamp, payload, metadata, tags, transactionId, null);
  }

  /** An event of an append to one stream. */
  public StreamDomainEvent(
      String id,
      String streamId,
      String type,
      long version,
      long timestamp,
      T payload,
      EventMetadata metadata,
      Set<String> tags) {
    this(id, streamId, type, version, timestamp, payload, metadata, tags, null);
  }

  /** An event of an append to one stream, without tags. */
  public StreamDomainEvent(
      String id,
      String streamId,
      String type,
      long version,
      long timestamp,
      T payload,
      EventMetadata metadata) {
    this(id, streamId, type, version, timestamp, payload, metadata, Set.of());
  }

  /**
   * Which part of the stored event this is, from 0; 0 unless an upcaster has split it. The parts
   * have the same version. The first one has the stored id; each later one has a UUID that is the
   * same in every read.
   */
  public int part() {
    return PartIds.partOf(id, streamId, version);
  }

  /**
   * Whether the subject was erased, and the payload is the event's {@linkplain
   * EventStoreBuilder#redaction redacted form}.
   */
  public boolean isRedacted() {
    return subject != null && subject.equals(metadata.entries().get(EventMetadata.REDACTED));
  }

  /** When the event was recorded, by the clock of the node that recorded it. */
  public Instant recordedAt() {
    return Instant.ofEpochMilli(timestamp);
  }

  public <P> StreamDomainEvent<P> withPayload(P other) {
    return new StreamDomainEvent<>(
        id, streamId, type, version, timestamp, other, metadata, tags, transactionId, subject);
  }

  /**
   * The payload, cast to a class.
   *
   * @throws ClassCastException if the payload is not an instance of the class; the message names
   *     the event
   */
  public <P> P payloadAs(Class<P> payloadType) {
    if (!payloadType.isInstance(payload)) {
      throw new ClassCastException(
          "event %s of stream '%s', of type '%s', is a %s, not a %s. If a newer build has added this type, use a node of that build, or register a class for the type with this store's serializer"
              .formatted(
                  version, streamId, type, payload.getClass().getName(), payloadType.getName()));
    }
    return payloadType.cast(payload);
  }
}

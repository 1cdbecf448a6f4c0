// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.ActorEvent;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Converts rows of the table {@code events} to events for one kind of reader. The event store and
 * persistent actors share that table but serialize differently, so a reader usually accepts only
 * the rows of one of them.
 *
 * <ul>
 *   <li>The event store's reader has no {@code actors}, and accepts only the event store's rows.
 *   <li>A reader of persistent actors has {@code actors}, and accepts only their rows.
 *   <li>An operator's reader has no {@code actors} but {@code takesAll}, and accepts both. It gets
 *       actors' events as raw {@link ActorBytes}.
 * </ul>
 *
 * @param actors deserializes the rows of persistent actors
 * @param takesAll whether the reader accepts both kinds of rows
 */
record RowEvents(@Nullable Actors actors, boolean takesAll) {
  RowEvents(@Nullable Actors actors) {
    this(actors, false);
  }

  record Actors(EventEnvelopes pekko, BiFunction<Object, String, List<?>> adapter) {
    List<TypedPayload> adapt(EventRow row, Object stored) {
      return pekko.adapted(stored, row.manifest()).stream()
          .<Object>flatMap(event -> adapter.apply(event, row.manifest()).stream())
          .map(adapted -> new TypedPayload(row.type(), adapted))
          .toList();
    }
  }

  /** The adapter gets each event and its manifest, after Pekko's serializer and event adapters. */
  static RowEvents ofActors(EventEnvelopes pekko, BiFunction<Object, String, List<?>> adapter) {
    return new RowEvents(new Actors(pekko, adapter));
  }

  boolean takes(EventRow row) {
    return takesAll || (row.content() instanceof StreamEvent ? actors == null : actors != null);
  }

  /**
   * For error messages: who wrote the rows that this reader does not accept, and how to read them.
   */
  String others() {
    return actors == null
        ? "written by a persistent actor of its own, not by an event store; read such events with ActorEvents.of(system), and give streams other ids than persistent actors"
        : "written by an event store, not by a persistent actor; read such events with the EventStore in place of ActorEvents";
  }

  /** An actor's event also gets its deserialized payloads, as only Pekko can read its bytes. */
  VersionedEvent of(EventRow row) {
    if (actors == null && row.content() instanceof StreamEvent stream) {
      return new VersionedEvent(
          row.sequenceNr(),
          new RecordedEvent(stream.data(), row.timestampMillis(), stream.transaction()));
    } else if (takes(row) && row.content() instanceof ActorEvent actor) {
      // Applications store these ids: never change how they are made.
      UUID id =
          UUID.nameUUIDFromBytes((row.sequenceNr() + ":" + row.persistenceId()).getBytes(UTF_8));
      SerializedPayload payload =
          takesAll
              ? ActorBytes.write(actor.event())
              : new SerializedPayload("application/octet-stream", actor.event().bytes());
      EventData data =
          new EventData(id.toString(), row.type(), payload, /* metadata= */ null, row.tags());
      Actors reader = actors;
      if (reader == null) {
        return new VersionedEvent(row.sequenceNr(), new RecordedEvent(data, row.timestampMillis()));
      }
      CompletableFuture<Object> object = reader.pekko().payload(row);
      return new VersionedEvent(
          row.sequenceNr(),
          new RecordedEvent(data, row.timestampMillis()),
          object.thenApply(stored -> reader.adapt(row, stored)),
          new VersionedEvent.Origin(actor.event(), object));
    }
    throw new IllegalArgumentException(
        "event %s of '%s' was %s".formatted(row.sequenceNr(), row.persistenceId(), others()));
  }
}

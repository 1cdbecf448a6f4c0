// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.pekko.PluginActors;
import io.holdfast.internal.serialization.ObjectSerialization;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.journal.EventAdapters;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Converts rows to the envelopes of Pekko Persistence Query. The journal's event adapters may turn
 * a row into any number of events, its <em>parts</em>. Each has its own offset. Thread-safe.
 */
public final class EventEnvelopes {
  private final ObjectSerialization objects;
  private final Persistence persistence;
  private final ActorSystem system;
  private final String journal;
  private volatile Optional<EventAdapters> adapters;

  /** Applies the event adapters of the journal at this path of the configuration. */
  public EventEnvelopes(ActorSystem system, String journal) {
    this.objects = new ObjectSerialization(system);
    this.persistence = Persistence.get(system);
    this.system = system;
    this.journal = journal;
    this.adapters = PluginActors.adapters(system, journal);
  }

  private EventAdapters adapters() {
    if (adapters.isEmpty()) {
      adapters = PluginActors.adapters(system, journal);
    }
    return adapters.orElseThrow(() ->
        new IllegalStateException(
            "write-plugin = %s: this journal has not started, and the configuration of the actor system has no such section, so its event adapters are unknown. Add the section there, or start an actor with that journal before the query. If it has no adapters, leave write-plugin at its default"
                .formatted(journal)));
  }

  /** All events of a row. If its serializer or adapter fails, the exception names the row. */
  public CompletableFuture<List<EventEnvelope>> of(EventRow row) {
    return of(row, Offset.sequence(row.sequenceNr()), FeedPosition.BEGINNING);
  }

  /**
   * The same as {@link #of(EventRow)}, for the feed, whose offset behind the row is {@code after}.
   *
   * @param begin where the reader has begun; if that is within this row, earlier parts are left out
   */
  public CompletableFuture<List<EventEnvelope>> of(EventRow row, Offset after, FeedPosition begin) {
    return envelopes(
        row,
        after,
        begin,
        (event, metadata, offset) ->
            new EventEnvelope(
                offset,
                row.persistenceId(),
                row.sequenceNr(),
                event,
                row.timestampMillis(),
                metadata));
  }

  /** The same as {@link #of(EventRow)}, in typed envelopes. The event type is not checked. */
  public <E>
      CompletableFuture<List<org.apache.pekko.persistence.query.typed.EventEnvelope<E>>> typed(
          EventRow row) {
    return typed(row, Offset.sequence(row.sequenceNr()), FeedPosition.BEGINNING);
  }

  /** The same as {@link #of(EventRow, Offset, FeedPosition)}, in typed envelopes. */
  @SuppressWarnings("unchecked")
  public <E>
      CompletableFuture<List<org.apache.pekko.persistence.query.typed.EventEnvelope<E>>> typed(
          EventRow row, Offset after, FeedPosition begin) {
    String persistenceId = row.persistenceId();
    return envelopes(
        row,
        after,
        begin,
        (event, metadata, offset) ->
            new org.apache.pekko.persistence.query.typed.EventEnvelope<>(
                offset,
                persistenceId,
                row.sequenceNr(),
                Option.apply((E) event),
                row.timestampMillis(),
                metadata,
                FeedFilter.entityTypeOf(persistenceId),
                persistence.sliceForPersistenceId(persistenceId)));
  }

  private interface Wrapper<T> {
    T wrap(Object event, Option<Object> metadata, Offset offset);
  }

  private <T> CompletableFuture<List<T>> envelopes(
      EventRow row, Offset after, FeedPosition begin, Wrapper<T> wrapper) {
    int firstPart =
        after instanceof FeedPosition inFeed ? begin.usedParts(row.persistenceId(), inFeed) : 0;
    CompletableFuture<List<T>> read =
        row.payload(objects)
            .thenCombine(
                metadata(row),
                (payload, metadata) -> {
                  List<Object> parts = adapted(payload, row.manifest());
                  List<T> envelopes = new ArrayList<>(1);
                  for (int part = firstPart; part < parts.size(); part++) {
                    Offset offset = afterPart(row, after, part, parts.size());
                    envelopes.add(wrapper.wrap(parts.get(part), metadata, offset));
                  }
                  return envelopes;
                });
    return row.named(read, after); // A failure names the event, and the offset that skips it.
  }

  /**
   * The offset of one part of a split event. In the feed it has the part's number, even for the
   * last part. A query of one id resumes at whole events, so only the last part moves its offset.
   */
  private static Offset afterPart(EventRow row, Offset after, int part, int parts) {
    if (parts == 1) {
      return after;
    } else if (after instanceof FeedPosition inFeed) {
      return inFeed.afterPart(row.persistenceId(), part, part == parts - 1);
    }
    return part == parts - 1 ? after : Offset.sequence(row.sequenceNr() - 1);
  }

  private CompletableFuture<Option<Object>> metadata(EventRow row) {
    return objects
        .metadata(row.metadata(), row.persistenceId(), row.sequenceNr())
        .thenApply(found -> Option.apply(found.orElse(null)));
  }

  /** A row's event before the adapters. Fails with the exception of the serializer. */
  CompletableFuture<Object> payload(EventRow row) {
    return row.payload(objects);
  }

  List<Object> adapted(Object payload, String manifest) {
    return CollectionConverters.asJava(
        adapters().get(payload.getClass()).fromJournal(payload, manifest).events());
  }
}

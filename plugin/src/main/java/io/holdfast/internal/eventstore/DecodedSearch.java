// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.internal.eventstore.calls.TimeLimit;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.codec.MetadataJson;
import io.holdfast.internal.eventstore.codec.QueryTypes;
import io.holdfast.internal.eventstore.codec.TypeSelection;
import io.holdfast.internal.feed.search.SearchPage;
import io.holdfast.internal.feed.search.SearchQuery;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializationException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Implements {@code EventSearch}: selects stored events by their metadata, and decodes them. */
public final class DecodedSearch {
  /** A page of the decoded events, and those of its events that could not be decoded. */
  public record Found(
      SearchPage<StreamDomainEvent<?>> page, List<UnreadableEventException> unreadable) {}

  /** The logs of earlier releases do not show that the store's clock was ahead of the system's. */
  private static final Duration SAME_CLOCK = Duration.ofSeconds(1);

  private final Streams streams;
  private final EventCodec codec;
  private final InstantSource clock;
  private final TimeLimit time;

  DecodedSearch(Streams streams, EventCodec codec, InstantSource clock, TimeLimit time) {
    this.streams = streams;
    this.codec = codec;
    this.clock = clock;
    this.time = time;
  }

  public static CompletionStage<Found> read(
      EventStore store, SearchQuery query, @Nullable String correlationId) {
    if (store instanceof StreamEventStore own) {
      return Refusals.checked(() -> own.search().read(query, correlationId));
    } else if (store instanceof ForwardingEventStore wrapper && wrapper.allowsSearch()) {
      return read(wrapper.delegate(), query, correlationId);
    }
    return failedFuture(
        new RejectedException(
            Refusals.ALL_STREAMS,
            "a search would bypass the wrapper %s, which may hide events; search the store that it wraps, or override ForwardingEventStore.allowsSearch()"
                .formatted(store.getClass().getName())));
  }

  private CompletionStage<Found> read(SearchQuery query, @Nullable String correlationId) {
    FeedFilter filter = QueryTypes.named(query.filter(), codec.serializer());
    TypeSelection types = TypeSelection.of(codec.serializer().typeChanges(), filter);
    SearchQuery stored = query.with(types.stored(filter));
    boolean isClockAhead =
        Duration.between(Instant.now(), clock.instant()).compareTo(SAME_CLOCK) > 0;
    CompletionStage<Found> read =
        completedFuture(isClockAhead ? stored.scanning() : stored)
            .thenCompose(streams.stored()::search)
            .thenApply(page ->
                page.with(
                    page.found().stream()
                        .filter(one ->
                            correlationId == null
                                || mayHave(one.getValue().event().data(), correlationId))
                        .toList()))
            .thenCompose(page ->
                codec
                    .toDecode(page.found().stream().map(Map.Entry::getValue).toList())
                    .thenApply(ready -> decode(page, types, ready)));
    return time.answered(
        Refusals.ALL_STREAMS,
        () ->
            Stages.translated(
                read, failure -> Refusals.readFailure(Refusals.ALL_STREAMS, failure)));
  }

  /** Whether an event has a correlation id, or metadata that cannot be read to find out. */
  public static boolean mayHave(EventData event, String correlationId) {
    try {
      return correlationId.equals(MetadataJson.read(event.metadata()).correlationId());
    } catch (SerializationException unreadable) {
      return true;
    }
  }

  private static Found decode(
      SearchPage<Map.Entry<String, VersionedEvent>> page, TypeSelection types, EventCodec ready) {
    List<StreamDomainEvent<?>> events = new ArrayList<>();
    List<UnreadableEventException> unreadable = new ArrayList<>();
    for (Map.Entry<String, VersionedEvent> stored : page.found()) {
      try {
        events.addAll(types.decode(ready, stored.getKey(), stored.getValue(), /* offset= */ null));
      } catch (UnreadableEventException e) {
        unreadable.add(e);
      }
    }
    return new Found(page.with(events), unreadable);
  }
}

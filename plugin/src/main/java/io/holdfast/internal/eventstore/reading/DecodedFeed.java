// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import static io.holdfast.internal.eventstore.calls.Refusals.ALL_STREAMS;
import static io.holdfast.internal.eventstore.calls.Refusals.readFailure;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.calls.TimeLimit;
import io.holdfast.internal.eventstore.codec.QueryTypes;
import io.holdfast.internal.eventstore.codec.TypeSelection;
import io.holdfast.internal.eventstore.reading.DecodedSources.Ready;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.query.StreamReader.FeedItem;
import io.holdfast.internal.serialization.SubjectPayloads;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.TypeChange;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Implements the reads and searches of the feed, the events of all streams, for {@link EventStore}.
 * It gets the stored events, loads their encryption keys, and deserializes them.
 *
 * <p>Callers filter by the types after upcasting, but storage knows only the stored types. So a
 * {@link TypeSelection} widens each filter for storage, and drops the unwanted events after
 * decoding.
 */
public record DecodedFeed(
    Streams streams,
    DecodedSources sources,
    Subscriptions subscriptions,
    EventSerializer serializer,
    List<TypeChange> typeChanges,
    TimeLimit time) {
  public Source<FeedEvent, NotUsed> subscribeAll(FeedFilter filter, FeedOffset from) {
    return selected(filter, from, stored -> subscriptions.toAll(stored, from));
  }

  public Source<FeedEvent, NotUsed> readAll(FeedFilter filter, FeedOffset from) {
    return selected(
        filter,
        from,
        stored -> sources.withKeys(streams.stored().readAll(stored, from), FeedItem::event));
  }

  private Source<FeedEvent, NotUsed> selected(
      FeedFilter filter,
      FeedOffset from,
      Function<FeedFilter, Source<Ready<FeedItem>, NotUsed>> read) {
    requireNonNull(filter, "filter");
    requireNonNull(from, "from");
    FeedFilter named;
    try {
      named = QueryTypes.named(filter, serializer);
    } catch (RejectedException unknownClass) {
      return Source.failed(unknownClass);
    }
    TypeSelection types = TypeSelection.of(typeChanges, named);
    return decoded(types, from, read.apply(types.stored(named)));
  }

  /**
   * All events that are encrypted for one subject. Selects by content type, so no other key is
   * loaded.
   */
  public Source<StreamDomainEvent<?>, NotUsed> eventsOf(String subject) {
    FeedOffset from = FeedOffset.streamsFirst();
    Source<FeedItem, NotUsed> items =
        streams
            .stored()
            .readAll(FeedFilter.all(), from)
            .filter(item ->
                subject.equals(SubjectPayloads.subjectOf(item.event().event().data().payload())))
            .statefulMapConcat(() -> {
              Set<Map.Entry<String, Long>> seen = new HashSet<>(); // The feed may repeat events.
              return item ->
                  seen.add(Map.entry(item.streamId(), item.event().version()))
                      ? List.of(item)
                      : List.<FeedItem>of();
            });
    TypeSelection types = TypeSelection.of(typeChanges, FeedFilter.all());
    return decoded(types, from, sources.withKeys(items, FeedItem::event)).map(FeedEvent::event);
  }

  public CompletionStage<Optional<Instant>> findLatest(
      FeedFilter filter, Instant before, int events) {
    requireNonNull(filter, "filter");
    requireNonNull(before, "before");
    if (events < 1) {
      return CompletableFuture.failedFuture(
          new RejectedException(
              ALL_STREAMS, "events is %s; it must be 1 or more".formatted(events)));
    }
    return time.answered(
        ALL_STREAMS,
        () ->
            CompletableFuture.completedFuture(QueryTypes.named(filter, serializer))
                .thenApply(named -> TypeSelection.of(typeChanges, named).stored(named))
                .thenCompose(wider -> streams.stored().findLatest(wider, before, events))
                .exceptionally(DecodedFeed::throwReadFailure));
  }

  public CompletionStage<FeedOffset> findOffset(FeedOffset from) {
    requireNonNull(from, "from");
    return time.answered(
        ALL_STREAMS,
        () ->
            CompletableFuture.completedFuture(from)
                .thenCompose(streams.stored()::find)
                .exceptionally(DecodedFeed::throwReadFailure));
  }

  /** The searches begin inside a stage, so that this also gets the exceptions that they throw. */
  @SuppressWarnings("TypeParameterUnusedInFormals") // It never returns.
  private static <T> T throwReadFailure(Throwable failure) {
    throw readFailure(ALL_STREAMS, failure);
  }

  /**
   * Decodes events whose keys are loaded. If {@code from} lies within a split event, resumes there.
   */
  private static Source<FeedEvent, NotUsed> decoded(
      TypeSelection types, FeedOffset from, Source<Ready<FeedItem>, NotUsed> items) {
    return DecodedSources.decode(items, new FeedEvents(types, FeedPosition.of(from))::of)
        .mapError(Throwable.class, failure -> readFailure(ALL_STREAMS, failure));
  }
}

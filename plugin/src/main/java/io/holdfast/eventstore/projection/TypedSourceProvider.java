// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.projection;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.FeedPosition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Hands the events of typed streams to Pekko Projection, deserialized by the store's serializer.
 * Thread-safe.
 *
 * <p>The events come as {@link io.holdfast.eventstore.EventStore#subscribeAll} delivers them: all
 * of them, each stream's in version order, with the guarantees of {@code docs/guide/feed.md}.
 * {@linkplain ErasedPayload Erased} events are left out. The source fails if an event cannot be
 * deserialized or has another type, and the projection then begins again at its stored offset. The
 * failure is an {@link UnreadableEventException} with the offset after that event.
 *
 * <p>If an {@link io.holdfast.serialization.Upcaster} turns one stored event into several, each has
 * its own id and offset.
 *
 * @param <E> the type of the events
 */
public final class TypedSourceProvider<E>
    extends SourceProvider<Offset, EventEnvelope<StreamDomainEvent<E>>> {
  private final TypedStreams<E> streams;
  private final FeedFilter filter;
  private final FeedOffset from;

  private TypedSourceProvider(TypedStreams<E> streams, SliceRange slices, FeedOffset from) {
    this.streams = streams;
    this.filter = streams.filter().slices(slices.min(), slices.max());
    this.from = from;
  }

  /**
   * Provides the events of the streams in a range of slices.
   *
   * @param slices one of {@link FeedFilter#sliceRanges}, so that several projections share the work
   * @param from where the projection begins if it has no stored offset. {@link FeedOffset#now}
   *     resolves to a later position after each restart, so events may be missed
   */
  public static <E> TypedSourceProvider<E> of(
      TypedStreams<E> streams, SliceRange slices, FeedOffset from) {
    return new TypedSourceProvider<>(
        requireNonNull(streams, "streams"),
        requireNonNull(slices, "slices"),
        requireNonNull(from, "from"));
  }

  @Override
  public CompletionStage<Source<EventEnvelope<StreamDomainEvent<E>>, NotUsed>> source(
      Supplier<CompletionStage<Optional<Offset>>> storedOffset) {
    return storedOffset
        .get()
        .thenCompose(stored -> find(stored.map(FeedPosition::convert).orElse(from)))
        .thenApply(begin ->
            streams
                .store()
                .subscribeAll(filter, begin)
                .statefulMapConcat(() -> new Envelopes(begin)::of));
  }

  /** The check knows no filter. So the source decides whether it needs any of the deleted rows. */
  private CompletionStage<FeedOffset> find(FeedOffset offset) {
    return streams
        .store()
        .findOffset(offset)
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure).getCause() instanceof ExpiredOffsetException
                ? completedFuture(offset)
                : failedFuture(failure));
  }

  /** The envelopes of one run. */
  private final class Envelopes {
    /** The offset of the latest envelope, from which the projection would resume. */
    private FeedOffset offset;

    Envelopes(FeedOffset begin) {
      this.offset = begin;
    }

    /** As in Pekko's queries, the offset names the part if an upcaster has split the event. */
    private void advanceOffset(FeedEvent item) {
      String streamId = item.event().streamId();
      FeedPosition after = FeedPosition.of(item.offset());
      // Another EventStore may give all parts one offset. Then only the last part may take it,
      // or a restart would skip parts.
      if (item.last()) { // The last part, or an event that is not split.
        int part = item.event().part();
        offset = part == 0 ? after : after.afterPart(streamId, part);
      } else if (after.usedParts(streamId) > 0) { // An earlier part that has its own offset.
        offset = after;
      }
    }

    Iterable<EventEnvelope<StreamDomainEvent<E>>> of(FeedEvent item) {
      advanceOffset(item);
      if (item.event().payload() instanceof ErasedPayload) {
        return List.of();
      }
      StreamDomainEvent<E> event = typed(item.event());
      return List.of(
          EventEnvelope.create(
              offset,
              event.streamId(),
              event.version(),
              event,
              event.timestamp(),
              streams.entityType(),
              FeedFilter.sliceOf(event.streamId())));
    }

    private StreamDomainEvent<E> typed(StreamDomainEvent<?> event) {
      try {
        return streams.typed(event);
      } catch (UnreadableEventException e) { // Adds the offset after the event.
        throw new UnreadableEventException(
            e.streamId(), e.version(), e.type(), offset, requireNonNull(e.getCause()));
      }
    }
  }

  @Override
  public Offset extractOffset(EventEnvelope<StreamDomainEvent<E>> envelope) {
    return envelope.offset();
  }

  @Override
  public long extractCreationTime(EventEnvelope<StreamDomainEvent<E>> envelope) {
    return envelope.timestamp();
  }
}

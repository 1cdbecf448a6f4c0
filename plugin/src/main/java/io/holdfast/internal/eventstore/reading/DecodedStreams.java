// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import static io.holdfast.internal.eventstore.calls.Refusals.checked;
import static io.holdfast.internal.eventstore.calls.Refusals.readFailure;
import static io.holdfast.internal.eventstore.calls.Refusals.reject;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.criteria.ClassTypes;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.calls.TimeLimit;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.codec.QueryTypes;
import io.holdfast.internal.eventstore.codec.TypeSelection;
import io.holdfast.internal.eventstore.reading.DecodedSources.Ready;
import io.holdfast.internal.query.MapConcat;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.serialization.TypeChange;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Implements the reads of a single stream for {@link EventStore}. A read has four steps:
 *
 * <ol>
 *   <li>Ask the stream's actor for the current version and the size of its rows.
 *   <li>Read the wanted range directly from storage, page by page.
 *   <li>Load the encryption keys for these events, which makes them {@link Ready} to decode.
 *   <li>Decode them, and filter them by their types after upcasting.
 * </ol>
 *
 * <p>Invalid arguments must fail the result instead of throwing. The helper {@code checked} ensures
 * that; {@code time.answered} does the same, and also applies the caller's timeout.
 */
public record DecodedStreams(
    Streams streams,
    StreamInfos infos,
    StreamPages pages,
    ResultMemory memory,
    EventCodec codec,
    DecodedSources sources,
    Subscriptions subscriptions,
    List<TypeChange> typeChanges,
    EventStoreSettings settings,
    TimeLimit time) {
  /** Reads a range, or only its first page if {@code pageBytes} is present. */
  public CompletionStage<ReadStreamResult> readStream(
      String streamId, ReadStreamOptions options, OptionalLong pageBytes) {
    requireNonNull(streamId, "streamId");
    requireNonNull(options, "options");
    EventQuery query = QueryTypes.named(options.query(), codec.serializer().payloadClasses());
    return time.answered(
        streamId,
        () -> {
          checkRead(streamId, options, query);
          if (pageBytes.isPresent() && pageBytes.getAsLong() < 1) {
            throw new RejectedException(
                streamId,
                "stream '%s': pageBytes is %s, and must be at least 1"
                    .formatted(streamId, pageBytes.getAsLong()));
          }
          TypeSelection types = new TypeSelection(typeChanges, query);
          return read(streamId, options, pageBytes, types)
              .exceptionally(failure -> {
                throw readFailure(streamId, failure);
              });
        });
  }

  private CompletionStage<ReadStreamResult> read(
      String streamId, ReadStreamOptions options, OptionalLong pageBytes, TypeSelection types) {
    int limit = options.limit().orElse(Integer.MAX_VALUE);
    Instant now = time.clocks().wall().instant(); // All pages apply maxAge to the same moment.
    BiFunction<StreamReader.Range, Integer, CompletionStage<StreamReader.Page>> page =
        (range, count) ->
            pages.read(streamId, range, count, pageBytes.orElse(Long.MAX_VALUE), types, codec);
    EarlyPage early =
        new EarlyPage(
            stream -> keptRange(options, types, stream, now),
            range -> page.apply(range, limit),
            pages.maxEvents(limit));
    return early.after(
        infos.sized(streamId, options.consistency(), early::begin),
        () -> streams.system().executionContext(),
        (found, first) -> {
          StreamReader.Range range = keptRange(options, types, found, now);
          DecodedRange decoded = new DecodedRange(streamId, found.info(), range, types, codec);
          CompletionStage<Void> added = decoded.add(first);
          if (pageBytes.isEmpty()) {
            WholeRead whole = new WholeRead(decoded, limit, memory.share(streamId), page);
            added = added.thenCompose(_ -> whole.after(first));
          }
          return added.thenCompose(_ -> decoded.result(infos));
        });
  }

  public CompletionStage<Optional<StreamDomainEvent<?>>> readLastEvent(
      String streamId, ReadConsistency consistency) {
    requireNonNull(consistency, "consistency");
    ReadStreamOptions last = ReadStreamOptions.all().reversed().limit(1).consistency(consistency);
    return checked(
        () -> readStream(streamId, last, OptionalLong.empty()).thenApply(DecodedStreams::lastPart));
  }

  /** The last event after upcasting, which may have dropped the stored event or split it. */
  private static Optional<StreamDomainEvent<?>> lastPart(ReadStreamResult read) {
    List<StreamDomainEvent<?>> parts = read.events();
    return parts.isEmpty() ? Optional.empty() : Optional.of(parts.get(parts.size() - 1));
  }

  public Source<StreamDomainEvent<?>, NotUsed> streamEvents(
      String streamId, ReadStreamOptions options) {
    requireNonNull(streamId, "streamId");
    requireNonNull(options, "options");
    EventQuery query = QueryTypes.named(options.query(), codec.serializer().payloadClasses());
    // Use at least 1: take(0) would end the source before checkRead can reject that limit.
    long limit =
        options.limit().isPresent() ? Math.max(1, options.limit().getAsInt()) : Long.MAX_VALUE;
    TypeSelection types = new TypeSelection(typeChanges, query);
    Supplier<CompletionStage<StreamReader.Range>> findRange =
        () -> {
          checkRead(streamId, options, query);
          return infos
              .sized(streamId, options.consistency())
              .thenApply(found ->
                  keptRange(options, types, found, time.clocks().wall().instant()).first(limit));
        };
    Source<VersionedEvent, NotUsed> events =
        streams.stored().read(streamId, () -> checked(findRange));
    return decoded(streamId, types, firstMatching(streamId, events, types, limit));
  }

  private Source<Ready<VersionedEvent>, NotUsed> firstMatching(
      String streamId, Source<VersionedEvent, NotUsed> events, TypeSelection types, long limit) {
    if (!types.isWider()) { // Storage returns only wanted events.
      return sources.withKeys(events.take(limit), event -> event);
    }
    // Storage also returns types that may be upcast to wanted ones. Only matches count for a limit.
    Function<Ready<VersionedEvent>, List<Ready<VersionedEvent>>> included =
        event -> types.includes(event.codec(), streamId, event.item()) ? List.of(event) : List.of();
    return sources.withKeys(events, event -> event).via(new MapConcat<>(included)).take(limit);
  }

  public Source<StreamDomainEvent<?>, NotUsed> subscribeToStream(
      String streamId, long fromVersion) {
    requireNonNull(streamId, "streamId");
    TypeSelection all = new TypeSelection(typeChanges, EventQuery.all());
    return decoded(streamId, all, subscriptions.toStream(streamId, fromVersion));
  }

  private static Source<StreamDomainEvent<?>, NotUsed> decoded(
      String streamId, TypeSelection types, Source<Ready<VersionedEvent>, NotUsed> events) {
    return DecodedSources.decode(
            events,
            (withKeys, event) -> types.decode(withKeys, streamId, event, /* offset= */ null))
        .mapError(Throwable.class, failure -> readFailure(streamId, failure));
  }

  private void checkRead(String streamId, ReadStreamOptions options, EventQuery query) {
    query.items().forEach(item -> reject(streamId, ClassTypes.check(item.types())));
    reject(streamId, settings.limits().checkStreamId(streamId));
    OptionalLong limit = options.limit().stream().asLongStream().findFirst();
    reject(streamId, settings.limits().checkRange(options.fromVersion(), limit));
  }

  /** The wanted versions, without those that are deleted or beyond maxCount or maxAge. */
  private static StreamReader.Range keptRange(
      ReadStreamOptions options, TypeSelection types, StreamInfos.Sized stream, Instant now) {
    return KeptEvents.range(
            stream.info(),
            options.fromVersion(),
            options.toVersion(),
            options.reverse(),
            types.stored(),
            now)
        .with(stream.sizes());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static io.holdfast.internal.eventstore.Refusals.checked;
import static io.holdfast.internal.eventstore.Refusals.readFailure;
import static io.holdfast.internal.eventstore.Refusals.reject;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.criteria.ClassTypes;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.DecodedSources.Ready;
import io.holdfast.internal.query.MapConcat;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.serialization.TypeChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Implements the reads of a single stream for {@link EventStore}. A read has four steps:
 *
 * <ol>
 *   <li>Ask the stream's actor for the current version and the size of its rows.
 *   <li>Read the wanted range directly from storage.
 *   <li>Load the encryption keys for these events, which makes them {@link Ready} to decode.
 *   <li>Decode them, and filter them by their types after upcasting.
 * </ol>
 *
 * <p>Invalid arguments must fail the result instead of throwing. The helper {@code checked} ensures
 * that; {@code time.answered} does the same, and also applies the caller's timeout.
 */
record DecodedStreams(
    Streams streams,
    StreamInfos infos,
    StreamPages pages,
    EventCodec codec,
    DecodedSources sources,
    Subscriptions subscriptions,
    List<TypeChange> typeChanges,
    EventStoreSettings settings,
    TimeLimit time) {
  CompletionStage<ReadStreamResult> readStream(
      String streamId, ReadStreamOptions options, long pageBytes) {
    requireNonNull(streamId, "streamId");
    requireNonNull(options, "options");
    EventQuery query = QueryTypes.named(options.query(), codec.serializer().payloadClasses());
    return time.answered(
        streamId,
        () -> {
          checkRead(streamId, options, query);
          if (pageBytes < 1) {
            throw new RejectedException(
                streamId,
                "stream '%s': pageBytes is %s, and must be at least 1"
                    .formatted(streamId, pageBytes));
          }
          TypeSelection types = new TypeSelection(typeChanges, query);
          return readPage(streamId, options, pageBytes, types)
              .exceptionally(failure -> {
                throw readFailure(streamId, failure);
              });
        });
  }

  private CompletionStage<ReadStreamResult> readPage(
      String streamId, ReadStreamOptions options, long pageBytes, TypeSelection types) {
    int maxEvents =
        Math.min(options.limit().orElse(settings.maxReadEvents()), settings.maxReadEvents());
    EarlyPage early =
        new EarlyPage(
            stream -> keptRange(options, types, stream),
            range -> pages.read(streamId, range, maxEvents, pageBytes, types, codec),
            maxEvents);
    return early.after(
        infos.sized(streamId, options.consistency(), early::begin),
        () -> streams.system().executionContext(),
        (found, page) -> {
          if (options.limit().isEmpty() && pageBytes == Long.MAX_VALUE) {
            pages.warnIfCut(streamId, page, maxEvents);
          }
          return decodePage(streamId, found, options, types, page);
        });
  }

  private CompletionStage<ReadStreamResult> decodePage(
      String streamId,
      StreamInfos.Sized before,
      ReadStreamOptions options,
      TypeSelection types,
      StreamReader.Page page) {
    StreamReader.Range range = keptRange(options, types, before);
    StreamInfo info = StreamInfos.described(streamId, afterRead(before.info(), page));
    return codec
        .toDecode(page.events()) // loads their keys
        .thenApply(withKeys -> readResult(withKeys, types, range, page, info));
  }

  /** The stream without the events that were deleted while the page was read. */
  private static StreamReply.Info afterRead(StreamReply.Info info, StreamReader.Page page) {
    long deletedTo = Math.min(page.foundDeletedTo(), info.version());
    return deletedTo <= info.deletedTo()
        ? info
        : new StreamReply.Info(
            info.version(), deletedTo, info.closed(), info.metadata(), info.metadataRevision());
  }

  private static ReadStreamResult readResult(
      EventCodec withKeys,
      TypeSelection types,
      StreamReader.Range range,
      StreamReader.Page page,
      StreamInfo stream) {
    List<StreamDomainEvent<?>> events = new ArrayList<>(page.events().size());
    for (VersionedEvent event : page.events()) {
      events.addAll(types.decode(withKeys, stream.streamId(), event, /* offset= */ null));
    }
    long nextPageFrom = page.continueFrom().orElse(range.toVersion() + 1);
    long highestCovered = range.reverse() ? range.toVersion() : nextPageFrom - 1;
    return new ReadStreamResult(events, page.continueFrom(), stream, highestCovered);
  }

  CompletionStage<Optional<StreamDomainEvent<?>>> readLastEvent(
      String streamId, ReadConsistency consistency) {
    requireNonNull(consistency, "consistency");
    ReadStreamOptions last = ReadStreamOptions.all().reversed().limit(1).consistency(consistency);
    return checked(
        () -> readStream(streamId, last, Long.MAX_VALUE).thenApply(DecodedStreams::lastPart));
  }

  /** The last event after upcasting, which may have dropped the stored event or split it. */
  private static Optional<StreamDomainEvent<?>> lastPart(ReadStreamResult read) {
    List<StreamDomainEvent<?>> parts = read.events();
    return parts.isEmpty() ? Optional.empty() : Optional.of(parts.get(parts.size() - 1));
  }

  Source<StreamDomainEvent<?>, NotUsed> streamEvents(String streamId, ReadStreamOptions options) {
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
              .thenApply(found -> keptRange(options, types, found).first(limit));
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

  Source<StreamDomainEvent<?>, NotUsed> subscribeToStream(String streamId, long fromVersion) {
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
  private StreamReader.Range keptRange(
      ReadStreamOptions options, TypeSelection types, StreamInfos.Sized stream) {
    return KeptEvents.range(
            stream.info(),
            options.fromVersion(),
            options.toVersion(),
            options.reverse(),
            types.stored(),
            time.clocks().wall().instant())
        .with(stream.sizes());
  }
}

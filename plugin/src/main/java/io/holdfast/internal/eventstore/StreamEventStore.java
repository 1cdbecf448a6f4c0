// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static io.holdfast.internal.eventstore.Refusals.ALL_STREAMS;
import static io.holdfast.internal.eventstore.Refusals.checked;
import static io.holdfast.internal.eventstore.Refusals.notStored;
import static io.holdfast.internal.eventstore.Refusals.readFailure;
import static io.holdfast.internal.eventstore.Refusals.reject;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendResult;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.Subjects;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Stages;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.entity.StreamEntitySettings;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.DecodedSources.Ready;
import io.holdfast.internal.eventstore.encryption.SubjectEncryption;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.query.MapConcat;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.internal.query.StreamReader.FeedItem;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.serialization.TypeChange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The event store over any implementation of {@link Streams}. It reads events itself, and leaves
 * the rest to {@link StreamAppends}, {@link StreamChanges}, {@link StreamInfos}, {@link Snapshots}
 * and {@link Subscriptions}.
 */
final class StreamEventStore implements EventStore {
  private final String config;
  private final Streams streams;
  private final EventCodec codec;
  private final Clocks clocks;
  private final @Nullable Measurements measurements;
  private final StreamEntitySettings settings;
  private final @Nullable Duration limit;
  private final StreamLimits limits;
  private final int maxReadEvents;
  private final Duration appendTimeout;
  private final StreamAppends appends;
  private final SeveralAppends severalAppends;
  private final StreamChanges changes;
  private final StreamInfos infos;
  private final StreamPages pages;
  private final Snapshots snapshots;
  private final Subscriptions subscriptions;
  private final DecodedSources sources;
  private final List<TypeChange> typeChanges;
  private final UpcastAppends upcastAppends;

  /**
   * @param config the path of the store's sections; empty for a store in memory
   * @param clocks tell the age of events by the wall clock, and time-outs by the monotonic one
   * @param measurements {@code null} if nothing is measured
   */
  StreamEventStore(
      String config,
      Streams streams,
      EventCodec codec,
      Clocks clocks,
      @Nullable Measurements measurements,
      StreamEntitySettings settings) {
    this(config, streams, codec, clocks, measurements, settings, null);
  }

  /**
   * @param limit the longest that a call may take; {@code null} if only the settings limit it
   */
  private StreamEventStore(
      String config,
      Streams streams,
      EventCodec codec,
      Clocks clocks,
      @Nullable Measurements measurements,
      StreamEntitySettings settings,
      @Nullable Duration limit) {
    this.config = config;
    this.streams = streams;
    this.codec = codec;
    this.clocks = clocks;
    this.measurements = measurements;
    this.settings = settings;
    this.limit = limit;
    this.limits = settings.limits();
    this.maxReadEvents = settings.maxReadEvents();
    this.appendTimeout =
        limit == null || limit.compareTo(settings.appendTimeout()) > 0
            ? settings.appendTimeout()
            : limit;
    Attempts attempts =
        new Attempts(streams, clocks, appendTimeout, limit == null ? null : appendTimeout);
    this.appends = new StreamAppends(attempts, codec, limits, measurements);
    this.severalAppends = new SeveralAppends(appends);
    this.changes = new StreamChanges(attempts);
    this.infos = new StreamInfos(streams);
    this.pages = new StreamPages(streams, settings);
    this.snapshots = new Snapshots(streams, codec, limits);
    this.sources = new DecodedSources(codec);
    this.typeChanges = List.copyOf(codec.serializer().typeChanges());
    this.upcastAppends =
        new UpcastAppends(streams, codec, limits, typeChanges, clocks, appendTimeout);
    this.subscriptions = new Subscriptions(streams, sources, infos, limits, clocks.wall());
  }

  @Override
  public String config() {
    return config;
  }

  @Override
  public List<TypeChange> typeChanges() {
    return typeChanges;
  }

  @Override
  public EventStore withTimeout(Duration timeout) {
    if (requireNonNull(timeout, "timeout").isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("timeout %s: must be above zero".formatted(timeout));
    }
    return within(timeout);
  }

  private StreamEventStore within(Duration timeout) {
    return new StreamEventStore(config, streams, codec, clocks, measurements, settings, timeout);
  }

  /** The store for a round of an append, which has all of its time only in the first one. */
  private StreamAppends forRound(EventCodec once, Duration left) {
    StreamEventStore view = left.equals(appendTimeout) ? this : within(left);
    return new StreamAppends(view.appends.attempts(), once, limits, measurements);
  }

  /** Views of one store are equal, so that subscriptions know them for one. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StreamEventStore view && view.streams == streams;
  }

  @Override
  public int hashCode() {
    return System.identityHashCode(streams);
  }

  @Override
  public <T> CompletionStage<AppendResult<T>> append(AppendEventInput<T> input) {
    return stored(
        tryAppend(input),
        stored -> {
          StreamDomainEvent<?> event = stored.events().get(0);
          return new AppendResult<>(
              event.withPayload(input.event().payload()), stored.currentVersion());
        });
  }

  @Override
  public CompletionStage<AppendBatchResult> appendBatch(AppendBatchInput input) {
    return stored(
        tryAppend(input),
        stored -> new AppendBatchResult(stored.events(), stored.currentVersion()));
  }

  /** Failures are exceptions of the event store, without a wrapper. */
  private static <T> CompletionStage<T> stored(
      CompletionStage<AppendOutcome> outcome, Function<AppendOutcome.Stored, T> answer) {
    return Stages.unwrapped(outcome.thenApply(done -> answer.apply(done.orThrow())));
  }

  @Override
  public CompletionStage<AppendOutcome> tryAppend(AppendEventInput<?> input) {
    requireNonNull(input, "input");
    return tryAppend(input.streamId(), List.of(input.event()), input.expectedVersion());
  }

  @Override
  public CompletionStage<AppendOutcome> tryAppend(AppendBatchInput input) {
    requireNonNull(input, "input");
    return tryAppend(input.streamId(), input.events(), input.expectedVersion());
  }

  private CompletionStage<AppendOutcome> tryAppend(
      String streamId, List<? extends NewEvent<?>> events, ExpectedVersion expected) {
    if (!upcastAppends.affect(expected)) {
      return appends.tryAppend(streamId, events, expected);
    }
    EventCodec once = codec.forOneAppend();
    return upcastAppends.tryAppend(
        streamId, expected, (sent, left) -> forRound(once, left).tryAppend(streamId, events, sent));
  }

  @Override
  public CompletionStage<Map<String, AppendBatchResult>> appendAll(AppendToStreams input) {
    return Stages.unwrapped(
        tryAppendAll(input).thenApply(outcome -> results(outcome.orThrow().streams())));
  }

  private static Map<String, AppendBatchResult> results(Map<String, AppendOutcome.Stored> streams) {
    Map<String, AppendBatchResult> results = new LinkedHashMap<>();
    streams.forEach(
        (id, stored) ->
            results.put(id, new AppendBatchResult(stored.events(), stored.currentVersion())));
    return results;
  }

  @Override
  public CompletionStage<AppendAllOutcome> tryAppendAll(AppendToStreams input) {
    requireNonNull(input, "input");
    if (!upcastAppends.affect(input)) {
      return severalAppends.tryAppendAll(input);
    }
    EventCodec once = codec.forOneAppend();
    return upcastAppends.tryAppendAll(
        input, (sent, left) -> new SeveralAppends(forRound(once, left)).tryAppendAll(sent));
  }

  @Override
  public CompletionStage<ReadStreamResult> readStream(String streamId, ReadStreamOptions options) {
    return readStream(streamId, options, Long.MAX_VALUE);
  }

  @Override
  public CompletionStage<ReadStreamResult> readStream(
      String streamId, ReadStreamOptions options, long pageBytes) {
    requireNonNull(streamId, "streamId");
    requireNonNull(options, "options");
    return answered(
        streamId,
        () -> {
          checkRead(streamId, options);
          if (pageBytes < 1) {
            throw new RejectedException(
                streamId,
                "stream '%s': pageBytes is %s, and must be at least 1"
                    .formatted(streamId, pageBytes));
          }
          int maxEvents = Math.min(options.limit().orElse(maxReadEvents), maxReadEvents);
          TypeSelection types = new TypeSelection(typeChanges, options.query());
          return infos
              .info(streamId, options.consistency())
              .thenCompose(
                  info -> {
                    StreamReader.Range range = range(options, types, info);
                    return pages
                        .read(streamId, range, maxEvents, pageBytes, types, codec)
                        .thenCompose(
                            page ->
                                codec
                                    .toDecode(page.events())
                                    .thenApply(
                                        ready ->
                                            readResult(
                                                ready,
                                                types,
                                                range,
                                                page,
                                                described(streamId, afterRead(info, page)))));
                  })
              .exceptionally(
                  failure -> {
                    throw readFailure(streamId, failure);
                  });
        });
  }

  /** The stream without the events that were deleted while the page was read. */
  private static StreamReply.Info afterRead(StreamReply.Info info, StreamReader.Page page) {
    long deletedTo = Math.min(page.goneTo(), info.version());
    return deletedTo <= info.deletedTo()
        ? info
        : new StreamReply.Info(
            info.version(), deletedTo, info.closed(), info.metadata(), info.metadataRevision());
  }

  private static ReadStreamResult readResult(
      EventCodec ready,
      TypeSelection types,
      StreamReader.Range range,
      StreamReader.Page page,
      StreamInfo stream) {
    List<StreamDomainEvent<?>> events = new ArrayList<>(page.events().size());
    for (VersionedEvent event : page.events()) {
      events.addAll(types.decode(ready, stream.streamId(), event, null));
    }
    long readTo =
        range.reverse() ? range.toVersion() : page.continueFrom().orElse(range.toVersion() + 1) - 1;
    return new ReadStreamResult(events, page.continueFrom(), stream, readTo);
  }

  @Override
  public CompletionStage<Optional<StreamDomainEvent<?>>> readLastEvent(
      String streamId, ReadConsistency consistency) {
    requireNonNull(consistency, "consistency");
    ReadStreamOptions last = ReadStreamOptions.all().reversed().limit(1).consistency(consistency);
    return checked(
        () ->
            readStream(streamId, last)
                .thenApply(
                    read ->
                        read.events().isEmpty()
                            ? Optional.empty()
                            : Optional.of(read.events().get(read.events().size() - 1))));
  }

  @Override
  public Source<StreamDomainEvent<?>, NotUsed> streamEvents(
      String streamId, ReadStreamOptions options) {
    requireNonNull(streamId, "streamId");
    requireNonNull(options, "options");
    // A limit below 1 is rejected with the range, for which take(0) would not ask.
    long limit =
        options.limit().isPresent() ? Math.max(1, options.limit().getAsInt()) : Long.MAX_VALUE;
    TypeSelection types = new TypeSelection(typeChanges, options.query());
    Source<VersionedEvent, NotUsed> events =
        streams
            .stored()
            .read(
                streamId,
                () ->
                    checked(
                        () -> {
                          checkRead(streamId, options);
                          return infos
                              .info(streamId, options.consistency())
                              .thenApply(info -> range(options, types, info).first(limit));
                        }));
    if (!types.isWider()) {
      return decoded(streamId, types, sources.withKeys(events.take(limit), event -> event));
    }
    // Events that turn out not to match do not count for the limit.
    Function<Ready<VersionedEvent>, List<Ready<VersionedEvent>>> included =
        event -> types.includes(event.codec(), streamId, event.item()) ? List.of(event) : List.of();
    return decoded(
        streamId,
        types,
        sources.withKeys(events, event -> event).via(new MapConcat<>(included)).take(limit));
  }

  @Override
  public Source<StreamDomainEvent<?>, NotUsed> subscribeToStream(
      String streamId, long fromVersion) {
    requireNonNull(streamId, "streamId");
    TypeSelection all = new TypeSelection(typeChanges, EventQuery.all());
    return decoded(streamId, all, subscriptions.toStream(streamId, fromVersion));
  }

  private static Source<StreamDomainEvent<?>, NotUsed> decoded(
      String streamId, TypeSelection types, Source<Ready<VersionedEvent>, NotUsed> events) {
    return DecodedSources.decode(
            events, (ready, event) -> types.decode(ready, streamId, event, null))
        .mapError(Throwable.class, failure -> readFailure(streamId, failure));
  }

  @Override
  public Source<FeedEvent, NotUsed> subscribeAll(FeedFilter filter, FeedOffset from) {
    requireNonNull(filter, "filter");
    requireNonNull(from, "from");
    TypeSelection types = TypeSelection.of(typeChanges, filter);
    return decoded(types, from, subscriptions.toAll(types.stored(filter), from));
  }

  @Override
  public Source<FeedEvent, NotUsed> readAll(FeedFilter filter, FeedOffset from) {
    requireNonNull(filter, "filter");
    requireNonNull(from, "from");
    TypeSelection types = TypeSelection.of(typeChanges, filter);
    return decoded(
        types,
        from,
        sources.withKeys(streams.stored().readAll(types.stored(filter), from), FeedItem::event));
  }

  @Override
  public CompletionStage<Optional<Instant>> findLatest(
      FeedFilter filter, Instant before, int events) {
    requireNonNull(filter, "filter");
    requireNonNull(before, "before");
    if (events < 1) {
      return CompletableFuture.failedFuture(
          new RejectedException(
              ALL_STREAMS, "events is %s; it must be 1 or more".formatted(events)));
    }
    return answered(
        ALL_STREAMS,
        () ->
            CompletableFuture.completedFuture(TypeSelection.of(typeChanges, filter).stored(filter))
                .thenCompose(stored -> streams.stored().findLatest(stored, before, events))
                .exceptionally(
                    failure -> {
                      throw readFailure(ALL_STREAMS, failure);
                    }));
  }

  @Override
  public CompletionStage<FeedOffset> findOffset(FeedOffset from) {
    requireNonNull(from, "from");
    return answered(
        ALL_STREAMS,
        () ->
            CompletableFuture.completedFuture(from)
                .thenCompose(streams.stored()::find)
                .exceptionally(
                    failure -> {
                      throw readFailure(ALL_STREAMS, failure);
                    }));
  }

  private static Source<FeedEvent, NotUsed> decoded(
      TypeSelection types, FeedOffset from, Source<Ready<FeedItem>, NotUsed> items) {
    return DecodedSources.decode(items, new FeedEvents(types, FeedPosition.of(from))::of)
        .mapError(Throwable.class, failure -> readFailure(ALL_STREAMS, failure));
  }

  @Override
  public CompletionStage<Long> getStreamVersion(String streamId, ReadConsistency consistency) {
    return checkedInfo(streamId, consistency, StreamReply.Info::version);
  }

  @Override
  public CompletionStage<Boolean> streamExists(String streamId, ReadConsistency consistency) {
    return checkedInfo(streamId, consistency, StreamReply.Info::exists);
  }

  @Override
  public CompletionStage<StreamInfo> getStreamInfo(String streamId, ReadConsistency consistency) {
    return checkedInfo(streamId, consistency, info -> described(streamId, info));
  }

  private static StreamInfo described(String streamId, StreamReply.Info info) {
    return new StreamInfo(
        streamId, info.version(), KeptEvents.firstVersion(info), info.closed(), info.metadata());
  }

  @Override
  public CompletionStage<Void> saveSnapshot(StreamSnapshot<?> snapshot) {
    requireNonNull(snapshot, "snapshot");
    return limited(snapshot.streamId(), snapshots.save(snapshot), UnknownOutcomeException::new);
  }

  @Override
  public CompletionStage<Optional<StreamSnapshot<?>>> readSnapshot(
      StreamInfo stream, String name, int schemaVersion) {
    requireNonNull(stream, "stream");
    requireNonNull(name, "name");
    return limited(
        stream.streamId(), snapshots.read(stream, name, schemaVersion), UnavailableException::new);
  }

  @Override
  public CompletionStage<Map<String, Long>> getStreamVersions(
      Collection<String> streamIds, ReadConsistency consistency) {
    LinkedHashSet<String> ids = new LinkedHashSet<>(requireNonNull(streamIds, "streamIds"));
    for (String id : ids) {
      requireNonNull(id, "streamIds: one of them");
    }
    requireNonNull(consistency, "consistency");
    return answered(
        ALL_STREAMS,
        () -> {
          for (String id : ids) {
            reject(id, limits.checkStreamId(id));
          }
          return infos.versions(ids, consistency);
        });
  }

  @Override
  public CompletionStage<StreamInfo> truncateStream(String streamId, long beforeVersion) {
    return change(streamId, new StreamChange.Truncate(beforeVersion), ExpectedVersion.any());
  }

  @Override
  public CompletionStage<StreamInfo> deleteStream(
      String streamId, ExpectedVersion expectedVersion) {
    return change(streamId, new StreamChange.Delete(), expectedVersion);
  }

  @Override
  public CompletionStage<StreamInfo> closeStream(String streamId, ExpectedVersion expectedVersion) {
    return change(streamId, new StreamChange.Close(), expectedVersion);
  }

  @Override
  public CompletionStage<StreamInfo> setStreamMetadata(String streamId, StreamMetadata metadata) {
    return change(
        streamId,
        new StreamChange.SetMetadata(metadata, OptionalLong.empty()),
        ExpectedVersion.any());
  }

  @Override
  public Subjects subjects() {
    SubjectEncryption encryption = codec.encryption();
    if (encryption == null) {
      throw new IllegalStateException(
          "this store encrypts nothing for subjects: start it with EventStoreBuilder.encryption");
    }
    return new Subjects() {
      @Override
      public CompletionStage<Boolean> erase(String subject) {
        requireNonNull(subject, "subject");
        return limited(
            ALL_STREAMS,
            checked(
                () -> {
                  reject(ALL_STREAMS, limits.checkSubject(subject));
                  return changed(
                      encryption.keys().erase(subject),
                      "subject '%s' is perhaps not erased".formatted(subject));
                }),
            UnknownOutcomeException::new);
      }

      @Override
      public CompletionStage<Long> reencryptKeys() {
        return checked(
            () ->
                changed(
                    encryption.keys().reencrypt(),
                    "some keys of subjects are perhaps not encrypted again"));
      }
    };
  }

  private static <T> CompletionStage<T> changed(CompletionStage<T> change, String problem) {
    return change.exceptionally(
        failure -> {
          throw notStored(ALL_STREAMS, problem, failure);
        });
  }

  @Override
  public CompletionStage<Void> ready() {
    CompletionStage<Void> ready =
        RetryUntilReady.ask(
            streams,
            clocks,
            appendTimeout,
            limit == null
                ? settings.section() + ".append-timeout"
                : String.format(Locale.ROOT, "%,d ms", appendTimeout.toMillis()));
    SubjectEncryption encryption = codec.encryption();
    return encryption == null
        ? ready
        : limited(
            ALL_STREAMS,
            Stages.translated(
                ready.thenCompose(done -> encryption.keys().checkMasterKey()),
                RetryUntilReady::notReady),
            UnavailableException::new);
  }

  private CompletionStage<StreamInfo> change(
      String streamId, StreamChange change, ExpectedVersion expectedVersion) {
    requireNonNull(streamId, "streamId");
    requireNonNull(expectedVersion, "expectedVersion");
    return checked(
        () -> {
          reject(streamId, limits.checkStreamId(streamId));
          reject(streamId, limits.checkExpectedVersion(expectedVersion));
          reject(streamId, limits.checkChange(change, expectedVersion));
          return changes
              .change(streamId, change, expectedVersion)
              .thenApply(
                  reply -> {
                    if (reply instanceof StreamReply.Info info) {
                      return described(streamId, info);
                    }
                    throw Refusals.of(streamId, reply);
                  });
        });
  }

  /** The answer to a query, which changes nothing. */
  private <T> CompletionStage<T> answered(String streamId, Supplier<CompletionStage<T>> question) {
    return limited(streamId, checked(question), UnavailableException::new);
  }

  /**
   * Fails a stage that is not complete when the time of this view is over.
   *
   * @param late makes the exception from the id of the stream and a message
   */
  private <T> CompletionStage<T> limited(
      String streamId,
      CompletionStage<T> stage,
      BiFunction<String, String, EventStoreException> late) {
    if (limit != null) {
      long limitMillis = TimeUnit.MILLISECONDS.convert(limit);
      clocks.onTimeout(
          stage,
          limit,
          () ->
              stage
                  .toCompletableFuture()
                  .completeExceptionally(
                      late.apply(
                          streamId,
                          String.format(
                              Locale.ROOT,
                              "stream '%s' gave no answer within %,d ms",
                              streamId,
                              limitMillis))));
    }
    return stage;
  }

  private <T> CompletionStage<T> checkedInfo(
      String streamId, ReadConsistency consistency, Function<StreamReply.Info, T> answer) {
    requireNonNull(streamId, "streamId");
    requireNonNull(consistency, "consistency");
    return answered(
        streamId,
        () -> {
          reject(streamId, limits.checkStreamId(streamId));
          return infos.info(streamId, consistency).thenApply(answer);
        });
  }

  private void checkRead(String streamId, ReadStreamOptions options) {
    reject(streamId, limits.checkStreamId(streamId));
    OptionalLong limit =
        options.limit().isPresent()
            ? OptionalLong.of(options.limit().getAsInt())
            : OptionalLong.empty();
    reject(streamId, limits.checkRange(options.fromVersion(), limit));
  }

  private StreamReader.Range range(
      ReadStreamOptions options, TypeSelection types, StreamReply.Info info) {
    return KeptEvents.range(
        info,
        options.fromVersion(),
        options.toVersion(),
        options.reverse(),
        types.stored(),
        clocks.wall().instant());
  }
}

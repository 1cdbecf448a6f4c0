// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static io.holdfast.internal.eventstore.calls.Refusals.ALL_STREAMS;
import static io.holdfast.internal.eventstore.calls.Refusals.checked;
import static io.holdfast.internal.eventstore.calls.Refusals.reject;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendResult;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.entity.ActorStreams;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.internal.eventstore.calls.TimeLimit;
import io.holdfast.internal.eventstore.codec.ContentReading;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.codec.QueryTypes;
import io.holdfast.internal.eventstore.encryption.SubjectEncryption;
import io.holdfast.internal.eventstore.reading.DecodedFeed;
import io.holdfast.internal.eventstore.reading.DecodedSources;
import io.holdfast.internal.eventstore.reading.DecodedStreams;
import io.holdfast.internal.eventstore.reading.ResultMemory;
import io.holdfast.internal.eventstore.reading.StreamInfos;
import io.holdfast.internal.eventstore.reading.StreamPages;
import io.holdfast.internal.eventstore.reading.Subscriptions;
import io.holdfast.internal.eventstore.writing.AppendOutcomes;
import io.holdfast.internal.eventstore.writing.RetryWindow;
import io.holdfast.internal.eventstore.writing.SeveralAppends;
import io.holdfast.internal.eventstore.writing.StreamAppends;
import io.holdfast.internal.eventstore.writing.StreamChanges;
import io.holdfast.internal.eventstore.writing.UpcastAppends;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.TypeChange;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link EventStore} that applications call. It is a thin facade: it checks
 * arguments, applies the caller's timeout, and delegates to one class per feature. These are {@link
 * StreamAppends} for appends, {@link StreamChanges} for deletions and metadata, {@link StreamInfos}
 * for versions, {@link DecodedStreams} and {@link DecodedFeed} for reads, and {@link Snapshots}.
 *
 * <p>All of them reach storage through {@link Streams}, so the same code serves the store on
 * Cassandra and the test kit's store in memory. Thread-safe.
 */
final class StreamEventStore implements EventStore, StoreInternals {
  private final String config;
  private final Streams streams;
  private final EventCodec codec;
  private final Clocks clocks;
  private final @Nullable Measurements measurements;
  private final EventStoreSettings settings;
  private final ResultMemory resultMemory; // Shared with all views.
  private final @Nullable Duration callTimeout; // Set by withTimeout; otherwise null.
  private final StreamLimits limits;
  private final TimeLimit time; // Applies callTimeout to all calls but appends and changes.
  private final Duration appendTimeout; // How long to retry; at most callTimeout.
  private final StreamAppends appends;
  private final SeveralAppends severalAppends;
  private final StreamChanges changes;
  private final StreamInfos infos;
  private final Snapshots snapshots;
  private final DecodedStreams reads;
  private final DecodedFeed feed;
  private final List<TypeChange> typeChanges;
  private final UpcastAppends upcastAppends;

  /**
   * @param config the path of the store's configuration; empty for a store in memory
   * @param clocks the wall clock gives the age of events, and the monotonic clock measures timeouts
   * @param measurements {@code null} if nothing is measured
   */
  StreamEventStore(
      String config,
      Streams streams,
      EventCodec codec,
      Clocks clocks,
      @Nullable Measurements measurements,
      EventStoreSettings settings) {
    this(
        config,
        streams,
        codec,
        clocks,
        measurements,
        settings,
        new ResultMemory(settings.store(), settings.readBytes().result()),
        /* callTimeout= */ null);
  }

  private StreamEventStore(
      String config,
      Streams streams,
      EventCodec codec,
      Clocks clocks,
      @Nullable Measurements measurements,
      EventStoreSettings settings,
      ResultMemory resultMemory,
      @Nullable Duration callTimeout) {
    this.config = config;
    this.streams = streams;
    this.codec = codec;
    this.clocks = clocks;
    this.measurements = measurements;
    this.settings = settings;
    this.resultMemory = resultMemory;
    this.callTimeout = callTimeout;
    this.limits = settings.limits();
    this.time = new TimeLimit(clocks, callTimeout);
    this.appendTimeout =
        callTimeout == null || callTimeout.compareTo(settings.appendTimeout()) > 0
            ? settings.appendTimeout()
            : callTimeout;
    // Without withTimeout, the caller also waits for the reply to the last attempt.
    Duration answerWithin = callTimeout == null ? null : appendTimeout;
    RetryWindow retries = new RetryWindow(streams, clocks, appendTimeout, answerWithin);
    this.appends = new StreamAppends(retries, codec, limits, measurements);
    this.severalAppends = new SeveralAppends(appends);
    this.changes = new StreamChanges(retries);
    this.infos = new StreamInfos(streams);
    this.snapshots = new Snapshots(streams, codec, limits);
    this.typeChanges = List.copyOf(codec.serializer().typeChanges());
    this.upcastAppends =
        new UpcastAppends(streams, codec, limits, typeChanges, clocks, appendTimeout);
    DecodedSources sources = new DecodedSources(codec);
    Subscriptions subscriptions = new Subscriptions(streams, sources, infos, limits, clocks.wall());
    this.reads =
        new DecodedStreams(
            streams,
            infos,
            new StreamPages(streams, settings),
            resultMemory,
            codec,
            sources,
            subscriptions,
            typeChanges,
            settings,
            time);
    this.feed =
        new DecodedFeed(streams, sources, subscriptions, codec.serializer(), typeChanges, time);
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
  public Map<String, Integer> knownTypes() {
    return codec.serializer().knownTypes();
  }

  @Override
  public boolean readsActors() {
    return streams instanceof ActorStreams;
  }

  @Override
  public CompletionStage<Optional<String>> blindSpot(FeedFilter filter) {
    return streams.stored().blindSpot(filter);
  }

  @Override
  public Optional<EventSerializer> serializer() {
    return Optional.of(codec.serializer());
  }

  @Override
  public EventStore withTimeout(Duration timeout) {
    if (requireNonNull(timeout, "timeout").isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("timeout %s: must be above zero".formatted(timeout));
    }
    return within(timeout);
  }

  StreamEventStore reading(ContentReading contents) {
    return new StreamEventStore(
        config,
        streams,
        codec.with(contents),
        clocks,
        measurements,
        settings,
        resultMemory,
        callTimeout);
  }

  DecodedSearch search() {
    return new DecodedSearch(streams, codec, clocks.wall(), time);
  }

  EventCodec codec() {
    return codec;
  }

  Streams backend() {
    return streams;
  }

  EventStoreSettings settings() {
    return settings;
  }

  Duration appendTimeout() {
    return appendTimeout;
  }

  private StreamEventStore within(Duration timeout) {
    return new StreamEventStore(
        config, streams, codec, clocks, measurements, settings, resultMemory, timeout);
  }

  /** The appends for one try of {@link UpcastAppends}, limited to the call's remaining time. */
  private StreamAppends appendsWithin(EventCodec caching, Duration left) {
    StreamEventStore view = left.equals(appendTimeout) ? this : within(left);
    return new StreamAppends(view.appends.retries(), caching, limits, measurements);
  }

  /** Views of one store are equal, whatever their timeouts, so they share their subscriptions. */
  @Override
  @SuppressWarnings("ReferenceEquality")
  public boolean equals(@Nullable Object other) {
    return other instanceof StreamEventStore view && view.streams == streams;
  }

  @Override
  public int hashCode() {
    return System.identityHashCode(streams);
  }

  @Override
  public <T> CompletionStage<AppendResult<T>> append(AppendEventInput<T> input) {
    return resultOrThrow(
        tryAppend(input),
        stored -> {
          StreamDomainEvent<?> event = stored.events().get(0);
          return new AppendResult<>(
              event.withPayload(input.event().payload()), stored.currentVersion());
        });
  }

  @Override
  public CompletionStage<AppendBatchResult> appendBatch(AppendBatchInput input) {
    return resultOrThrow(tryAppend(input), StreamEventStore::batchResult);
  }

  private static AppendBatchResult batchResult(AppendOutcome.Stored stored) {
    return new AppendBatchResult(stored.events(), stored.currentVersion());
  }

  /**
   * Maps a stored outcome to the result. Any other outcome fails the stage with its own exception.
   */
  private static <T> CompletionStage<T> resultOrThrow(
      CompletionStage<AppendOutcome> outcome, Function<AppendOutcome.Stored, T> answer) {
    return Stages.unwrapped(outcome.thenApply(done -> answer.apply(done.orThrow())));
  }

  @Override
  public CompletionStage<AppendOutcome> tryAppend(AppendEventInput<?> input) {
    requireNonNull(input, "input");
    return tryAppend(
        new AppendBatchInput(input.streamId(), List.of(input.event()), input.expectedVersion()));
  }

  @Override
  public CompletionStage<AppendOutcome> tryAppend(AppendBatchInput input) {
    requireNonNull(input, "input");
    return Stages.unwrapped(send(input));
  }

  /**
   * Makes this node the stream's owner by an empty append, which spies on the public API do not
   * see.
   */
  CompletionStage<?> claim(String streamId) {
    return resultOrThrow(send(AppendBatchInput.of(streamId, List.of())), stored -> stored);
  }

  /**
   * Sends an append. If its condition names types that upcasters may produce, the stream cannot
   * check it alone, because it knows only stored types. {@link UpcastAppends} then checks each
   * conflict, and may send the append several times.
   */
  private CompletionStage<AppendOutcome> send(AppendBatchInput input) {
    String streamId = input.streamId();
    List<? extends NewEvent<?>> events = input.events();
    ExpectedVersion expected = QueryTypes.named(input.expectedVersion(), codec.serializer());
    if (!upcastAppends.affect(expected)) {
      return appends.tryAppend(streamId, events, expected);
    }
    EventCodec caching = codec.forOneAppend(); // Serializes each event once for all tries.
    return upcastAppends.tryAppend(
        streamId,
        expected,
        (widened, left) -> appendsWithin(caching, left).tryAppend(streamId, events, widened));
  }

  @Override
  public CompletionStage<Map<String, AppendBatchResult>> appendAll(AppendToStreams input) {
    return AppendOutcomes.results(tryAppendAll(input));
  }

  @Override
  public CompletionStage<AppendAllOutcome> tryAppendAll(AppendToStreams input) {
    requireNonNull(input, "input");
    return Stages.unwrapped(sendAll(input));
  }

  private CompletionStage<AppendAllOutcome> sendAll(AppendToStreams given) {
    AppendToStreams input = QueryTypes.named(given, codec.serializer());
    if (!upcastAppends.affect(input)) {
      return severalAppends.tryAppendAll(input);
    }
    EventCodec caching = codec.forOneAppend();
    return upcastAppends.tryAppendAll(
        input, (sent, left) -> new SeveralAppends(appendsWithin(caching, left)).tryAppendAll(sent));
  }

  @Override
  public CompletionStage<ReadStreamResult> readStream(String streamId, ReadStreamOptions options) {
    return Stages.unwrapped(reads.readStream(streamId, options, OptionalLong.empty()));
  }

  @Override
  public CompletionStage<ReadStreamResult> readStream(
      String streamId, ReadStreamOptions options, long pageBytes) {
    return Stages.unwrapped(reads.readStream(streamId, options, OptionalLong.of(pageBytes)));
  }

  @Override
  public CompletionStage<Optional<StreamDomainEvent<?>>> readLastEvent(
      String streamId, ReadConsistency consistency) {
    return Stages.unwrapped(reads.readLastEvent(streamId, consistency));
  }

  @Override
  public Source<StreamDomainEvent<?>, NotUsed> streamEvents(
      String streamId, ReadStreamOptions options) {
    return reads.streamEvents(streamId, options);
  }

  @Override
  public Source<StreamDomainEvent<?>, NotUsed> subscribeToStream(
      String streamId, long fromVersion) {
    return reads.subscribeToStream(streamId, fromVersion);
  }

  @Override
  public Source<FeedEvent, NotUsed> subscribeAll(FeedFilter filter, FeedOffset from) {
    return feed.subscribeAll(filter, from);
  }

  @Override
  public Source<FeedEvent, NotUsed> readAll(FeedFilter filter, FeedOffset from) {
    return feed.readAll(filter, from);
  }

  @Override
  public CompletionStage<Optional<Instant>> findLatest(
      FeedFilter filter, Instant before, int events) {
    return feed.findLatest(filter, before, events);
  }

  @Override
  public CompletionStage<FeedOffset> findOffset(FeedOffset from) {
    return feed.findOffset(from);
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
    return checkedInfo(streamId, consistency, info -> StreamInfos.described(streamId, info));
  }

  @Override
  public CompletionStage<Void> saveSnapshot(StreamSnapshot<?> snapshot) {
    requireNonNull(snapshot, "snapshot");
    return time.limited(
        snapshot.streamId(), snapshots.save(snapshot), UnknownOutcomeException::new);
  }

  @Override
  public CompletionStage<Optional<StreamSnapshot<?>>> readSnapshot(
      StreamInfo stream, String name, int schemaVersion) {
    requireNonNull(stream, "stream");
    requireNonNull(name, "name");
    return time.limited(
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
    return time.answered(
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
    return change(streamId, new StreamChange.SetMetadata(metadata), ExpectedVersion.any());
  }

  @Override
  public StoreSubjects subjects() {
    SubjectEncryption encryption = codec.encryption();
    if (encryption == null) {
      throw new IllegalStateException(
          "this store encrypts nothing for subjects: start it with EventStoreBuilder.encryption");
    }
    return new StoreSubjects(encryption, feed, limits, time);
  }

  boolean hasSubjects() {
    return codec.encryption() != null;
  }

  @Override
  public CompletionStage<Void> ready() {
    return callTimeout == null ? RetryUntilReady.throughSetup(streams, this::askReady) : askReady();
  }

  private CompletionStage<Void> askReady() {
    String timeoutText =
        callTimeout == null
            ? settings.section() + ".append-timeout"
            : String.format(Locale.ROOT, "%,d ms", appendTimeout.toMillis());
    CompletionStage<Void> ready = RetryUntilReady.ask(streams, clocks, appendTimeout, timeoutText);
    SubjectEncryption encryption = codec.encryption();
    return encryption == null
        ? ready
        : time.limited(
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
    CompletionStage<StreamInfo> changed =
        checked(() -> {
          reject(streamId, limits.checkStreamId(streamId));
          reject(streamId, limits.checkExpectedVersion(expectedVersion));
          reject(streamId, limits.checkChange(change, expectedVersion));
          return changes
              .change(streamId, change, expectedVersion)
              .thenApply(reply -> {
                if (reply instanceof StreamReply.Info info) {
                  return StreamInfos.described(streamId, info);
                }
                throw Refusals.of(streamId, reply);
              });
        });
    return Stages.unwrapped(changed);
  }

  private <T> CompletionStage<T> checkedInfo(
      String streamId, ReadConsistency consistency, Function<StreamReply.Info, T> answer) {
    requireNonNull(streamId, "streamId");
    requireNonNull(consistency, "consistency");
    CompletionStage<T> answered =
        time.answered(
            streamId,
            () -> {
              reject(streamId, limits.checkStreamId(streamId));
              return infos.info(streamId, consistency).thenApply(answer);
            });
    return Stages.unwrapped(answered);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static io.holdfast.internal.eventstore.Refusals.checked;
import static io.holdfast.internal.eventstore.Refusals.reject;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.FailureKind;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.DecodedSources.Ready;
import io.holdfast.internal.feed.common.FeedInterruptedException;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.query.StreamReader.FeedItem;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import java.time.Duration;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.javadsl.RestartSource;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Endless sources of events, which store no progress, unlike durable subscriptions. Each event is
 * {@code Ready} to decode: its keys are loaded. After a storage failure, a source continues where
 * it was. It fails if it meets damage. Thread-safe.
 */
final class Subscriptions {
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

  /**
   * The backoff begins again at its minimum when a source has run for five seconds. With Pekko's
   * default, here 100 ms, it would seldom grow: an attempt often takes longer than that to fail.
   */
  static final RestartSettings BACKOFF =
      RestartSettings.create(Duration.ofMillis(100), MAX_BACKOFF, /* randomFactor= */ 0.2)
          .withMaxRestarts(Integer.MAX_VALUE, Duration.ofSeconds(5));

  private final Streams streams;
  private final DecodedSources sources;
  private final StreamInfos infos;
  private final StreamLimits limits;
  private final InstantSource clock;
  private final RestartSettings restarts;

  Subscriptions(
      Streams streams,
      DecodedSources sources,
      StreamInfos infos,
      StreamLimits limits,
      InstantSource clock) {
    this.streams = streams;
    this.sources = sources;
    this.infos = infos;
    this.limits = limits;
    this.clock = clock;
    this.restarts = BACKOFF.withRestartOn(this::isTransient);
  }

  private boolean isTransient(Throwable failure) {
    return !FailureKind.of(failure).isFinal() && !streams.hasEnded();
  }

  /** The events of one stream from a version on. */
  Source<Ready<VersionedEvent>, NotUsed> toStream(String streamId, long fromVersion) {
    return Source.lazySource(() -> new StreamRun(streamId, fromVersion).events())
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  /** One run of a subscription. A failure of {@link #begin} ends it; later ones may restart it. */
  private final class StreamRun {
    private final String streamId;
    private final long fromVersion;
    private volatile boolean begun;
    private volatile long nextVersion;
    private volatile long oldestMillis; // What maxAge kept when the subscription began.

    StreamRun(String streamId, long fromVersion) {
      this.streamId = streamId;
      this.fromVersion = fromVersion;
    }

    Source<Ready<VersionedEvent>, NotUsed> events() {
      return RestartSource.onFailuresWithBackoff(
              restarts.withRestartOn(failure -> begun && isTransient(failure)),
              () -> sources.withKeys(streams.stored().live(streamId, this::from), event -> event))
          .map(
              event -> {
                nextVersion = event.item().version() + 1;
                return event;
              })
          .filter(event -> event.item().event().timestampMillis() >= oldestMillis);
    }

    private CompletionStage<Long> from() {
      return begun ? CompletableFuture.completedFuture(nextVersion) : checked(this::begin);
    }

    private CompletionStage<Long> begin() {
      reject(streamId, limits.checkStreamId(streamId));
      reject(streamId, limits.checkRange(fromVersion, OptionalLong.empty()));
      return infos
          .info(streamId, ReadConsistency.OWNER)
          .thenApply(
              info -> {
                nextVersion = Math.max(fromVersion, KeptEvents.firstVersion(info));
                oldestMillis = KeptEvents.oldestMillis(info.metadata(), clock.instant());
                begun = true;
                return nextVersion;
              });
    }
  }

  /** The events of all streams after an offset. */
  Source<Ready<FeedItem>, NotUsed> toAll(FeedFilter filter, FeedOffset from) {
    return Source.lazyCompletionStageSource(
            () -> {
              // An offset that needs no resolving can be used without storage, so the source may
              // start before storage is available.
              CompletionStage<FeedOffset> begin =
                  FeedPosition.of(from).isKnown()
                      ? CompletableFuture.completedFuture(from)
                      : streams.stored().find(from);
              return begin.thenApply(offset -> subscribed(filter, offset));
            })
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  private Source<Ready<FeedItem>, NotUsed> subscribed(FeedFilter filter, FeedOffset begin) {
    AtomicReference<FeedOffset> next = new AtomicReference<>(begin);
    return RestartSource.onFailuresWithBackoff(restarts, () -> subscribedOnce(filter, next))
        .map(
            ready -> {
              next.set(ready.item().offset());
              return ready;
            });
  }

  /**
   * Follows the feed until it fails.
   *
   * @param next where a restart begins: after the last delivered event. With a filter, the feed may
   *     fail far beyond that event. The offset then skips ahead, so that the gap is not read again
   */
  private Source<Ready<FeedItem>, NotUsed> subscribedOnce(
      FeedFilter filter, AtomicReference<FeedOffset> next) {
    FeedOffset begin = requireNonNull(next.get());
    AtomicReference<FeedOffset> lastRead = new AtomicReference<>(begin);
    Source<FeedItem, NotUsed> items =
        streams
            .stored()
            .subscribeAll(filter, begin)
            .map(
                item -> {
                  lastRead.set(item.offset());
                  return item;
                });
    // RetryNotice tells the reader of such failures, which the restart would hide from it.
    // An attempt that has moved the offset has not held the reader up.
    Predicate<Throwable> holdsUpReader = cause -> isTransient(cause) && begin.equals(next.get());
    return sources
        .withKeys(items, FeedItem::event)
        .mapError(
            FeedInterruptedException.class,
            failure -> {
              // If the two differ, events that were read still wait for keys, so skip nothing.
              next.compareAndSet(lastRead.get(), failure.offset());
              return failure;
            })
        .via(new RetryNotice<Ready<FeedItem>>(holdsUpReader, MAX_BACKOFF));
  }
}

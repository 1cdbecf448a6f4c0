// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import static io.holdfast.internal.eventstore.calls.Refusals.checked;
import static io.holdfast.internal.eventstore.calls.Refusals.reject;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.errors.FailureKind;
import io.holdfast.internal.eventstore.reading.DecodedSources.Ready;
import io.holdfast.internal.feed.common.FeedInterruptedException;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.pekko.PortableCalls;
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
 * Creates the endless sources behind {@code subscribeToStream} and {@code subscribeAll}. Unlike
 * durable subscriptions, they store no progress. After a transient storage failure, a source
 * restarts with backoff after its last delivered event. It fails if it meets damaged data.
 *
 * <p>Events are emitted with their encryption keys loaded, but not yet decoded. Thread-safe.
 */
public final class Subscriptions {
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

  /**
   * Restarts are unlimited; {@code withMaxRestarts} only sets how long a source must run before the
   * backoff is reset. With Pekko's default, here 100 ms, it would seldom grow: an attempt often
   * takes longer than that to fail.
   */
  static final RestartSettings BACKOFF =
      RestartSettings.create(Duration.ofMillis(100), MAX_BACKOFF, /* randomFactor= */ 0.2)
          .withMaxRestarts(Integer.MAX_VALUE, Duration.ofSeconds(5));

  private final Streams streams;
  private final DecodedSources sources;
  private final StreamInfos infos;
  private final StreamLimits limits;
  private final InstantSource clock;

  public Subscriptions(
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
    private volatile long oldestMillis; // The limit of maxAge when the subscription began.

    StreamRun(String streamId, long fromVersion) {
      this.streamId = streamId;
      this.fromVersion = fromVersion;
    }

    Source<Ready<VersionedEvent>, NotUsed> events() {
      return RestartSource.onFailuresWithBackoff(
              PortableCalls.restartOn(BACKOFF, failure -> begun && isTransient(failure)),
              this::followOnce)
          .map(event -> {
            nextVersion = event.item().version() + 1;
            return event;
          })
          .filter(event -> event.item().event().timestampMillis() >= oldestMillis);
    }

    private Source<Ready<VersionedEvent>, NotUsed> followOnce() {
      return sources.withKeys(streams.stored().live(streamId, this::startVersion), event -> event);
    }

    private CompletionStage<Long> startVersion() {
      return begun ? CompletableFuture.completedFuture(nextVersion) : checked(this::begin);
    }

    private CompletionStage<Long> begin() {
      reject(streamId, limits.checkStreamId(streamId));
      reject(streamId, limits.checkRange(fromVersion, OptionalLong.empty()));
      return infos
          .info(streamId, ReadConsistency.OWNER)
          .thenApply(info -> {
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
            () -> resolve(filter, from).thenApply(offset -> followWithRestarts(filter, offset)))
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  /**
   * Resolves an offset such as "now". A plain position needs no read, and so no available storage.
   */
  private CompletionStage<FeedOffset> resolve(FeedFilter filter, FeedOffset from) {
    boolean isKnown = FeedPosition.of(from).isKnown();
    return isKnown ? CompletableFuture.completedFuture(from) : streams.stored().find(filter, from);
  }

  private Source<Ready<FeedItem>, NotUsed> followWithRestarts(FeedFilter filter, FeedOffset begin) {
    AtomicReference<FeedOffset> resumeAt = new AtomicReference<>(begin);
    return RestartSource.onFailuresWithBackoff(
            PortableCalls.restartOn(BACKOFF, this::isTransient),
            () -> followUntilFailure(filter, resumeAt))
        .map(ready -> {
          resumeAt.set(ready.item().offset());
          return ready;
        });
  }

  /**
   * Reads until a failure, and updates {@code resumeAt} for the restart. With a filter, the feed
   * may fail far beyond the last delivered event. The restart then skips that stretch.
   */
  private Source<Ready<FeedItem>, NotUsed> followUntilFailure(
      FeedFilter filter, AtomicReference<FeedOffset> resumeAt) {
    FeedOffset begin = requireNonNull(resumeAt.get());
    AtomicReference<FeedOffset> lastRead = new AtomicReference<>(begin);
    Source<FeedItem, NotUsed> items =
        streams
            .stored()
            .subscribeAll(filter, begin)
            .map(item -> {
              lastRead.set(item.offset());
              return item;
            });
    // The restart hides failures, so RetryNotice tells the reader of those without any progress.
    Predicate<Throwable> isStuck = cause -> isTransient(cause) && begin.equals(resumeAt.get());
    return sources
        .withKeys(items, FeedItem::event)
        .mapError(
            FeedInterruptedException.class,
            failure -> {
              // Skip ahead only if no event that was read is still waiting for its keys.
              resumeAt.compareAndSet(lastRead.get(), failure.offset());
              return failure;
            })
        .via(new RetryNotice<Ready<FeedItem>>(isStuck, MAX_BACKOFF));
  }
}

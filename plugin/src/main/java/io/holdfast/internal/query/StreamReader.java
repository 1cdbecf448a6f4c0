// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.SizeBound;
import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventOutlines;
import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.cassandra.session.ReadAhead;
import io.holdfast.internal.cassandra.session.ReadBudget.Use;
import io.holdfast.internal.cassandra.table.PageSize;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.feed.FeedRow;
import io.holdfast.internal.serialization.GzipPayloads;
import io.holdfast.internal.settings.FormerSettings;
import io.holdfast.internal.settings.Section;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Reads the events of event store streams page by page, from any node and without any load on the
 * stream's actor. Thread-safe.
 *
 * <p>The caller limits a read to a version that the stream's owner has acknowledged. All events up
 * to there are settled and cannot vanish. Events above that version are never read.
 */
public final class StreamReader implements StoredStreams {
  /**
   * A range of versions of a stream.
   *
   * @param fromVersion the lowest version, inclusive, from 1
   * @param toVersion the highest version, inclusive; at most a version that the stream's owner has
   *     acknowledged
   * @param reverse whether to begin with the highest version
   * @param oldestMillis the earliest timestamp to include, in milliseconds since 1970
   * @param filter selects events by type and tags; {@code null} for all
   * @param sizes what is known of the stream's rows
   */
  public record Range(
      long fromVersion,
      long toVersion,
      boolean reverse,
      long oldestMillis,
      @Nullable BiPredicate<String, Set<String>> filter,
      SizeBound sizes) {
    /** A range with all events of any age. */
    public static Range of(long fromVersion, long toVersion, boolean reverse) {
      return new Range(fromVersion, toVersion, reverse, Long.MIN_VALUE, null, SizeBound.NONE);
    }

    /** This range, with a limit for its rows. */
    public Range with(SizeBound known) {
      return new Range(fromVersion, toVersion, reverse, oldestMillis, filter, known);
    }

    /** Whether the range includes the event of every version. */
    private boolean isWhole() {
      return oldestMillis == Long.MIN_VALUE && filter == null;
    }

    /** The part of the range that contains its first events, if every version has an event. */
    public Range first(long events) {
      boolean isEmpty = toVersion < fromVersion; // and the difference may be too large for a long
      if (isEmpty || !isWhole() || toVersion - fromVersion < events) {
        return this;
      }
      return reverse
          ? of(toVersion - events + 1, toVersion, true).with(sizes)
          : of(fromVersion, fromVersion + events - 1, false).with(sizes);
    }

    /** Whether the range includes an event at one of its versions. */
    public boolean includes(long timestampMillis, String type, Set<String> tags) {
      return timestampMillis >= oldestMillis && (filter == null || filter.test(type, tags));
    }
  }

  /**
   * An event with its version.
   *
   * @param version the event's version in its stream, from 1
   */
  public record VersionedEvent(long version, RecordedEvent event) {}

  /**
   * Events from the beginning of a range.
   *
   * @param continueFrom the next {@code fromVersion} (when reading backwards, the next {@code
   *     toVersion}); empty if the range has no more events
   * @param goneTo events up to here were deleted during the read; 0 for none
   */
  public record Page(List<VersionedEvent> events, OptionalLong continueFrom, long goneTo) {}

  /**
   * An event of the feed.
   *
   * @param offset the offset after the event
   */
  public record FeedItem(String streamId, VersionedEvent event, FeedOffset offset) {}

  /** Fails reads that the end of the actor system would leave without an answer. */
  public interface End {
    <T> CompletableFuture<T> guard(CompletableFuture<T> read);
  }

  private final CassandraStorage storage;
  private final End end;
  private final Feed feed;
  private final SettledEvents settled;
  private final int pageSize;
  private final Executor executor;

  /**
   * @param store the path of the store's sections in the system's configuration
   */
  public StreamReader(ClassicActorSystemProvider system, String store) {
    this(system, store, CompletableFuture::toCompletableFuture);
  }

  /** A reader for applications, whose pages and offsets must always complete. */
  public StreamReader(ClassicActorSystemProvider system, String store, End end) {
    this.storage = CassandraStorage.of(system, store);
    this.feed = Feed.get(system, store);
    Section sections = Section.ofStore(system.classicSystem().settings().config(), store);
    this.settled =
        new SettledEvents(
            system.classicSystem(), storage, QuerySettings.of(sections), Clocks.system());
    this.pageSize =
        FormerSettings.advanced(sections, "event-store").integer("page-size", 1, 10_000);
    this.end = end;
    this.executor = system.classicSystem().dispatcher();
  }

  /** The most rows in a page of events. */
  public int pageSize() {
    return pageSize;
  }

  @Override
  public CompletionStage<Page> readPage(String streamId, Range range, int limit, long maxBytes) {
    return end.guard(
        readPage(streamId, range, limit, maxBytes, GzipPayloads::expandedSize)
            .exceptionallyComposeAsync(CompletableFuture::failedFuture, executor)
            .toCompletableFuture());
  }

  /**
   * The first events of the range; at least one if the range has any.
   *
   * @param limit the maximum number of events, from 1
   * @param maxBytes the maximum size of the events, as {@link EventData#sizeInBytes} counts
   * @return completes on the actor system's dispatcher
   */
  public CompletionStage<Page> readStored(String streamId, Range range, int limit, long maxBytes) {
    return readPage(streamId, range, limit, maxBytes, EventData::sizeInBytes);
  }

  private CompletionStage<Page> readPage(
      String streamId, Range range, int limit, long maxBytes, ToLongFunction<EventData> sizeOf) {
    return new CollectedRead(
            storage.readBudget(),
            () -> storage.eventPages(streamId, rows(range, limit)),
            () -> new PageBuilder(range, limit, maxBytes, sizeOf),
            PageSize.held(1, Math.min(maxBytes, Integer.MAX_VALUE)),
            executor)
        .read();
  }

  /**
   * Passes events to a visitor, from the highest version down, until it returns false.
   *
   * @param fromVersion the lowest version, inclusive
   * @param toVersion the highest version, inclusive; at most a version that the stream's owner has
   *     acknowledged
   * @return completes on any thread
   */
  public CompletionStage<Void> visit(
      String streamId, long fromVersion, long toVersion, EventOutlines.Visitor visitor) {
    return storage
        .with(tables -> tables.events().outlines().visit(streamId, fromVersion, toVersion, visitor))
        .thenCompose(
            rest ->
                rest < fromVersion
                    ? CompletableFuture.completedFuture(null)
                    : visitWhole(streamId, Range.of(fromVersion, rest, true), visitor));
  }

  /** Reads whole rows, also those of earlier builds. Fails if events are missing. */
  private CompletionStage<Void> visitWhole(
      String streamId, Range range, EventOutlines.Visitor visitor) {
    return open(streamId, range, Use.byNode())
        .thenCompose(
            pages ->
                visit(
                    streamId,
                    pages,
                    event -> {
                      EventData data = event.event().data();
                      return visitor.visit(event.version(), data.id(), data.type(), data.tags());
                    }));
  }

  private CompletionStage<Void> visit(
      String streamId, ReadAhead<EventRow> pages, Predicate<VersionedEvent> visitor) {
    return visitNext(streamId, pages, visitor).whenComplete((done, failure) -> pages.close());
  }

  private CompletionStage<Void> visitNext(
      String streamId, ReadAhead<EventRow> pages, Predicate<VersionedEvent> visitor) {
    return pages
        .next()
        .thenComposeAsync(
            rows -> {
              boolean more =
                  rows.isPresent()
                      && rows.get().stream().allMatch(row -> visitor.test(toEvent(streamId, row)));
              return more
                  ? visitNext(streamId, pages, visitor)
                  : CompletableFuture.completedFuture(null);
            },
            executor);
  }

  @Override
  public Source<VersionedEvent, NotUsed> read(
      String streamId, Supplier<CompletionStage<Range>> range) {
    return PageSource.of(
        () ->
            range
                .get()
                .thenCompose(
                    known ->
                        open(streamId, known, Use.byConsumer())
                            .thenApply(pages -> new Reading(streamId, pages))),
        Reading::next,
        reading -> reading.pages().close());
  }

  /** One run of a source. */
  private record Reading(String streamId, ReadAhead<EventRow> pages) {
    CompletionStage<Optional<List<VersionedEvent>>> next() {
      return pages
          .next()
          .thenApply(
              page -> page.map(rows -> rows.stream().map(row -> toEvent(streamId, row)).toList()));
    }
  }

  /**
   * All events from a version on, including future ones. The source does not end. It asks no stream
   * owner, so events that are not settled are held back.
   *
   * @param fromVersion provides the first version for each run
   */
  @Override
  public Source<VersionedEvent, NotUsed> live(
      String streamId, Supplier<CompletionStage<Long>> fromVersion) {
    return settled.live(streamId, fromVersion, Long.MAX_VALUE).map(row -> toEvent(streamId, row));
  }

  @Override
  public CompletionStage<Optional<Instant>> findLatest(
      FeedFilter filter, Instant before, int events) {
    return end.guard(
        Stages.on(executor, feed.findLatest(filter, before, events)).toCompletableFuture());
  }

  @Override
  public CompletionStage<FeedOffset> find(FeedOffset from) {
    return end.guard(Stages.on(executor, feed.find(from)).toCompletableFuture());
  }

  @Override
  public Source<FeedItem, NotUsed> subscribeAll(FeedFilter filter, FeedOffset from) {
    return feed.live(filter, from).via(new MapConcat<>(StreamReader::items));
  }

  @Override
  public Source<FeedItem, NotUsed> readAll(FeedFilter filter, FeedOffset from) {
    return feed.current(filter, from).via(new MapConcat<>(StreamReader::items));
  }

  /** Other persistent actors may use the same tables. Their events are skipped. */
  private static List<FeedItem> items(FeedRow item) {
    EventRow row = item.row();
    return row.content() instanceof StreamEvent
        ? List.of(
            new FeedItem(row.persistenceId(), toEvent(row.persistenceId(), row), item.offset()))
        : List.of();
  }

  private CompletionStage<ReadAhead<EventRow>> open(String streamId, Range range, Use use) {
    return storage.readEvents(streamId, rows(range, Long.MAX_VALUE), use);
  }

  private EventPages.Range rows(Range range, long limit) {
    return new EventPages.Range(
        range.fromVersion(),
        range.toVersion(),
        range.isWhole() ? limit : Long.MAX_VALUE,
        pageSize(),
        range.reverse(),
        row -> range.includes(row.timestampMillis(), row.type(), row.tags()),
        range.sizes());
  }

  static VersionedEvent toEvent(String streamId, EventRow row) {
    if (row.content() instanceof StreamEvent stream) {
      return new VersionedEvent(
          row.sequenceNr(),
          new RecordedEvent(stream.data(), row.timestampMillis(), stream.transaction()));
    }
    throw new IllegalArgumentException(
        "event %s of '%s' was written by a persistent actor of its own, not by an event store; give streams other ids than persistent actors"
            .formatted(row.sequenceNr(), streamId));
  }
}

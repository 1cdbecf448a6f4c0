// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import com.typesafe.config.Config;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.SubjectKeyStorage;
import io.holdfast.internal.cassandra.events.EventOutlines;
import io.holdfast.internal.cassandra.events.EventOutlines.Skipped;
import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.memory.ReadAhead;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.table.PageSize;
import io.holdfast.internal.criteria.QueryItem;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.feed.paging.FeedRow;
import io.holdfast.internal.feed.search.RowSearch;
import io.holdfast.internal.feed.search.SearchPage;
import io.holdfast.internal.feed.search.SearchQuery;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.serialization.GzipPayloads;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.internal.serialization.SubjectKeyStore;
import io.holdfast.internal.settings.Section;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.TypedPayload;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Reads stored events directly from Cassandra: ranges of one stream, page by page, and the feed of
 * all streams. It works on any node, and puts no load on the stream's actor. An instance reads
 * either the event store's events or those of persistent actors. Thread-safe.
 *
 * <p>It must deliver only <em>settled</em> events, which can no longer vanish in a takeover of
 * their stream. So a caller must end its {@link Range} at an acknowledged version. For reads
 * without one, {@link SettledEvents} or the {@link Feed} finds a safe end.
 */
public final class StreamReader implements StoredStreams {
  /**
   * A range of versions of a stream.
   *
   * @param fromVersion the lowest version, inclusive, from 1
   * @param toVersion the highest version, inclusive
   * @param reverse whether to begin with the highest version
   * @param oldestMillis the earliest timestamp to include, in milliseconds since 1970
   * @param filter selects events that match one of its items; {@code null} for all
   * @param sizes a known limit for the size of the stream's rows
   */
  public record Range(
      long fromVersion,
      long toVersion,
      boolean reverse,
      long oldestMillis,
      @Nullable List<QueryItem> filter,
      SizeBound sizes) {
    /** A range with all events of any age. */
    public static Range of(long fromVersion, long toVersion, boolean reverse) {
      return new Range(fromVersion, toVersion, reverse, Long.MIN_VALUE, null, SizeBound.NONE);
    }

    public Range with(SizeBound known) {
      return new Range(fromVersion, toVersion, reverse, oldestMillis, filter, known);
    }

    private Range from(long version) {
      return new Range(version, toVersion, reverse, oldestMillis, filter, sizes);
    }

    /** The rest of the range, from a page's {@link Page#continueFrom}. */
    public Range continuedAt(long version) {
      return reverse
          ? new Range(fromVersion, version, reverse, oldestMillis, filter, sizes)
          : from(version);
    }

    public boolean isUnfiltered() {
      return oldestMillis == Long.MIN_VALUE && filter == null;
    }

    /** The part of the range that contains its first events, if every version has an event. */
    public Range first(long events) {
      boolean isEmpty = toVersion < fromVersion; // and the difference may be too large for a long
      if (isEmpty || !isUnfiltered() || toVersion - fromVersion < events) {
        return this;
      }
      return reverse
          ? of(toVersion - events + 1, toVersion, reverse).with(sizes)
          : of(fromVersion, fromVersion + events - 1, reverse).with(sizes);
    }

    /** Whether the range includes an event at one of its versions. */
    public boolean includes(long timestampMillis, String type, Set<String> tags) {
      return timestampMillis >= oldestMillis
          && (filter == null || filter.stream().anyMatch(item -> item.matches(type, tags)));
    }
  }

  /**
   * An event with its version. Only a persistent actor's event has {@code payloads}, which Pekko
   * deserializes asynchronously, and an {@code origin}.
   */
  public record VersionedEvent(
      long version,
      RecordedEvent event,
      @Nullable CompletableFuture<List<TypedPayload>> payloads,
      @Nullable Origin origin) {
    /** An actor's event before the event adapters. */
    public record Origin(SerializedObject stored, CompletableFuture<Object> object) {}

    public VersionedEvent(long version, RecordedEvent event) {
      this(version, event, null, null);
    }
  }

  /**
   * Events from the beginning of a range.
   *
   * @param continueFrom the next {@code fromVersion} (when reading backwards, the next {@code
   *     toVersion}); empty if the range has no more events
   * @param foundDeletedTo events up to this version were found deleted during the read; 0 for none
   * @param expiredTo the highest version that the read has passed over for its age; 0 for none
   */
  public record Page(
      List<VersionedEvent> events, OptionalLong continueFrom, long foundDeletedTo, long expiredTo) {
    /** This page, if the read has also found these versions deleted and expired. */
    public Page after(long deleted, long expired) {
      return new Page(
          events, continueFrom, Math.max(foundDeletedTo, deleted), Math.max(expiredTo, expired));
    }
  }

  /** The versions of a stream, and the properties that its actor has stored. */
  public record Extent(
      long deletedTo, long version, @Nullable String properties, Truncation truncation) {}

  /** An event of the feed, with the offset after it. */
  public record FeedItem(String streamId, VersionedEvent event, FeedOffset offset) {}

  /** Fails a read if the actor system terminates before it has completed. */
  public interface End {
    <T> CompletableFuture<T> guard(CompletableFuture<T> read);
  }

  private final CassandraStorage storage;
  private final End end;
  private final Feed feed;
  private final SubjectKeyStore subjectKeys;
  private final RowSearch search;
  private final SettledEvents settled;
  private final RowEvents decoder; // Accepts either the event store's rows or actors'.
  private final BlindSpots blindSpots; // Notices filters that match only the other kind.
  private final int pageSize;
  private final Executor executor;

  public StreamReader(ClassicActorSystemProvider system, String store) {
    this(system, store, /* end= */ CompletableFuture::toCompletableFuture); // no guard
  }

  /** A reader whose reads complete even if the actor system terminates, as applications need. */
  public StreamReader(ClassicActorSystemProvider system, String store, End end) {
    this(system, store, end, new RowEvents(/* actors= */ null));
  }

  private StreamReader(ClassicActorSystemProvider system, String store, End end, RowEvents events) {
    this.storage = CassandraStorage.of(system, store);
    this.feed = Feed.get(system, store);
    Section sections = Section.ofStore(system.classicSystem().settings().config(), store);
    QuerySettings settings = QuerySettings.of(sections);
    this.settled = new SettledEvents(system.classicSystem(), storage, settings, Clocks.system());
    this.pageSize = settings.pageSize();
    this.end = end;
    this.subjectKeys = new SubjectKeyStorage(system, store);
    this.search = new RowSearch(system.classicSystem(), storage);
    this.executor = system.classicSystem().dispatcher();
    this.decoder = events;
    this.blindSpots = new BlindSpots(system.classicSystem(), feed, events);
  }

  /** A reader for operators, of an event store's events and those of actors, as they are stored. */
  public static StreamReader ofAll(ClassicActorSystemProvider system, String store, End end) {
    return new StreamReader(
        system, store, end, new RowEvents(/* actors= */ null, /* takesAll= */ true));
  }

  /**
   * A reader of the events of persistent actors.
   *
   * @param adapter gets each event that the journal's adapters give, with the stored manifest
   */
  public static StreamReader ofActors(
      ActorSystem system, String store, End end, BiFunction<Object, String, List<?>> adapter) {
    Config config = system.settings().config();
    String journal = QuerySettings.of(Section.ofStore(config, store)).writePlugin();
    EventEnvelopes pekko = new EventEnvelopes(system, Section.pluginOf(config, store, journal));
    return new StreamReader(system, store, end, RowEvents.ofActors(pekko, adapter));
  }

  /** The stream's range of settled versions, read from storage without asking its actor. */
  public CompletionStage<Extent> extent(String streamId) {
    return end.guard(
        Stages.on(executor, settled.whole(streamId))
            .thenApply(all ->
                new Extent(all.deletedTo(), all.sequenceNr(), all.properties(), all.truncation()))
            .toCompletableFuture());
  }

  public SubjectKeyStore subjectKeys() {
    return subjectKeys;
  }

  /** The most rows in a page of events. */
  public int pageSize() {
    return pageSize;
  }

  @Override
  public CompletionStage<Page> readPage(String streamId, Range range, int limit, long maxBytes) {
    return end.guard(
        collect(streamId, range, limit, maxBytes, GzipPayloads::expandedSize)
            // Only moves a failure to the dispatcher.
            .exceptionallyComposeAsync(CompletableFuture::failedFuture, executor)
            .toCompletableFuture());
  }

  /**
   * Like {@link #readPage}, but it counts compressed sizes, and has no {@link End} as a guard.
   *
   * @param maxBytes the maximum size of the events, as {@link EventData#sizeInBytes} counts
   * @return completes on the actor system's dispatcher
   */
  public CompletionStage<Page> readStored(String streamId, Range range, int limit, long maxBytes) {
    return collect(streamId, range, limit, maxBytes, EventData::sizeInBytes);
  }

  /** The first version of the range that may be unexpired, or the version after the range. */
  public CompletionStage<Long> afterExpired(String streamId, Range range) {
    return skipExpired(streamId, range).thenApply(Skipped::next);
  }

  /**
   * Skips the events beyond {@code maxAge} at the start of a long range, without reading them all.
   */
  private CompletionStage<Skipped> skipExpired(String streamId, Range range) {
    boolean isLong =
        range.toVersion() > pageSize && range.toVersion() - pageSize >= range.fromVersion();
    return isLong && !range.reverse() && range.oldestMillis() != Long.MIN_VALUE
        ? storage.skipOlder(streamId, range.fromVersion(), range.toVersion(), range.oldestMillis())
        : CompletableFuture.completedFuture(
            new Skipped(range.fromVersion(), /* foundDeletedTo= */ 0));
  }

  private CompletionStage<Page> collect(
      String streamId, Range range, int limit, long maxBytes, ToLongFunction<EventData> sizeOf) {
    return skipExpired(streamId, range)
        .thenCompose(skipped -> {
          long skippedTo = skipped.next() > range.fromVersion() ? skipped.next() - 1 : 0;
          return fill(streamId, range.from(skipped.next()), limit, maxBytes, sizeOf)
              .thenApply(page -> page.after(skipped.foundDeletedTo(), skippedTo));
        });
  }

  /** Collects one page within the node's memory budget for reads. */
  private CompletionStage<Page> fill(
      String streamId, Range range, int limit, long maxBytes, ToLongFunction<EventData> sizeOf) {
    long memoryOfFullPage = PageSize.held(/* rows= */ 1, Math.min(maxBytes, Integer.MAX_VALUE));
    LongAccumulator expiredTo = new LongAccumulator(Math::max, 0);
    EventPages.Range rows = rowRange(range, limit, expiredTo::accumulate);
    return new CollectedRead(
            storage.readBudget(),
            /* open= */ () -> storage.eventPages(streamId, rows),
            decoder,
            /* builders= */ () -> new PageBuilder(range, limit, maxBytes, sizeOf),
            memoryOfFullPage,
            executor)
        .read()
        .thenApply(page -> page.after(/* deleted= */ 0, expiredTo.get()));
  }

  /**
   * Passes events to a visitor, from the highest version down, until it returns false. Both
   * versions are inclusive. As far as possible, it reads only outlines: ids, types and tags.
   *
   * @return completes on any thread
   */
  public CompletionStage<Void> visit(
      String streamId, long fromVersion, long toVersion, EventOutlines.Visitor visitor) {
    return storage
        .with(tables -> tables.events().outlines().visit(streamId, fromVersion, toVersion, visitor))
        .thenCompose(unvisitedTo -> visitWhole(streamId, fromVersion, unvisitedTo, visitor));
  }

  /** Continues with whole rows where outlines are unavailable, as in old rows. Fails at a gap. */
  private CompletionStage<Void> visitWhole(
      String streamId, long from, long to, EventOutlines.Visitor visitor) {
    if (to < from) { // A finished visit passes 0.
      return CompletableFuture.completedFuture(null);
    }
    return readStored(streamId, Range.of(from, to, /* reverse= */ true), pageSize, PageSize.BYTES)
        .thenCompose(page -> {
          for (VersionedEvent event : page.events()) {
            EventData data = event.event().data();
            if (!visitor.visit(event.version(), data.id(), data.type(), data.tags())) {
              return CompletableFuture.completedFuture(null);
            }
          }
          return visitWhole(streamId, from, page.continueFrom().orElse(0), visitor);
        });
  }

  @Override
  public Source<VersionedEvent, NotUsed> read(
      String streamId, Supplier<CompletionStage<Range>> range) {
    return PageSource.of(
        () -> range.get().thenCompose(known -> openPages(streamId, known)),
        pages -> pages.next().thenApply(page -> page.map(this::decode)),
        ReadAhead::close);
  }

  private CompletionStage<ReadAhead<EventRow>> openPages(String streamId, Range range) {
    return afterExpired(streamId, range)
        .thenApply(next -> rowRange(range.from(next), Long.MAX_VALUE, _ -> {}))
        .thenCompose(rows -> storage.readEvents(streamId, rows, Use.byConsumer()));
  }

  private List<VersionedEvent> decode(List<EventRow> rows) {
    return rows.stream().map(decoder::of).toList();
  }

  /** Follows a stream without asking its actor. Events are held back until they are settled. */
  @Override
  public Source<VersionedEvent, NotUsed> live(
      String streamId, Supplier<CompletionStage<Long>> fromVersion) {
    return settled.live(streamId, fromVersion, Long.MAX_VALUE).map(decoder::of);
  }

  @Override
  public CompletionStage<Optional<Instant>> findLatest(
      FeedFilter filter, Instant before, int events) {
    return end.guard(
        Stages.on(executor, feed.findLatest(filter, before, events)).toCompletableFuture());
  }

  @Override
  public CompletionStage<SearchPage<Map.Entry<String, VersionedEvent>>> search(SearchQuery query) {
    return end.guard(
        Stages.on(executor, search.read(query))
            .thenApply(page ->
                page.with(
                    page.found().stream()
                        .filter(decoder::takes)
                        .map(row -> Map.entry(row.persistenceId(), decoder.of(row)))
                        .toList()))
            .toCompletableFuture());
  }

  @Override
  public CompletionStage<Optional<String>> blindSpot(FeedFilter filter) {
    return blindSpots.find(filter);
  }

  @Override
  public CompletionStage<FeedOffset> find(FeedOffset from) {
    return end.guard(Stages.on(executor, feed.find(from)).toCompletableFuture());
  }

  @Override
  public CompletionStage<FeedOffset> find(FeedFilter filter, FeedOffset from) {
    return end.guard(Stages.on(executor, feed.find(filter, from)).toCompletableFuture());
  }

  @Override
  public Source<FeedItem, NotUsed> subscribeAll(FeedFilter filter, FeedOffset from) {
    return items(filter, feed.live(filter, from));
  }

  @Override
  public Source<FeedItem, NotUsed> readAll(FeedFilter filter, FeedOffset from) {
    return items(filter, feed.current(filter, from));
  }

  private Source<FeedItem, NotUsed> items(FeedFilter filter, Source<FeedRow, NotUsed> rows) {
    // The feed has the rows of both actors and event stores. blindSpots records which it meets.
    Predicate<FeedRow> isOfOwnKind = blindSpots.taking(filter);
    return rows.via(
        new MapConcat<FeedRow, FeedItem>(
            row -> isOfOwnKind.test(row) ? List.of(itemOf(row)) : List.of()));
  }

  private FeedItem itemOf(FeedRow found) {
    return new FeedItem(found.row().persistenceId(), decoder.of(found.row()), found.offset());
  }

  /**
   * @param onExpired gets the version of each row that is left out for its age
   */
  private EventPages.Range rowRange(Range range, long limit, LongConsumer onExpired) {
    return new EventPages.Range(
        range.fromVersion(),
        range.toVersion(),
        range.isUnfiltered() ? limit : Long.MAX_VALUE, // A filter may skip any number of rows.
        pageSize(),
        range.reverse(),
        row -> {
          if (row.timestampMillis() < range.oldestMillis()) {
            onExpired.accept(row.sequenceNr());
          }
          return range.includes(row.timestampMillis(), row.type(), row.tags());
        },
        range.filter(),
        range.sizes());
  }
}

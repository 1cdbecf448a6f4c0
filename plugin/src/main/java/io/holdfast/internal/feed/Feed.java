// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ForeignOffsetException;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.SharedRead;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.DurableStateStorage;
import io.holdfast.internal.cassandra.Tables;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.feed.common.FeedSettings;
import io.holdfast.internal.feed.cursor.CursorSource;
import io.holdfast.internal.feed.cursor.LogCursor;
import io.holdfast.internal.feed.fetch.CopyReads;
import io.holdfast.internal.feed.fetch.EntryReads;
import io.holdfast.internal.feed.logs.FeedRange;
import io.holdfast.internal.feed.logs.FeedSnapshot;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.offset.SliceOffsets;
import io.holdfast.internal.feed.offset.StreamPlace;
import io.holdfast.internal.feed.paging.FeedPages;
import io.holdfast.internal.feed.paging.FeedRow;
import io.holdfast.internal.feed.paging.RemovedBatches;
import io.holdfast.internal.feed.paging.WantedEvents;
import io.holdfast.internal.feed.selection.EntryFilter;
import io.holdfast.internal.feed.selection.SeenStreams;
import io.holdfast.internal.feed.selection.SeenStreams.UnseenEvents;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.feed.start.LatestSearch;
import io.holdfast.internal.feed.start.MergedReads;
import io.holdfast.internal.feed.start.StartingPoint;
import io.holdfast.internal.feed.start.StreamGroups;
import io.holdfast.internal.feed.start.StreamReads;
import io.holdfast.internal.feed.start.TimestampSearch;
import io.holdfast.internal.feed.states.StateChange;
import io.holdfast.internal.feed.states.StateFilter;
import io.holdfast.internal.feed.states.StateReads;
import io.holdfast.internal.feed.summary.SoughtKeys;
import io.holdfast.internal.feed.verdicts.EntryVerdicts;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.notifications.NotificationReceiver;
import io.holdfast.internal.settings.Section;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The entry point to the feed, the sequence of all events of all streams in a store. Each writer
 * records its batches in a log of its own, and the feed merges these logs. An offset is therefore a
 * position in each log. The logs also say which durable states have changed. An actor system has
 * one {@code Feed} per store, so that its readers share caches. Thread-safe.
 *
 * <p>The feed delivers every acknowledged event, and no event that can vanish. Each stream's events
 * are delivered in order and without gaps the first time. A batch that is logged twice is delivered
 * once, unless the offset does not show whether the reader has had it.
 *
 * <p>A source can be run any number of times and reads only on demand. It fails with a {@link
 * StorageException}, or with an {@link IllegalArgumentException} if {@code journal.feed} is off,
 * the offset belongs to another store, or rows that it needs are deleted.
 *
 * <p>Each run resolves its offset to a {@link FeedRange} of log positions. {@link #logRows} finds
 * the wanted batches there, and {@link #pages} fetches their events. Two kinds of offsets need an
 * extra step first. {@link FeedOffset#streamsFirst} scans the stored streams. A merged offset,
 * which combines the offsets of several readers with different slices of the streams, first lets
 * each range of slices catch up with the end of the logs.
 */
public final class Feed {
  /** The most memory for shared pages of the logs, and again for those of copies. */
  private static final long MAX_SHARED_BYTES = 32 << 20;

  private final ExtendedActorSystem system;
  private final CassandraStorage storage;
  private final FeedSettings settings;
  private final Clocks clocks = Clocks.system();
  private final LogCache logs;
  private final LogCursor.Node node; // Shared by all cursors of this node.
  private final CopyReads copies; // Fetches events from the table event_copies.
  private final StateReads states;
  private final EntryReads reads; // Fetches events without a copy from their streams.
  private final Measurements measurements;

  /** The current ends of all logs. Readers that start at the same time share one read. */
  private final SharedRead<FeedSnapshot> logEnds;

  /** Fails all sources when this actor system terminates, even those that run in another one. */
  private final SharedKillSwitch systemEnd = KillSwitches.shared("holdfast-feed");

  private final boolean isEnabled;
  private final String enabledSetting;

  private Feed(ExtendedActorSystem system, String store) {
    Section sections = Section.ofStore(system.settings().config(), store);
    this.system = system;
    this.storage = CassandraStorage.of(system, store);
    this.settings = FeedSettings.of(sections);
    // The caches are in addition to the memory budget for reads.
    long sharedBytes = Math.min(MAX_SHARED_BYTES, storage.maxReadBytes() / 8);
    this.logs =
        new LogCache(
            storage, LogQueries.of(storage), settings, clocks, sharedBytes, this::forgetCopies);
    this.measurements = Measurements.get(system);
    this.copies =
        new CopyReads(storage, clocks, measurements, logs::readers, logs::lanes, sharedBytes);
    notifyOfRows(logs, system, storage);
    EntryVerdicts verdicts = new EntryVerdicts(storage, clocks, settings.settleDelay());
    this.node = new LogCursor.Node(logs, verdicts, settings, clocks, measurements);
    this.logEnds = new SharedRead<>(() -> FeedSnapshot.atPresent(storage, logs));
    this.states =
        new StateReads(
            system, storage, new DurableStateStorage(system, store), logs, settings, clocks);
    this.reads = new EntryReads(storage, clocks, settings.maxParallelReads());
    this.isEnabled = sections.flag("journal.feed");
    this.enabledSetting = sections.pathOf("journal.feed");
    system
        .getWhenTerminated()
        .thenRunAsync(
            () ->
                systemEnd.abort(
                    new StorageException(
                        "the feed cannot be read: actor system '%s' has ended"
                            .formatted(system.name()),
                        StorageException.Effect.NONE)),
            SharedThreads.workers());
  }

  /**
   * Connects the cache to the log rows that this node writes, and to other nodes' notifications.
   */
  public static void notifyOfRows(LogCache logs, ActorSystem system, CassandraStorage storage) {
    storage.onLogRow(logs::written);
    logs.firstReader()
        .thenRun(() -> NotificationReceiver.start(system, storage.keyspace(), logs::notified));
  }

  private void forgetCopies() {
    copies.clear();
  }

  /** The feed of the store at this path of the system's configuration. */
  public static Feed get(ClassicActorSystemProvider system, String store) {
    Feeds all = Id.INSTANCE.get(system);
    return all.byStore().computeIfAbsent(store, path -> new Feed(all.system(), path));
  }

  /** The events after an offset, including future ones. The source does not end. */
  public Source<FeedRow, NotUsed> live(FeedFilter filter, FeedOffset from) {
    return isMerged(from)
        ? atEachRun(storeId -> resolveMerged(storeId, filter, from), MergedReads::live)
        : readUnmerged(filter, from, /* ends= */ false);
  }

  /** The events after an offset that were acknowledged before the source was run. */
  public Source<FeedRow, NotUsed> current(FeedFilter filter, FeedOffset from) {
    return isMerged(from)
        ? atEachRun(storeId -> resolveMerged(storeId, filter, from), MergedReads::current)
        : readUnmerged(filter, from, /* ends= */ true);
  }

  private static boolean isMerged(FeedOffset offset) {
    return FeedPosition.of(offset).merged().isPresent();
  }

  /** Finds where each range of slices starts, and the end of the logs up to which they catch up. */
  private CompletionStage<MergedReads> resolveMerged(
      String storeId, FeedFilter filter, FeedOffset from) {
    SliceRange slices = filter.sliceRange();
    return find(filter, FeedPosition.of(from).merged().orElseThrow().within(slices))
        .thenApply(begin -> rangesOf(FeedPosition.of(begin), slices))
        .thenCompose(
            ranges -> logEnds.get().thenCompose(end -> mergeAt(end, storeId, filter, ranges)));
  }

  private static List<SliceOffsets.Range> rangesOf(FeedPosition begin, SliceRange slices) {
    return begin
        .merged()
        .map(SliceOffsets::ranges)
        .orElse(List.of(new SliceOffsets.Range(slices.min(), slices.max(), begin)));
  }

  private CompletionStage<MergedReads> mergeAt(
      FeedSnapshot end, String storeId, FeedFilter filter, List<SliceOffsets.Range> ranges) {
    SeenStreams seen = new SeenStreams(); // Lets the reader skip batches that are logged twice.
    BiFunction<FeedFilter, FeedRange, Source<FeedRow, NotUsed>> read =
        (ofSlices, range) -> streamsThenLogs(ofSlices, range, seen);
    return startAt(end, settings.settleDelay())
        .thenApply(afterEnd -> new MergedReads(logs, storeId, filter, ranges, end, afterEnd, read));
  }

  /**
   * The durable states that have changed since an offset, including future changes. Of several
   * changes of a state, some may be left out, but never the latest one. The source does not end.
   *
   * @param from the offset of a change that had the same filter, or {@link FeedOffset#streamsFirst}
   *     for all states
   */
  public Source<StateChange, NotUsed> liveStates(StateFilter filter, FeedOffset from) {
    return overRange(filter.keys(), from, /* ends= */ false, range -> changes(filter, range));
  }

  /** Like {@link #liveStates}, but only for the changes before the source was run. */
  public Source<StateChange, NotUsed> currentStates(StateFilter filter, FeedOffset from) {
    return overRange(filter.keys(), from, /* ends= */ true, range -> changes(filter, range));
  }

  private Source<StateChange, NotUsed> changes(StateFilter filter, FeedRange range) {
    return states.read(filter, range, next -> logRows(filter, next));
  }

  private CompletionStage<Optional<FeedSnapshot>> presentEndIf(boolean ends) {
    return ends ? logEnds.get().thenApply(Optional::of) : completedFuture(Optional.empty());
  }

  /** A source that resolves its beginning and then its end at each run, and reads that range. */
  private <T> Source<T, NotUsed> overRange(
      SoughtKeys sought,
      FeedOffset from,
      boolean ends,
      Function<FeedRange, Source<T, NotUsed>> read) {
    return atEachRun(storeId -> resolveRange(storeId, sought, from, ends), read);
  }

  private <R, T> Source<T, NotUsed> atEachRun(
      Function<String, CompletionStage<R>> resolve, Function<R, Source<T, NotUsed>> read) {
    // flatMapConcat would take an event before its reader asks for one.
    return Source.lazyCompletionStageSource(() -> storeId().thenCompose(resolve).thenApply(read))
        .via(systemEnd.flow())
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  private CompletionStage<FeedRange> resolveRange(
      String id, SoughtKeys sought, FeedOffset from, boolean ends) {
    return logPositions(FeedPosition.of(from).checkedFor(id), sought)
        .thenCompose(begin -> presentEndIf(ends).thenApply(end -> new FeedRange(id, begin, end)));
  }

  private Source<FeedRow, NotUsed> readUnmerged(FeedFilter filter, FeedOffset from, boolean ends) {
    FeedPosition begin = FeedPosition.of(from);
    SoughtKeys sought = SoughtKeys.ofEvents(filter);
    boolean resumesStreamScan = begin.logPositions().map(LogPositions::streams).isPresent();
    if (begin.isStreamsFirst() || resumesStreamScan) {
      return overRange(
          sought, from, ends, range -> streamsThenLogs(filter, range, new SeenStreams()));
    }
    // Each element that leaves a lazy source costs several messages. So pages are read outside it.
    return overRange(sought, from, ends, range -> logRows(unseen(filter, new SeenStreams()), range))
        .via(pages(filter, budgetUse(ends)))
        .via(systemEnd.flow());
  }

  /** Scans the streams if the range begins there, and then reads the logs. Run it only once. */
  private Source<FeedRow, NotUsed> streamsThenLogs(
      FeedFilter filter, FeedRange range, SeenStreams seen) {
    Use use = budgetUse(range.end().isPresent());
    FeedPages pages = pages(filter, use);
    Function<FeedRange, Source<FeedRow, NotUsed>> logged =
        part -> logRows(unseen(filter, seen), part).via(pages);
    boolean scansStreams = range.begin().streams() != null;
    if (!scansStreams) {
      return logged.apply(range);
    }
    Function<Tables, StreamGroups> groupsIn =
        tables ->
            new StreamGroups(
                storage, tables, use, filter::includesStream, settings.maxParallelReads());
    return Source.lazyCompletionStageSource(() ->
            StreamReads.begin(storage, node, new StreamReads.Reader(range, filter, seen))
                .thenCombine(
                    storage.connect().thenApply(groupsIn),
                    (scan, groups) -> scan.rows(groups, pages, logged)))
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  private static Use budgetUse(boolean ends) {
    return ends ? Use.byConsumer() : Use.bySubscriber(); // A subscriber waits longer for memory.
  }

  private FeedPages pages(FeedFilter filter, Use use) {
    return new FeedPages(
        () ->
            new WantedEvents(
                copies, reads, new RemovedBatches(storage::emptiedStreams), filter, clocks.now()),
        storage.readBudget(),
        use,
        settings.maxEventsAhead(),
        measurements);
  }

  private EntryFilter unseen(FeedFilter filter, SeenStreams seen) {
    return new UnseenEvents(filter, seen, measurements);
  }

  private Source<List<WantedRow>, NotUsed> logRows(EntryFilter filter, FeedRange range) {
    return Source.fromGraph(new CursorSource(node, filter, range));
  }

  /** Fails with an {@link IllegalArgumentException} if the store has no feed. */
  public CompletionStage<String> storeId() {
    return isEnabled
        ? storage.connect().thenApply(Tables::storeId)
        : failedFuture(
            new IllegalArgumentException(
                enabledSetting
                    + " is off: nodes keep no log of what they write, and there is no feed. Turn it"
                    + " on, on all nodes. Earlier events are then in the feed for readers that begin"
                    + " with FeedOffset.streamsFirst()"));
  }

  /**
   * Resolves an offset: "now", a time and "streams first" become positions in the logs, any other
   * offset stays as it is. Fails with a {@link ForeignOffsetException} if the offset does not
   * belong to this feed, and with an {@link io.holdfast.feed.ExpiredOffsetException} if rows that
   * it needs are deleted.
   */
  public CompletionStage<FeedOffset> find(FeedOffset from) {
    return resolve(from, /* filter= */ null);
  }

  /**
   * The same for a reader with a filter. It does not check for deleted rows, because the reader may
   * not need them.
   */
  public CompletionStage<FeedOffset> find(FeedFilter filter, FeedOffset from) {
    return resolve(from, filter);
  }

  private CompletionStage<FeedOffset> resolve(FeedOffset from, @Nullable FeedFilter filter) {
    Optional<SliceOffsets> merged = FeedPosition.of(from).merged();
    if (merged.isPresent()) {
      return findMerged(merged.get(), filter);
    }
    return storeId()
        .thenCompose(id -> findUnmerged(id, filter, FeedPosition.of(from).checkedFor(id)));
  }

  private CompletionStage<FeedOffset> findUnmerged(
      String storeId, @Nullable FeedFilter filter, FeedPosition from) {
    LogPositions known = from.logPositions().orElse(null);
    if (known == null) {
      SoughtKeys sought = filter == null ? SoughtKeys.ALL_ROWS : SoughtKeys.ofEvents(filter);
      return logPositions(from, sought).thenApply(found -> FeedPosition.of(found).in(storeId));
    }
    return logs.check(known) // Fails for positions that no reader of this feed can have reached.
        .thenCompose(reachable -> filter == null ? logs.requireKept(known) : completedFuture(null))
        .thenApply(notDeleted -> from);
  }

  /**
   * The time of the first of the last {@code events} events before a time; empty if there are
   * fewer.
   */
  public CompletionStage<Optional<Instant>> findLatest(
      FeedFilter filter, Instant before, int events) {
    return storeId()
        .thenCompose(id -> logs.readWriters())
        .thenCompose(new LatestSearch(system, storage, filter, before, events)::begin);
  }

  private CompletionStage<FeedOffset> findMerged(SliceOffsets merged, @Nullable FeedFilter filter) {
    Map<FeedPosition, FeedOffset> found = new ConcurrentHashMap<>();
    List<FeedPosition> offsets =
        merged.ranges().stream().map(SliceOffsets.Range::offset).distinct().toList();
    return Stages.oneByOne(
            offsets,
            offset -> resolve(offset, filter).thenAccept(place -> found.put(offset, place)))
        .thenApply(
            done -> merged.map(offset -> FeedPosition.of(requireNonNull(found.get(offset)))));
  }

  private CompletionStage<LogPositions> logPositions(FeedPosition from, SoughtKeys sought) {
    Optional<LogPositions> known = from.logPositions();
    if (known.isPresent()) {
      return completedFuture(known.get());
    }
    Optional<Instant> since = from.time();
    if (since.isPresent()) {
      return logs.readWriters()
          .thenCompose(
              all -> new TimestampSearch(system, storage, since.get(), sought).logPositions(all));
    }
    // A reader that scans the streams first finds stored events there, so it waits only briefly.
    Duration wait = from.isStreamsFirst() ? settings.settleDelay() : settings.settleTimeout();
    return logEnds
        .get()
        .thenCompose(ends -> startAt(ends, wait))
        .thenApply(now -> from.isStreamsFirst() ? now.withStreams(StreamPlace.BEGINNING) : now);
  }

  /** The start positions for a reader at these ends. Waits for the outcomes of the last rows. */
  private CompletionStage<LogPositions> startAt(FeedSnapshot ends, Duration wait) {
    return new StartingPoint(storage, LogQueries.of(storage), clocks, wait)
        .find(ends, node.verdicts());
  }

  /** The feeds of an actor system, by the paths of their stores. */
  private record Feeds(ExtendedActorSystem system, Map<String, Feed> byStore)
      implements Extension {}

  private static final class Id extends AbstractExtensionId<Feeds> implements ExtensionIdProvider {
    static final Id INSTANCE = new Id();

    @Override
    public Feeds createExtension(ExtendedActorSystem system) {
      return new Feeds(system, new ConcurrentHashMap<>());
    }

    @Override
    public Id lookup() {
      return this;
    }
  }
}

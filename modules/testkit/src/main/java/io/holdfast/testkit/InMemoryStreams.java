// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.protocol.AppendAll.Part;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.attempt.Call;
import io.holdfast.internal.entity.ConflictSearch;
import io.holdfast.internal.entity.Duplicates;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.entity.PartAnswers;
import io.holdfast.internal.entity.Retention;
import io.holdfast.internal.entity.StreamState;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.search.SearchPage;
import io.holdfast.internal.feed.search.SearchQuery;
import io.holdfast.internal.query.PageBuilder;
import io.holdfast.internal.query.StoredStreams;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.internal.query.StreamReader.FeedItem;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.internal.serialization.GzipPayloads;
import io.holdfast.internal.serialization.SerializedSnapshot;
import io.holdfast.internal.serialization.SubjectKeyStore;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The storage of {@link InMemoryEventStore}. It takes the place of both the streams' actors ({@link
 * Streams}) and Cassandra ({@link StoredStreams}). Thread-safe.
 *
 * <p>Each stream is a list of events with a monitor. The actors' own {@link StreamState} decides on
 * versions and duplicates, so tests get the answers of the real store. A transaction locks all its
 * streams, checks each part ({@link #prepare}), and appends only if all pass ({@link #commit}).
 *
 * <p>Each write runs within {@link Call#unlessEnded}, so that it takes no effect after its call has
 * ended. {@code freshIds} says that the events' ids were just generated, and cannot be stored yet.
 */
final class InMemoryStreams implements Streams, StoredStreams {
  private final EventStoreSettings settings;
  private final InstantSource clock;
  private final Supplier<ActorSystem<?>> system;
  private final Map<String, Stream> streams = new ConcurrentHashMap<>();
  private final InMemoryFeed feed = new InMemoryFeed();
  private final InMemorySubjectKeys subjectKeys = new InMemorySubjectKeys();

  InMemoryStreams(
      EventStoreSettings settings, InstantSource clock, Supplier<ActorSystem<?>> system) {
    this.settings = settings;
    this.clock = clock;
    this.system = system;
  }

  private Stream stream(String streamId) {
    return streams.computeIfAbsent(streamId, id -> new Stream(id, StreamState.empty(settings)));
  }

  @Override
  public CompletionStage<StreamReply.ToAppend> append(
      String streamId,
      List<EventData> events,
      ExpectedVersion expectedVersion,
      boolean freshIds,
      Call call) {
    Optional<String> problem = settings.limits().checkEvents(events);
    Supplier<StreamReply.ToAppend> append =
        () ->
            stream(streamId)
                .append(events, expectedVersion, /* transaction= */ null, freshIds, clock.millis());
    return completedFuture(
        problem.isPresent()
            ? new StreamReply.Rejected(problem.get())
            : call.unlessEnded(append).orElse(Call.ENDED));
  }

  @Override
  public CompletionStage<Map<String, StreamReply.ToAppend>> appendAll(
      List<Part> parts, UUID transaction, boolean freshIds, Call call) {
    List<Part> ordered = new ArrayList<>(parts);
    ordered.sort(Comparator.comparing(Part::streamId));
    return completedFuture(
        call.unlessEnded(() -> lockAndAppend(ordered, 0, transaction, freshIds, clock.millis()))
            .orElseGet(() -> Map.of(parts.get(0).streamId(), Call.ENDED)));
  }

  /**
   * Appends while it holds the monitors of all streams, taken in the order of their ids.
   *
   * @param held the number of parts whose monitors are held
   */
  private Map<String, StreamReply.ToAppend> lockAndAppend(
      List<Part> parts, int held, UUID transaction, boolean freshIds, long nowMillis) {
    if (held < parts.size()) {
      synchronized (stream(parts.get(held).streamId())) {
        return lockAndAppend(parts, held + 1, transaction, freshIds, nowMillis);
      }
    }
    Map<String, StreamReply.ToPrepare> answers = new HashMap<>();
    for (Part part : parts) {
      answers.put(part.streamId(), prepare(part, freshIds));
    }
    // Empty if all parts fit; otherwise the refusals, or the events that are stored already.
    Optional<Map<String, StreamReply.ToAppend>> withoutWrite = PartAnswers.result(parts, answers);
    return withoutWrite.orElseGet(() -> commit(parts, transaction, freshIds, nowMillis));
  }

  private Map<String, StreamReply.ToAppend> commit(
      List<Part> parts, UUID transaction, boolean freshIds, long nowMillis) {
    Map<String, StreamReply.ToAppend> stored = new HashMap<>();
    for (Part part : parts) {
      if (!part.events().isEmpty()) {
        Stream stream = stream(part.streamId());
        stored.put(
            part.streamId(),
            stream.append(part.events(), part.expectedVersion(), transaction, freshIds, nowMillis));
      }
    }
    return stored;
  }

  private StreamReply.ToPrepare prepare(Part part, boolean freshIds) {
    Optional<String> problem = settings.limits().checkEvents(part.events());
    if (problem.isPresent()) {
      return new StreamReply.Rejected(problem.get());
    }
    Optional<StreamReply.ToAppend> withoutWrite =
        stream(part.streamId()).replyWithoutWrite(part.events(), part.expectedVersion(), freshIds);
    return withoutWrite.isPresent()
        ? withoutWrite.get()
        : new StreamReply.Prepared(/* stream= */ null); // No actor waits for the decision.
  }

  @Override
  public CompletionStage<StreamReply.ToChange> change(
      String streamId, StreamChange change, ExpectedVersion expectedVersion, Call call) {
    return completedFuture(
        call.unlessEnded(() -> stream(streamId).change(change, expectedVersion))
            .orElse(Call.ENDED));
  }

  @Override
  public CompletionStage<StreamReply.ToGetInfo> info(String streamId, ReadConsistency consistency) {
    return completedFuture(stream(streamId).info());
  }

  @Override
  public StoredStreams stored() {
    return this;
  }

  @Override
  public CompletionStage<StreamReader.Page> readPage(
      String streamId, StreamReader.Range range, int limit, long maxBytes) {
    return completedFuture(stream(streamId).page(range, limit, maxBytes));
  }

  @Override
  public Source<VersionedEvent, NotUsed> read(
      String streamId, Supplier<CompletionStage<StreamReader.Range>> range) {
    return Source.lazyCompletionStage(range::get)
        .mapConcat(
            known -> stream(streamId).page(known, Integer.MAX_VALUE, Long.MAX_VALUE).events())
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  @Override
  public Source<VersionedEvent, NotUsed> live(
      String streamId, Supplier<CompletionStage<Long>> fromVersion) {
    Stream stream = stream(streamId);
    return Source.lazyCompletionStage(fromVersion::get)
        .flatMapConcat(from -> Source.unfoldAsync(from, next -> eventAndNextVersion(stream, next)))
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  private static CompletionStage<Optional<Pair<Long, VersionedEvent>>> eventAndNextVersion(
      Stream stream, long version) {
    return stream
        .from(version)
        .thenApply(event -> Optional.of(Pair.create(event.version() + 1, event)));
  }

  @Override
  public CompletionStage<Optional<SerializedSnapshot>> readSnapshot(SerializedSnapshot.Key key) {
    return completedFuture(stream(key.streamId()).snapshot(key));
  }

  @Override
  public CompletionStage<Void> saveSnapshot(SerializedSnapshot snapshot) {
    stream(snapshot.key().streamId()).save(snapshot);
    return completedFuture(null);
  }

  @Override
  public SubjectKeyStore subjectKeys() {
    return subjectKeys;
  }

  @Override
  public <T> CompletionStage<T> blocking(Callable<T> call) {
    try {
      return completedFuture(call.call());
    } catch (Exception e) { // the caller gets it
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public CompletionStage<Optional<Instant>> findLatest(
      FeedFilter filter, Instant before, int events) {
    return completedFuture(feed.findLatest(item -> isWanted(item, filter), before, events));
  }

  @Override
  public CompletionStage<SearchPage<Map.Entry<String, VersionedEvent>>> search(SearchQuery query) {
    return completedFuture(feed.search(query, item -> isWanted(item, query.filter())));
  }

  @Override
  public CompletionStage<FeedOffset> find(FeedOffset from) {
    return completedFuture(feed.find(FeedPosition.of(from)));
  }

  @Override
  public Source<FeedItem, NotUsed> subscribeAll(FeedFilter filter, FeedOffset from) {
    return Source.lazySource(() -> feed.read(filter, FeedPosition.of(from), this::follow))
        .filter(item -> isWanted(item, filter))
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  private Source<FeedItem, NotUsed> follow(long position) {
    return Source.unfoldAsync(
        position,
        next -> feed.from(next).thenApply(item -> Optional.of(Pair.create(next + 1, item))));
  }

  @Override
  public Source<FeedItem, NotUsed> readAll(FeedFilter filter, FeedOffset from) {
    return Source.lazySource(
            () -> feed.read(filter, FeedPosition.of(from), first -> Source.from(feed.all(first))))
        .filter(item -> isWanted(item, filter))
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  @Override
  public CompletionStage<Void> reachable() {
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Void> ready() {
    return completedFuture(null);
  }

  @Override
  public ActorSystem<?> system() {
    return system.get();
  }

  @Override
  public boolean hasEnded() {
    return false;
  }

  private boolean isWanted(FeedItem item, FeedFilter filter) {
    EventData data = item.event().event().data();
    return filter.includes(item.streamId(), data.type(), data.tags())
        && item.event().version() > stream(item.streamId()).deletedTo();
  }

  /** One stream. Its monitor protects all its fields. */
  private final class Stream {
    private final String id;
    private final StreamState state;

    @GuardedBy("this")
    private final Retention retention = new Retention();

    /** All events, including deleted ones. The index is the version minus one. */
    private final List<VersionedEvent> events = new ArrayList<>();

    @GuardedBy("this")
    private final Map<SerializedSnapshot.Key, SerializedSnapshot> snapshots = new HashMap<>();

    /** Completes with the next append. */
    @GuardedBy("this")
    private CompletableFuture<Void> appended = new CompletableFuture<>();

    Stream(String id, StreamState state) {
      this.id = id;
      this.state = state;
    }

    StreamReply.ToAppend append(
        List<EventData> added,
        ExpectedVersion expected,
        @Nullable UUID transaction,
        boolean freshIds,
        long nowMillis) {
      CompletableFuture<Void> waiting;
      StreamReply.ToAppend reply;
      synchronized (this) {
        Optional<StreamReply.ToAppend> withoutWrite = replyWithoutWrite(added, expected, freshIds);
        if (withoutWrite.isPresent()) {
          return withoutWrite.get();
        }
        for (EventData event : added) {
          VersionedEvent stored =
              new VersionedEvent(
                  events.size() + 1L, new RecordedEvent(event, nowMillis, transaction));
          events.add(stored);
          feed.add(id, stored);
        }
        state.append(added, freshIds, nowMillis);
        reply = new StreamReply.Appended(state.version(), nowMillis);
        waiting = appended;
        appended = new CompletableFuture<>();
      }
      waiting.complete(null);
      return reply;
    }

    /** The reply to an append that is refused or already stored; empty if it must be written. */
    synchronized Optional<StreamReply.ToAppend> replyWithoutWrite(
        List<EventData> added, ExpectedVersion expected, boolean freshIds) {
      applyRetention();
      StreamState.Decision decision =
          state.decide(added, expected, freshIds, ConflictSearch.Result.NONE);
      if (decision instanceof StreamState.Search needed) {
        // The state cannot decide from what it remembers. An actor would now search Cassandra.
        ConflictSearch search = needed.stored();
        search.in(version -> events.get((int) version - 1).event().data());
        state.addSearched(search);
        decision = state.decide(added, expected, freshIds, search.result());
      }
      if (decision instanceof StreamState.Refuse refuse) {
        return Optional.of(refuse.reply());
      }
      return decision instanceof StreamState.Compare compare
          ? Optional.of(compare(added, expected, compare))
          : Optional.empty();
    }

    /** Tells the retry of a stored append from another append that reuses its ids. */
    private StreamReply.ToAppend compare(
        List<EventData> added, ExpectedVersion expected, StreamState.Compare compare) {
      List<StreamReply.EventAt> stored =
          events.stream()
              .skip(compare.fromVersion() - 1)
              .limit(added.size())
              .map(event -> new StreamReply.EventAt(event.version(), event.event()))
              .toList();
      return Duplicates.answer(added, stored, expected, state.version(), compare.otherwise());
    }

    synchronized StreamReply.ToChange change(StreamChange change, ExpectedVersion expected) {
      applyRetention();
      Optional<StreamReply.ToChange> refusal = state.refuseChange(change, expected);
      if (refusal.isPresent()) {
        return refusal.get();
      }
      state.change(state.effectOf(change));
      snapshots.keySet().removeIf(this::isStale);
      return state.info();
    }

    /** Whether the snapshot was computed from events that are deleted now. */
    private boolean isStale(SerializedSnapshot.Key snapshot) {
      return snapshot.firstVersion() <= state.deletedTo();
    }

    synchronized Optional<SerializedSnapshot> snapshot(SerializedSnapshot.Key key) {
      return Optional.ofNullable(snapshots.get(key));
    }

    synchronized void save(SerializedSnapshot snapshot) {
      if (!isStale(snapshot.key())) {
        snapshots.values().removeIf(snapshot::supersedes);
        snapshots.merge(
            snapshot.key(),
            snapshot,
            (stored, next) -> next.version() < stored.version() ? stored : next);
      }
    }

    synchronized StreamReply.Info info() {
      applyRetention();
      return state.info();
    }

    synchronized long deletedTo() {
      return state.deletedTo();
    }

    /** Deletes events that the metadata no longer keeps, at the moments when an actor does so. */
    @GuardedBy("this")
    private void applyRetention() {
      StreamReply.Info info = state.info();
      Instant now = clock.instant();
      if (!retention.isDue(info, now)) {
        return;
      }
      retention.searchBegins(now);
      long oldestMillis = KeptEvents.oldestMillis(info.metadata(), now);
      long deleteTo = Retention.deletableTo(info); // by maxCount; the loop goes on by maxAge
      while (deleteTo < info.version()
          && events.get((int) deleteTo).event().timestampMillis() < oldestMillis) {
        deleteTo++;
      }
      if (deleteTo > info.deletedTo()) {
        state.change(state.effectOfExpiry(deleteTo));
        snapshots.keySet().removeIf(this::isStale);
      }
    }

    synchronized StreamReader.Page page(StreamReader.Range range, int limit, long maxBytes) {
      PageBuilder page = new PageBuilder(range, limit, maxBytes, GzipPayloads::expandedSize);
      long step = range.reverse() ? -1 : 1;
      long version = range.reverse() ? range.toVersion() : range.fromVersion();
      boolean hasRoom = true;
      long expiredTo = 0;
      while (hasRoom && version >= range.fromVersion() && version <= range.toVersion()) {
        VersionedEvent event = events.get((int) version - 1);
        EventData data = event.event().data();
        if (range.includes(event.event().timestampMillis(), data.type(), data.tags())) {
          hasRoom = page.add(event);
        } else if (event.event().timestampMillis() < range.oldestMillis()) {
          expiredTo = Math.max(expiredTo, version);
        }
        version += step;
      }
      return page.build().after(/* deleted= */ 0, expiredTo);
    }

    /** The first event from this version on that is not deleted. Completes when there is one. */
    synchronized CompletionStage<VersionedEvent> from(long version) {
      long first = Math.max(version, state.deletedTo() + 1);
      return first <= events.size()
          ? completedFuture(events.get((int) first - 1))
          : appended.thenCompose(done -> from(version));
    }
  }
}

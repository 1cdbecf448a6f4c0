// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.builds;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.subscription.handler.EventConsumer;
import io.holdfast.internal.subscription.reading.Delivery;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides which events a subscription handles, skips or defers, so that rolling the application
 * back loses no events. A <em>build</em> is one version of the application. Without a rollback,
 * only the running build's filter counts. Thread-safe.
 *
 * <ol>
 *   <li>Build B selects orders and invoices. It is rolled back to A, which selects only orders. B
 *       is now awaited: the {@link BuildHistory} expects it to come back.
 *   <li>If A skipped an invoice, B would never get it. So A reads with the {@link #widest} filter.
 *   <li>{@link #sort} lets orders through, and defers events that only B selects or can decode.
 *       They are stored (parked) until B is back, or an operator accepts the rollback.
 * </ol>
 *
 * <p>A decoded event does not show why it was selected, so an unclear one is read again with each
 * filter. An upcaster may split a stored event into <em>parts</em>, of which a filter may select
 * only some.
 *
 * <p>Retries and replays also read their events here, and {@link #forHandler} drops payloads of
 * classes that the handler does not take.
 */
public final class Selection {
  /** The result of reading one event with one filter. */
  private record Found(List<StreamDomainEvent<?>> parts, Optional<String> unreadableType) {
    boolean has(int part) {
      return parts.stream().anyMatch(event -> event.part() == part);
    }

    /** Whether this has all of the other's parts. An unreadable event stands for all its parts. */
    boolean includes(Found other) {
      return unreadableType.isPresent()
          || (other.unreadableType.isEmpty()
              && other.parts.stream().allMatch(event -> has(event.part())));
    }
  }

  private final EventStore store;
  private final FeedFilter own;
  private final List<Build> awaited;
  private final Map<String, Integer> knownTypes; // With their latest versions.
  private final List<FeedFilter> awaitedFilters;
  private final FeedFilter widest;
  private final String reason;

  /** The ids of the stored build and of the awaited ones; empty if none is awaited. */
  private final List<String> buildIds;

  private final Class<?> payloadType; // The class that the handler takes.
  private final Set<String> abandonedTypeHashes; // Types known only to builds that were given up.

  /** The parked rows that are known to be deferred. A row's "generation" is its unique id. */
  private final Set<UUID> deferredRows = ConcurrentHashMap.newKeySet();

  /** Compares this node's build with the one in the subscription's row, if that names any. */
  Selection(EventConsumer consumer, Build build, Optional<Build.Stored> stored) {
    Build elected = stored.map(Build.Stored::build).orElse(build);
    this.store = consumer.store();
    this.own = consumer.filter();
    this.payloadType = consumer.handling().payloadType();
    BuildHistory history =
        stored.map(Build.Stored::lineage).orElseGet(() -> BuildHistory.beginningWith(build));
    this.awaited = history.awaited();
    this.abandonedTypeHashes = history.abandonedBy(elected);
    this.knownTypes = Destination.internalsOf(store).knownTypes();
    this.awaitedFilters = awaited.stream().map(other -> filterFor(List.of(other), build)).toList();
    List<Build> ownAndAwaited = Stream.concat(Stream.of(build), awaited.stream()).toList();
    this.widest = awaited.isEmpty() ? own : filterFor(ownAndAwaited, build);
    Stream<Build> electedAndAwaited = Stream.concat(Stream.of(elected), awaited.stream());
    this.buildIds = awaited.isEmpty() ? List.of() : electedAndAwaited.map(Build::id).toList();
    this.reason =
        "waits for a newer build, which knows it: build %s has replaced %s. Start the newer one again, or give its events up with acceptRollback() or holdfast subscriptions accept-rollback"
            .formatted(elected.shortId(), awaited.stream().map(Build::shortId).toList());
  }

  /**
   * The narrowest filter that selects all events of some builds. The {@code reader} is this node's
   * build, whose excepted (damaged) streams stay left out.
   */
  private static FeedFilter filterFor(List<Build> builds, Build reader) {
    int minSlice = builds.stream().mapToInt(build -> build.slices().min()).min().orElseThrow();
    int maxSlice = builds.stream().mapToInt(build -> build.slices().max()).max().orElseThrow();
    FeedFilter filter = FeedFilter.all().slices(minSlice, maxSlice);
    String[] entities = union(builds, build -> build.values("entityType"));
    String[] categories = union(builds, build -> build.values("category"));
    String[] tags = union(builds, build -> build.values("tag"));
    String[] types = union(builds, build -> typesToRead(build, reader));
    // A filter can have only one entity type. With several, it must select all.
    filter = entities.length == 1 ? filter.entityType(entities[0]) : filter;
    filter = categories.length > 0 ? filter.category(categories) : filter;
    filter = tags.length > 0 ? filter.tag(tags) : filter;
    filter = types.length > 0 ? filter.eventType(types) : filter;
    for (String stream : reader.values(Build.EXCEPTED)) {
      filter = filter.exceptStream(stream);
    }
    return filter;
  }

  /** The types that a build selects, and their sources: the stored types that it upcasts. */
  private static Set<String> typesToRead(Build build, Build reader) {
    Set<String> types = new HashSet<>(build.sources());
    types.removeAll(reader.sources()); // The reader's upcasters tell what these become.
    types.addAll(build.values("eventType"));
    return types;
  }

  /** The values of a condition in all builds; none if one of them lacks the condition. */
  private static String[] union(List<Build> builds, Function<Build, Set<String>> condition) {
    List<Set<String>> all = builds.stream().map(condition).toList();
    return all.contains(Set.<String>of())
        ? new String[0]
        : all.stream().flatMap(Set::stream).distinct().toArray(String[]::new);
  }

  public FeedFilter widest() {
    return widest;
  }

  /** A warning if the filter names only actors' streams in an event store, or the reverse. */
  public CompletionStage<Optional<String>> blindSpot() {
    return Destination.internalsOf(store).blindSpot(own);
  }

  private boolean awaitsBuilds() {
    return !awaited.isEmpty();
  }

  /** The text in the rows of deferred events. Earlier releases compare it, so it must stay. */
  public String reason() {
    return reason;
  }

  public boolean isSameAs(Selection other) {
    return buildIds.equals(other.buildIds);
  }

  /** Like {@link #defers}, but caches the answer for a parked event that is checked repeatedly. */
  public CompletionStage<Boolean> hasDeferred(ParkedEvent row) {
    if (deferredRows.contains(row.generation())) {
      return completedFuture(true);
    }
    return defers(row.streamId(), row.version())
        .thenApply(defers -> {
          if (defers) {
            deferredRows.add(row.generation());
          }
          return defers;
        });
  }

  /**
   * Leaves out the events that a handler of typed streams does not take: those of other classes,
   * and those of types that an accepted rollback has given up. It gets an event of any other
   * unknown type, and fails at it.
   */
  public List<FeedEvent> forHandler(List<FeedEvent> parts) {
    if (parts.stream().allMatch(part -> isForHandler(part.event()))) {
      return parts;
    }
    List<FeedEvent> kept = new ArrayList<>();
    for (FeedEvent part : parts) {
      FeedEvent before = kept.isEmpty() ? null : kept.get(kept.size() - 1);
      if (isForHandler(part.event())) {
        kept.add(part);
      } else if (part.last() && before != null && !before.last()) { // Both are of one event.
        kept.set(kept.size() - 1, asLastPart(before, part.offset()));
      }
    }
    return kept;
  }

  private boolean isForHandler(StreamDomainEvent<?> event) {
    if (payloadType.isInstance(event.payload()) || payloadType.equals(Object.class)) {
      return true;
    }
    return event.payload() instanceof ErasedPayload || isUnexpected(event.type());
  }

  private boolean isUnexpected(String type) {
    return !knownTypes.containsKey(type)
        && !abandonedTypeHashes.contains(Build.typeHash(type, /* version= */ 1));
  }

  public CompletionStage<Boolean> defers(String stream, long version) {
    return awaitsBuilds()
        ? lookUp(own, stream, version).thenCompose(ours -> needsAwaitedBuild(stream, version, ours))
        : completedFuture(false);
  }

  /** Whether an awaited build knows a newer type, or selects more than the own filter has found. */
  private CompletionStage<Boolean> needsAwaitedBuild(String stream, long version, Found ours) {
    CompletionStage<Boolean> isDeferred =
        completedFuture(
            ours.parts().stream().anyMatch(this::isOnlyKnownToAwaited)
                || ours.unreadableType().filter(this::awaitedKnowsNewer).isPresent());
    for (FeedFilter other : awaitedFilters) {
      isDeferred =
          isDeferred.thenCompose(isDeferredAlready ->
              isDeferredAlready
                  ? completedFuture(true)
                  : lookUp(other, stream, version).thenApply(theirs -> !ours.includes(theirs)));
    }
    return isDeferred;
  }

  private boolean isOnlyKnownToAwaited(StreamDomainEvent<?> event) {
    return !knownTypes.containsKey(event.type()) && awaitedKnowsNewer(event.type());
  }

  private boolean awaitedKnowsNewer(String type) {
    int nextVersion = knownTypes.getOrDefault(type, 0) + 1; // 1 if this build lacks the type
    return awaited.stream().anyMatch(build -> build.knows(type, nextVersion));
  }

  /** Applies {@link #sort} to some events, and leaves out those of which nothing remains. */
  public CompletionStage<List<List<Delivery>>> sortAll(List<List<Delivery>> events) {
    if (!awaitsBuilds()) {
      return completedFuture(events);
    }
    List<List<Delivery>> sorted = new ArrayList<>();
    return Stages.oneByOne(events, event -> sort(event).thenAccept(sorted::add))
        .thenApply(done -> sorted.stream().filter(parts -> !parts.isEmpty()).toList());
  }

  /**
   * Narrows one stored event, as the {@link #widest} filter has read it, to the parts that the own
   * filter selects, or replaces it with a {@link Delivery.Deferred}.
   */
  public CompletionStage<List<Delivery>> sort(List<Delivery> allParts) {
    if (!awaitsBuilds() || allParts.stream().allMatch(this::isOwn)) {
      return completedFuture(allParts);
    }
    Delivery last = allParts.get(allParts.size() - 1);
    List<Delivery> deferred =
        List.of(new Delivery.Deferred(last.streamId(), last.version(), last.offset(), reason));
    return lookUp(own, last.streamId(), last.version())
        .thenCompose(found ->
            needsAwaitedBuild(last.streamId(), last.version(), found)
                .thenApply(defers -> defers ? deferred : ownParts(allParts, found)));
  }

  private boolean isOwn(Delivery part) {
    if (!(part instanceof Delivery.Given given)) {
      return false;
    }
    StreamDomainEvent<?> event = given.event().event();
    return own.includes(event.streamId(), event.type(), event.tags())
        && !isOnlyKnownToAwaited(event);
  }

  /** Drops the parts that only the wider filter has selected. An unreadable event stays whole. */
  private static List<Delivery> ownParts(List<Delivery> allParts, Found found) {
    List<Delivery> kept = new ArrayList<>(allParts);
    if (found.unreadableType().isEmpty()) {
      // A delivery that is not Given stands for the whole event, so any selected part keeps it.
      kept.removeIf(part ->
          part instanceof Delivery.Given ? !found.has(part.part()) : found.parts().isEmpty());
    }
    if (!kept.isEmpty() && kept.get(kept.size() - 1) instanceof Delivery.Given last) {
      FeedOffset end = allParts.get(allParts.size() - 1).offset();
      kept.set(kept.size() - 1, new Delivery.Given(asLastPart(last.event(), end)));
    }
    return kept;
  }

  /** If the last part of an event is left out, the one before must move the offset past it. */
  private static FeedEvent asLastPart(FeedEvent part, FeedOffset end) {
    return new FeedEvent(part.event(), end, /* last= */ true, part.storedBytes());
  }

  /** Reads the parts of an event that the own filter selects; none if the event is deleted. */
  public CompletionStage<List<FeedEvent>> selected(String stream, long version, FeedOffset offset) {
    return readParts(own, stream, version).thenApply(parts -> FeedEvent.sharing(offset, parts));
  }

  /** Like {@link #selected}, for an event that the feed has delivered: only types are checked. */
  public CompletionStage<List<FeedEvent>> stored(String stream, long version, FeedOffset offset) {
    // The filter may select only some parts of the event.
    EventQuery types = new EventQuery(List.of(new EventQuery.Item(own.eventTypes(), Set.of())));
    return readQuery(types, stream, version).thenApply(parts -> FeedEvent.sharing(offset, parts));
  }

  private CompletionStage<Found> lookUp(FeedFilter filter, String stream, long version) {
    return readParts(filter, stream, version)
        .thenApply(parts -> new Found(parts, Optional.empty()))
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure) instanceof UnreadableEventException unreadable
                ? completedFuture(new Found(List.of(), Optional.of(unreadable.type())))
                : CompletableFuture.failedFuture(failure));
  }

  private CompletionStage<List<StreamDomainEvent<?>>> readParts(
      FeedFilter filter, String stream, long version) {
    if (!filter.includesStream(stream)) {
      return completedFuture(List.of());
    }
    Set<String> tags = filter.conditions().getOrDefault("tag", Set.of());
    Stream<Set<String>> alternatives =
        tags.isEmpty() ? Stream.of(tags) : tags.stream().map(Set::of); // Any one tag is enough.
    List<EventQuery.Item> items =
        alternatives.map(tag -> new EventQuery.Item(filter.eventTypes(), tag)).toList();
    return readQuery(new EventQuery(items), stream, version);
  }

  private CompletionStage<List<StreamDomainEvent<?>>> readQuery(
      EventQuery query, String stream, long version) {
    ReadStreamOptions oneEvent = ReadStreamOptions.all().fromVersion(version).toVersion(version);
    return store.readStream(stream, oneEvent.matching(query)).thenApply(read -> read.events());
  }
}

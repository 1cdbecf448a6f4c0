// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.HeldSubjects;
import io.holdfast.internal.eventstore.ModelTypes;
import io.holdfast.internal.eventstore.SnapshotSubjects;
import io.holdfast.internal.eventstore.reading.StreamPages;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the state of one stream for a {@link Group}. Not thread-safe. The steps are:
 *
 * <ol>
 *   <li>{@link #recall} takes a cached state, or {@link #read} folds a snapshot and stored events;
 *   <li>each command decides on the {@link #state}, and {@link #decided} adds its events;
 *   <li>{@link #append} keeps these events. After a conflict, the next read drops them instead.
 * </ol>
 *
 * <p>A model holds the application's state, and applies events to it. The state is expiring if its
 * stream has a {@code maxCount} or {@code maxAge}, and then serves one append. Any other is
 * reusable once it is read, and is cached as soon as it is folded.
 */
final class Folding<S, E> {
  static final int PAGE_EVENTS = 1_000;

  final Destination destination;

  private final CommandService<?, S, E> service;
  private final EventStore store;
  private final String streamId;
  private final DecisionModel<S> initial;
  private EventQuery query;
  private FoldedState<S> folded;
  private FoldedState<S> beforeRead; // for hasChanged()

  /** The state's number of events when it was last cached. Only further ones cause a snapshot. */
  private long eventsWhenCached;

  private long era;
  private boolean hasSoughtSnapshot;

  /** Only for a {@link WholeStream} decider, which folds its events before their append. */
  private @Nullable DecisionModel<S> afterDecisions;

  private int decidedEvents;
  private int appendedEvents;

  /** The events that commands have stored before, by the tag that each gets from its id. */
  private final Map<String, List<StreamDomainEvent<?>>> earlierCalls = new ConcurrentHashMap<>();

  Folding(
      CommandService<?, S, E> service,
      EventStore store,
      String streamId,
      DecisionModel<S> initial) {
    this.service = service;
    this.store = store;
    this.streamId = streamId;
    this.destination = new Destination(store, streamId);
    this.initial = initial.in(store, streamId);
    this.folded = FoldedState.unread(this.initial);
    this.query = folded.model().query();
    this.beforeRead = folded;
  }

  DecisionModel<S> model() {
    return afterDecisions == null ? folded.model() : afterDecisions;
  }

  /** Supplies the state after the events that are decided by now. Use it when they are stored. */
  Supplier<S> capture() {
    DecisionModel<S> present = model();
    return service.decider instanceof WholeStream<?, ?, ?>
        ? () -> Decided.stateOf(present) // It has these events already.
        : () -> Decided.stateOf(folded.model()); // The later model gets them with the append.
  }

  /** The state for a decision, whose changes to it do not last. */
  S state() {
    return model().state();
  }

  private ModelDecider<?, ?, ?> ownDecider() {
    return service.decider instanceof CommandService.Loading<?, ?> loading
        ? loading.wholeStream()
        : service.decider;
  }

  long version() {
    return folded.version();
  }

  Set<String> subjects() {
    return folded.subjects();
  }

  /**
   * An answer without an append, such as "paid already", acknowledges the events of the state. So
   * they must be in the feed, even if their node has died before it logged them.
   */
  CompletionStage<?> acknowledge() {
    long version = version();
    if (service.decider instanceof CommandService.Loading<?, ?>
        || service.states.isLogged(streamId, version)) {
      return CompletableFuture.completedFuture(true);
    }
    return destination
        .bringIntoFeed()
        .handle((done, failure) -> {
          Throwable cause = failure == null ? null : Stages.unwrap(failure);
          if (cause instanceof UnknownOutcomeException) { // An empty append stores nothing.
            throw new UnavailableException(
                streamId,
                "stream '%s' has not confirmed the state of a decision; try again"
                    .formatted(streamId),
                cause);
          } else if (cause != null && !(cause instanceof RejectedException)) {
            throw new CompletionException(cause);
          }
          service.states.recordLogged(
              streamId, version); // Also if it is closed, or cannot be written.
          return true;
        });
  }

  /** Must complete before {@link #recall}. */
  CompletionStage<Void> learnEra() {
    return destination.era().thenAccept(recent -> era = recent);
  }

  /** Takes the cached state. Returns whether it can be used without a read. It may lack events. */
  boolean recall() {
    Optional<FoldedState<S>> cached = service.states.get(streamId, era);
    cached.ifPresent(this::adoptIfNewer);
    return cached.isPresent() && confirmSubjects();
  }

  /** False if the state may have erased data. The next read then finds that out. */
  boolean confirmSubjects() {
    Optional<HeldSubjects> confirmed = folded.held().confirmedFromMemory(destination);
    confirmed.ifPresent(held -> folded = folded.with(held));
    return confirmed.isPresent();
  }

  /** A new state has only data that was read after the present one was last confirmed. */
  private FoldedState<S> asSuccessor(FoldedState<S> begun) {
    return begun.with(folded.held().replacedBy(begun.subjects()));
  }

  private void adoptIfNewer(FoldedState<S> known) {
    if (known.isNewerThan(folded)) {
      folded = known;
      eventsWhenCached = known.events();
    }
  }

  /** Widens a model's query to the events with these command tags. Call it before any read. */
  void include(List<String> tags) {
    if (!query.isAll()) {
      tags.forEach(tag -> query = query.or(EventQuery.tags(tag)));
    }
  }

  /** Finds the events of the state that have these tags, for {@link #earlierCall}. */
  CompletionStage<Void> findEarlierCalls(List<String> tags) {
    earlierCalls.clear();
    EarlierCalls calls = new EarlierCalls(store, streamId);
    return calls
        .allIds(folded, service.snapshots == null ? CommandIds.WINDOW : service.snapshots.idWindow)
        .thenCompose(ids -> {
          if (ids.from() < folded.commandIds().from()) { // Ids before a snapshot were read.
            folded = folded.with(ids);
            snapshotAndCache();
          }
          return Stages.all(
              tags, tag -> calls.find(ids, tag).thenAccept(found -> earlierCalls.put(tag, found)));
        });
  }

  List<StreamDomainEvent<?>> earlierCall(String tag) {
    return earlierCalls.getOrDefault(tag, List.of());
  }

  /** Reads the stream to its end. */
  CompletionStage<Void> read() {
    dropDecisions();
    beforeRead = folded;
    if (folded.isExpiring()) { // Events may have expired, so start again.
      folded = FoldedState.unread(initial);
    }
    return folded.held().confirmed(destination).thenCompose(this::readOn);
  }

  private CompletionStage<Void> readOn(Optional<HeldSubjects> unerased) {
    if (unerased.isPresent()) {
      folded = folded.with(unerased.get());
    } else {
      service.states.remove(streamId);
      folded = FoldedState.unread(initial);
      hasSoughtSnapshot = false;
    }
    return folded.isReusable() ? readPage() : seekSnapshotAndRead();
  }

  /** Reads on, but first looks once for a snapshot, which may save most of the events. */
  private CompletionStage<Void> seekSnapshotAndRead() {
    SnapshotKeeper<S> snapshots = service.snapshots;
    if (snapshots == null || hasSoughtSnapshot) {
      return readPage();
    }
    hasSoughtSnapshot = true;
    return snapshots
        .find(store, streamId, destination, initial)
        .thenCompose(found -> {
          found.map(this::asSuccessor).ifPresent(this::adoptIfNewer);
          return readPage();
        });
  }

  private CompletionStage<Void> readPage() {
    long next = folded.version() + 1;
    ReadStreamOptions unread =
        ReadStreamOptions.all().fromVersion(next).limit(PAGE_EVENTS).matching(query);
    return store.readStream(streamId, unread, StreamPages.PAGE_BYTES).thenCompose(this::fold);
  }

  private CompletionStage<Void> fold(ReadStreamResult read) {
    StreamInfo stream = read.stream();
    if (!folded.isPartOf(stream)) {
      // This is the first read, or events of the state were deleted. The page begins right after
      // the old state, so it serves the new one only if the stream has no earlier event.
      boolean pageHasFirstEvent = stream.firstVersion() > folded.version();
      beginBeforeFirstEvent(stream);
      if (!pageHasFirstEvent) {
        return seekSnapshotAndRead();
      }
    }
    try {
      // The stream's last events may be deleted or expired, or may not match.
      folded = holding(read.events()).after(read.events(), read.readTo());
    } catch (Throwable thrown) { // The caller gets the same exception, whatever its class.
      throw new CompletionException(thrown);
    }
    if (read.continueFrom().isPresent()) {
      return seekSnapshotAndRead(); // A cached state may be far behind the latest snapshot.
    }
    snapshotAndCache();
    return CompletableFuture.completedFuture(null);
  }

  private void beginBeforeFirstEvent(StreamInfo stream) {
    service.states.remove(streamId);
    folded = asSuccessor(FoldedState.begin(initial.before(stream), stream));
    eventsWhenCached = 0;
  }

  private void snapshotAndCache() {
    if (!folded.isReusable()) {
      return;
    }
    if (service.snapshots != null) {
      service.snapshots.save(service.store, streamId, destination, folded, eventsWhenCached);
    }
    eventsWhenCached = folded.events();
    service.states.add(streamId, folded, era);
  }

  /** Whether the last read has found that the state before it was outdated. */
  boolean hasChanged() {
    return !folded.hasSameEvents(beforeRead);
  }

  /** Says how the last read has changed the state. */
  ConcurrencyException change() {
    return new ConcurrencyException(streamId, beforeRead.unchanged(), folded.version(), null);
  }

  /** The condition that the stream has no further event on which the state depends. */
  ExpectedVersion unchanged() {
    return query.isAll()
        ? folded.unchanged()
        : ExpectedVersion.noneMatching(query, folded.version());
  }

  /**
   * Adds the events of a decision to the state that the next one is shown. If this throws, it adds
   * none.
   *
   * @return the events as they are appended
   * @throws ClassCastException if an event is none of this stream
   * @throws RejectedException if the model may name an event's type wrongly
   */
  @SuppressWarnings("unchecked") // The model checks them, unless their decider has this type.
  List<NewEvent<?>> decided(List<?> events, EventMetadata metadata, Set<String> commandTags) {
    List<NewEvent<?>> batch = new ArrayList<>();
    for (Object event : events) {
      Set<String> tags = service.decider.tags((E) event);
      if (!commandTags.isEmpty()) {
        tags = new HashSet<>(tags);
        tags.addAll(commandTags);
      }
      batch.add(new NewEvent<>(/* id= */ null, /* type= */ null, event, metadata, tags));
    }
    if (service.decider instanceof WholeStream<?, ?, ?>) {
      // An event that cannot be folded is not stored.
      afterDecisions = model().afterNew(events.stream().map(destination::asRead).toList());
    } else {
      EventQuery whole = folded.model().query();
      folded
          .model()
          .forEachQuery((own, eventClass) ->
              new ModelTypes(store, streamId, eventClass).requireSeen(batch, own, whole));
    }
    decidedEvents += batch.size();
    return batch;
  }

  /** Returns an action that drops the events that are decided after this call. */
  Runnable savepoint() {
    DecisionModel<S> model = afterDecisions;
    int events = decidedEvents;
    return () -> {
      afterDecisions = model;
      decidedEvents = events;
    };
  }

  /** The result of a decision without events. */
  AppendBatchResult noEvents() {
    return new AppendBatchResult(List.of(), folded.version() + decidedEvents);
  }

  /**
   * Whether a further command may be decided before the append. In an expiring state, each event
   * may push another out of the stream.
   */
  boolean goesOn() {
    return !folded.isExpiring();
  }

  /** Forgets the decided events. */
  void dropDecisions() {
    afterDecisions = null;
    decidedEvents = 0;
  }

  /** Adds the events of a successful append to the state. */
  void append(AppendBatchResult appended) {
    List<StreamDomainEvent<?>> events = appended.events();
    if (!(service.decider instanceof WholeStream<?, ?, ?>)) {
      MissedTags.warn(service.decider, folded.model(), events);
    }
    folded = holding(events);
    folded =
        afterDecisions == null || appended.events().isEmpty()
            ? folded.after(asRead(events), appended.currentVersion())
            : folded.evolvedTo(afterDecisions, events, appended.currentVersion());
    appendedEvents = appended.events().size();
    service.states.recordLogged(streamId, appended.currentVersion());
    snapshotAndCache();
  }

  private List<StreamDomainEvent<?>> asRead(List<StreamDomainEvent<?>> appended) {
    return appended.stream()
        .<StreamDomainEvent<?>>map(event -> event.withPayload(destination.asRead(event.payload())))
        .toList();
  }

  private FoldedState<S> holding(List<StreamDomainEvent<?>> events) {
    if (ownDecider() instanceof WholeStream<?, ?, ?> whole
        && !whole.decider().stateHasPersonalData()) {
      return folded;
    }
    return folded.holding(SnapshotSubjects.restore(destination, events));
  }

  /** Whether an appended version is a multiple of the number: true once in that many events. */
  boolean hasAppendedMultipleOf(int number) {
    return folded.version() % number < appendedEvents;
  }
}

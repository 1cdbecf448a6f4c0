// SPDX-License-Identifier: Apache-2.0
package io.holdfast.query;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.table.PersistenceIds;
import io.holdfast.internal.criteria.ClassTypes;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.SliceRanges;
import io.holdfast.internal.feed.paging.FeedRow;
import io.holdfast.internal.query.EventEnvelopes;
import io.holdfast.internal.query.PersistenceIdListings;
import io.holdfast.internal.query.QuerySettings;
import io.holdfast.internal.query.SettledEvents;
import io.holdfast.internal.settings.Section;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.TimestampOffset;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentLastSequenceNumberByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.PagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.PersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.apache.pekko.persistence.query.typed.javadsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventTimestampQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.LoadEventQuery;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The read journal {@code holdfast.query}: reads events and ids of persistent actors without
 * starting the actors.
 *
 * <pre>{@code
 * HoldfastReadJournal events =
 *     PersistenceQuery.get(system)
 *         .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER);
 * }</pre>
 *
 * <p><b>Emitted events never disappear.</b> An event is emitted only when it is settled: after
 * that, no failure and no other writer of the same persistence id can remove it. Events come in the
 * order of their sequence numbers, from 1, without deleted ones. A finite query includes every
 * event that was acknowledged before the query was run. A live query emits events of this actor
 * system immediately, and other events within {@code refresh-interval}. It can emit an event before
 * the writer receives its acknowledgement.
 *
 * <p>The event adapters of the journal in {@code write-plugin} are applied. Events of an event
 * store's streams are {@link io.holdfast.serialization.RecordedEvent}s.
 *
 * <p>Sources can be run any number of times, on any materializer. They read one page at a time, as
 * fast as events are requested. Sources and stages fail with a {@link QueryUnavailableException},
 * or with a {@link io.holdfast.serialization.SerializationException} that has the offset after an
 * event that its serializer or adapter cannot read. Nothing is retried: for a query that should run
 * permanently, use {@code RestartSource.onFailuresWithBackoff}, and begin after the last event
 * received. Thread-safe.
 *
 * <p>Arguments are checked in the call. It throws a {@link NullPointerException} with the
 * argument's name, or an {@link IllegalArgumentException} if no event can have such an id, or if no
 * reader can begin at such an offset.
 */
public final class HoldfastReadJournal
    implements ReadJournal,
        CurrentEventsByPersistenceIdQuery,
        EventsByPersistenceIdQuery,
        CurrentPersistenceIdsQuery,
        PersistenceIdsQuery,
        PagedPersistenceIdsQuery,
        CurrentLastSequenceNumberByPersistenceIdQuery,
        EventTimestampQuery,
        LoadEventQuery,
        EventsByTagQuery,
        CurrentEventsByTagQuery,
        EventsBySliceQuery,
        CurrentEventsBySliceQuery {
  /** The configuration path, which is also the name for looking up this read journal. */
  public static final String IDENTIFIER = "holdfast.query";

  private static final int PARALLEL_DECODINGS = 4;

  private final SettledEvents events;
  private final PersistenceIdListings ids;
  private final EventEnvelopes envelopes;
  private final Feed feed;

  HoldfastReadJournal(ActorSystem system, String store, QuerySettings settings) {
    CassandraStorage storage = CassandraStorage.of(system, store);
    Clocks clocks = Clocks.system();
    this.events = new SettledEvents(system, storage, settings, clocks);
    this.ids = new PersistenceIdListings(system, storage, settings, clocks);
    this.envelopes =
        new EventEnvelopes(
            system, Section.pluginOf(system.settings().config(), store, settings.writePlugin()));
    this.feed = Feed.get(system, store);
  }

  /**
   * The existing events of a persistence id.
   *
   * @param fromSequenceNr the first sequence number, inclusive; 0 or 1 for the beginning
   * @param toSequenceNr the last sequence number, inclusive; {@code Long.MAX_VALUE} for no end
   */
  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return enveloped(
        events.current(checked(persistenceId), fromSequenceNr, toSequenceNr), envelopes::of);
  }

  /**
   * The existing events of a persistence id, followed by new ones. Ends only after {@code
   * toSequenceNr}.
   *
   * @param fromSequenceNr the first sequence number, inclusive; 0 or 1 for the beginning
   * @param toSequenceNr the last sequence number, inclusive; {@code Long.MAX_VALUE} for no end
   */
  @Override
  public Source<EventEnvelope, NotUsed> eventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return enveloped(live(persistenceId, fromSequenceNr, toSequenceNr), envelopes::of);
  }

  /**
   * Like {@link #currentEventsByPersistenceId}, in envelopes that also have the entity type and
   * slice.
   *
   * @param <E> the type of the events; not checked
   */
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed>
          currentEventsByPersistenceIdTyped(
              String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return enveloped(
        events.current(checked(persistenceId), fromSequenceNr, toSequenceNr), envelopes::<E>typed);
  }

  /**
   * Like {@link #eventsByPersistenceId}, in envelopes that also have the entity type and slice.
   *
   * @param <E> the type of the events; not checked
   */
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed>
          eventsByPersistenceIdTyped(String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return enveloped(live(persistenceId, fromSequenceNr, toSequenceNr), envelopes::<E>typed);
  }

  private Source<EventRow, NotUsed> live(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return events.live(checked(persistenceId), () -> completedFuture(fromSequenceNr), toSequenceNr);
  }

  /**
   * The ids of all persistent actors that have ever written an event, and of the event store's
   * streams. Their order has no meaning, but is always the same. An id remains when all its events
   * are deleted.
   */
  @Override
  public Source<String, NotUsed> currentPersistenceIds() {
    return translated(ids.current(Optional.empty()));
  }

  /**
   * A page of {@link #currentPersistenceIds()}.
   *
   * @param afterId the last id of the previous page; empty for the first page
   * @param limit the maximum number of ids, from 0
   */
  @Override
  public Source<String, NotUsed> currentPersistenceIds(Optional<String> afterId, long limit) {
    if (limit < 0) {
      throw new IllegalArgumentException(
          String.format(Locale.ROOT, "limit = %,d: must be 0 or above", limit));
    }
    requireNonNull(afterId, "afterId").ifPresent(PersistenceIds::check);
    return translated(ids.current(afterId)).take(limit);
  }

  /**
   * The existing ids, followed by each new id within about one {@code refresh-interval}. Never
   * ends. This query reads all ids again after each interval, and keeps 16–20 bytes per id in
   * memory. It is meant for thousands of ids; millions are possible if the interval is long.
   */
  @Override
  public Source<String, NotUsed> persistenceIds() {
    return translated(ids.live());
  }

  /**
   * The highest sequence number of a persistence id, including deleted events; empty if the id has
   * never written an event.
   */
  @Override
  public CompletionStage<Optional<Long>> currentLastSequenceNumberByPersistenceId(
      String persistenceId) {
    return translatedStage(
        events
            .highestSequenceNr(checked(persistenceId))
            .thenApply(highest -> highest == 0 ? Optional.empty() : Optional.of(highest)));
  }

  /** The time when an event was written; empty if there is no event with this sequence number. */
  @Override
  public CompletionStage<Optional<Instant>> timestampOf(String persistenceId, long sequenceNr) {
    return translatedStage(
        events
            .find(checked(persistenceId), sequenceNr)
            .thenApply(row -> row.map(found -> Instant.ofEpochMilli(found.timestampMillis()))));
  }

  /**
   * Loads one event. If an event adapter converts it to several events, this is the first of them.
   * Fails with a {@link NoSuchElementException} if there is no event with this sequence number.
   *
   * @param <E> the type of the event; not checked
   */
  @Override
  public <E>
      CompletionStage<org.apache.pekko.persistence.query.typed.EventEnvelope<E>> loadEnvelope(
          String persistenceId, long sequenceNr) {
    return translatedStage(
        events
            .find(checked(persistenceId), sequenceNr)
            .thenCompose(row ->
                row.isEmpty()
                    ? completedFuture(
                        List.<org.apache.pekko.persistence.query.typed.EventEnvelope<E>>of())
                    : envelopes.<E>typed(row.get()))
            .thenApply(found ->
                found.stream()
                    .findFirst()
                    .orElseThrow(() ->
                        new NoSuchElementException(
                            "'%s' has no event %s".formatted(persistenceId, sequenceNr)))));
  }

  /**
   * All events of all persistent actors that match the filter, starting at an offset in the feed,
   * followed by new events. Never ends.
   *
   * <p>Every acknowledged event is delivered, no matter when and by which node it was written. A
   * delivered event never disappears afterwards. Each actor's events are first delivered in the
   * order of their sequence numbers. A query that resumes at an envelope's offset does not
   * redeliver earlier events, apart from the cases in {@code docs/guide/feed.md}, "Repeats". There
   * is no guaranteed order between events of different actors.
   *
   * @param offset a {@link FeedOffset}; {@link Offset#noOffset()} for the beginning; a {@link
   *     TimestampOffset} has the same meaning as {@link FeedOffset#since(java.time.Instant)}. If
   *     log rows that it needs are deleted, the source fails with an {@link
   *     io.holdfast.feed.ExpiredOffsetException}
   * @param <E> the type of the events; not checked
   */
  public <E> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> allEvents(
      FeedFilter filter, Offset offset) {
    return typedFeed(feed::live, requireNonNull(filter, "filter"), offset);
  }

  /**
   * Like {@link #allEvents}, but ends. Delivers at least all events that were acknowledged before
   * the source was run.
   *
   * @param offset as for {@link #allEvents}
   * @param <E> the type of the events; not checked
   */
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> currentAllEvents(
          FeedFilter filter, Offset offset) {
    return typedFeed(feed::current, requireNonNull(filter, "filter"), offset);
  }

  /** The events with a tag, delivered like {@link #allEvents}. */
  @Override
  public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
    return untypedFeed(feed::live, tagged(tag), offset);
  }

  /** The events with a tag, delivered like {@link #currentAllEvents}. */
  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
    return untypedFeed(feed::current, tagged(tag), offset);
  }

  /**
   * The events of entities of one type in a range of slices, delivered like {@link #allEvents}.
   *
   * @param entityType the entity type; empty for ids without one, which an event store's streams
   *     may have
   */
  @Override
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> eventsBySlices(
          String entityType, int minSlice, int maxSlice, Offset offset) {
    return allEvents(
        FeedFilter.all()
            .entityType(requireNonNull(entityType, "entityType"))
            .slices(minSlice, maxSlice),
        offset);
  }

  /**
   * The events of entities of one type in a range of slices, delivered like {@link
   * #currentAllEvents}.
   *
   * @param entityType the entity type; empty for ids without one, which an event store's streams
   *     may have
   */
  @Override
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed>
          currentEventsBySlices(String entityType, int minSlice, int maxSlice, Offset offset) {
    return currentAllEvents(
        FeedFilter.all()
            .entityType(requireNonNull(entityType, "entityType"))
            .slices(minSlice, maxSlice),
        offset);
  }

  @Override
  public int sliceForPersistenceId(String persistenceId) {
    return FeedFilter.sliceOf(requireNonNull(persistenceId, "persistenceId"));
  }

  /** Divides all slices into ranges of equal length, with both ends inclusive. */
  @Override
  public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
    return SliceRanges.of(numberOfRanges);
  }

  /**
   * Which part of its stored event an envelope of the feed has, from 0. An event adapter or an
   * upcaster may split an event; its parts have the same sequence number.
   *
   * @throws IllegalArgumentException if the envelope is from a query of one persistence id. There,
   *     all parts of an event are consecutive, so count them
   */
  public static int partOf(org.apache.pekko.persistence.query.typed.EventEnvelope<?> envelope) {
    return partOf(envelope.persistenceId(), envelope.offset());
  }

  /** The same as {@link #partOf(org.apache.pekko.persistence.query.typed.EventEnvelope)}. */
  public static int partOf(EventEnvelope envelope) {
    return partOf(envelope.persistenceId(), envelope.offset());
  }

  private static int partOf(String persistenceId, Offset offset) {
    if (offset instanceof FeedPosition position) {
      // The offset is after the envelope's part, so it counts that part. An unsplit event has 0.
      return Math.max(0, position.usedParts(persistenceId) - 1);
    }
    throw new IllegalArgumentException(
        "offset %s is none of the feed, and does not tell the part; count the envelopes with the same sequence number"
            .formatted(offset));
  }

  private interface FeedQuery {
    Source<FeedRow, NotUsed> rows(FeedFilter filter, FeedOffset from);
  }

  private static String checked(String persistenceId) {
    return PersistenceIds.checked(requireNonNull(persistenceId, "persistenceId"));
  }

  private static FeedFilter withoutClasses(FeedFilter filter) {
    Optional<String> problem = ClassTypes.check(filter.eventTypes());
    if (problem.isPresent()) {
      throw new IllegalArgumentException(problem.get());
    }
    return filter;
  }

  private static FeedFilter tagged(String tag) {
    return FeedFilter.all().tag(requireNonNull(tag, "tag"));
  }

  /** The offset may lie within a split event, so the envelopes skip the parts before it. */
  private <E> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> typedFeed(
      FeedQuery query, FeedFilter filter, Offset offset) {
    FeedPosition begin = FeedPosition.of(FeedPosition.convert(offset));
    return enveloped(
        query.rows(withoutClasses(filter), begin),
        PARALLEL_DECODINGS,
        event -> envelopes.<E>typed(event.row(), event.offset(), begin));
  }

  private Source<EventEnvelope, NotUsed> untypedFeed(
      FeedQuery query, FeedFilter filter, Offset offset) {
    FeedPosition begin = FeedPosition.of(FeedPosition.convert(offset));
    return enveloped(
        query.rows(withoutClasses(filter), begin),
        PARALLEL_DECODINGS,
        event -> envelopes.of(event.row(), event.offset(), begin));
  }

  /** Turns a failure into an element. A failed stage would overtake the events before it. */
  private static <T> CompletableFuture<Supplier<T>> inOrder(CompletableFuture<T> stage) {
    return stage.handle((result, failure) -> stage::join);
  }

  private static <T> Source<T, NotUsed> enveloped(
      Source<EventRow, NotUsed> rows, Function<EventRow, CompletableFuture<List<T>>> envelopes) {
    return enveloped(rows, /* parallelism= */ 1, envelopes);
  }

  private static <R, T> Source<T, NotUsed> enveloped(
      Source<R, NotUsed> rows, int parallelism, Function<R, CompletableFuture<List<T>>> envelopes) {
    return translated(
        rows.mapAsync(parallelism, row -> inOrder(envelopes.apply(row))).mapConcat(Supplier::get));
  }

  private static <T> Source<T, NotUsed> translated(Source<T, NotUsed> source) {
    return source.mapError(Throwable.class, HoldfastReadJournal::translate);
  }

  private static <T> CompletionStage<T> translatedStage(CompletionStage<T> stage) {
    return Stages.translated(stage, HoldfastReadJournal::translate);
  }

  private static Throwable translate(Throwable failure) {
    Throwable cause = Stages.unwrap(failure);
    return cause instanceof StorageException
        ? new QueryUnavailableException(String.valueOf(cause.getMessage()), cause)
        : cause;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.DecodedSearch;
import io.holdfast.internal.feed.search.SearchPage;
import io.holdfast.internal.feed.search.SearchQuery;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * A search for the events of all streams that were {@linkplain StreamDomainEvent#recordedAt
 * recorded} between two times. Immutable.
 *
 * <pre>{@code
 * EventSearch.between(nine, ten).correlationId("checkout-17").pages(store)
 *     .runForeach(page -> show(page.events(), page.progress()), system);
 * }</pre>
 *
 * <p>It finds the events that were acknowledged before its first page, and are not deleted. It
 * reads the writer logs for that time range, so its cost does not grow with the store. It also
 * reads those of later imports, and later logs that do not record how old their events can be (see
 * {@code docs/operations/upgrading.md}). If the logs do not cover the range, it reads all streams,
 * and {@linkplain Page#scanReason says so}. It writes nothing.
 *
 * <p>A wrapper of the store cannot filter the results, so the search is rejected unless each
 * wrapper {@linkplain ForwardingEventStore#allowsSearch allows it}. For the events of persistent
 * actors, pass {@link ActorEvents#store}.
 */
public final class EventSearch {
  /**
   * The result of a limited amount of work: it reads about 4 MB of events at most. A page without
   * events need not be the last one.
   *
   * @param events the matches, in roughly chronological order. In a scan, they come stream by
   *     stream
   * @param unreadable the events that may match, but that the store's serializer cannot read
   * @param examined how many stored events were read for this page
   * @param progress the estimated fraction of the search that is done, 0–1
   * @param searchedTo the time up to which the logs are searched; only events that were logged late
   *     may still follow with an earlier time. It stays at the search's beginning in a scan, and
   *     while it reads logs that do not record how old their events can be. On the last page, it is
   *     the search's end
   * @param scanReason why all streams are read; empty if only the logs for the time range are
   * @param continueFrom for {@link EventSearch#continueFrom}; empty if the search is complete. It
   *     fits into a URL, and is valid on all nodes with this version of Holdfast
   */
  public record Page(
      List<StreamDomainEvent<?>> events,
      List<UnreadableEventException> unreadable,
      int examined,
      double progress,
      Instant searchedTo,
      Optional<String> scanReason,
      Optional<String> continueFrom) {
    public Page {
      events = List.copyOf(events);
      unreadable = List.copyOf(unreadable);
    }
  }

  private final SearchQuery query;
  private final @Nullable String correlationId;

  private EventSearch(SearchQuery query, @Nullable String correlationId) {
    this.query = query;
    this.correlationId = correlationId;
  }

  /**
   * All events in a time range, including its start and excluding its end. Each further condition
   * narrows the search.
   *
   * @throws IllegalArgumentException if {@code from} is after {@code to}
   */
  public static EventSearch between(Instant from, Instant to) {
    return new EventSearch(
        new SearchQuery(from, to, FeedFilter.all(), /* scans= */ false, /* cursor= */ null), null);
  }

  /** Only events of one of these types, before or after upcasting. */
  public EventSearch type(String... anyOf) {
    return new EventSearch(query.with(query.filter().eventType(anyOf)), correlationId);
  }

  /** Only events of one of these classes, as in {@link FeedFilter#eventType(Class, Class[])}. */
  public EventSearch type(Class<?> first, Class<?>... more) {
    return new EventSearch(query.with(query.filter().eventType(first, more)), correlationId);
  }

  /** Only events with one of these tags. */
  public EventSearch tag(String... anyOf) {
    return new EventSearch(query.with(query.filter().tag(anyOf)), correlationId);
  }

  /** Only events with this correlation id. Unlike a type or a tag, it saves no reads. */
  public EventSearch correlationId(String id) {
    return new EventSearch(query, requireNonNull(id, "id"));
  }

  /**
   * Reads all streams. Use it for events that were stored with times over a minute in the future,
   * if their log does not record that; see {@code docs/operations/upgrading.md}.
   */
  public EventSearch inAllStreams() {
    return new EventSearch(query.scanning(), correlationId);
  }

  /** The rest of this search, after the page with this {@link Page#continueFrom}. */
  public EventSearch continueFrom(String cursor) {
    return new EventSearch(query.continueFrom(requireNonNull(cursor, "cursor")), correlationId);
  }

  /**
   * Reads one page.
   *
   * @return fails with an {@link EventStoreException}. After an {@link UnavailableException}, read
   *     the same page again. A {@link RejectedException} says that a wrapper does not allow
   *     searches, that the cursor belongs to another time range or another store, or that log rows
   *     for it are gone
   */
  public CompletionStage<Page> readPage(EventStore store) {
    return Stages.unwrapped(
        DecodedSearch.read(requireNonNull(store, "store"), query, correlationId)
            .thenApply(EventSearch::pageOf));
  }

  private static Page pageOf(DecodedSearch.Found found) {
    SearchPage<StreamDomainEvent<?>> page = found.page();
    return new Page(
        page.found(),
        found.unreadable(),
        page.examined(),
        page.progress(),
        page.searchedTo(),
        page.scanReason(),
        page.continueFrom());
  }

  /** Reads all pages, on demand. The source fails like {@link #readPage}. */
  public Source<Page, NotUsed> pages(EventStore store) {
    requireNonNull(store, "store");
    return Source.<Optional<EventSearch>, Page>unfoldAsync(
        Optional.of(this),
        rest ->
            rest.isEmpty()
                ? completedFuture(Optional.empty())
                : Stages.unwrapped(
                    rest.get()
                        .readPage(store)
                        .thenApply(page ->
                            Optional.of(
                                Pair.create(page.continueFrom().map(this::continueFrom), page)))));
  }
}

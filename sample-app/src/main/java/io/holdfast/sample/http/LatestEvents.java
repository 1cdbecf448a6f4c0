// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.http.Answers;
import io.holdfast.console.internal.http.ApiJson;
import io.holdfast.console.internal.http.EventJson;
import io.holdfast.console.internal.http.FeedParts;
import io.holdfast.console.internal.http.FeedParts.Range;
import io.holdfast.console.internal.http.LiveRoutes;
import io.holdfast.console.internal.http.Parameters;
import io.holdfast.console.internal.http.Problem;
import io.holdfast.console.internal.http.Responder;
import io.holdfast.console.internal.http.UnreadableEvents;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedFilter;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * The feed backwards, page by page: the latest events of all streams, then earlier ones. The feed
 * can be read forwards only. So each page reads the events before a place, and keeps the last.
 */
public final class LatestEvents extends Responder {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_LIMIT = 1_000;
  private static final int MAX_READ = 100_000;
  private static final long MAX_BYTES = 2 << 20;

  /** An event that was deleted does not end a page. Events so much later do. */
  private static final Duration MAX_DISORDER = Duration.ofSeconds(10);

  private final FeedParts feed;

  public LatestEvents(FeedParts feed) {
    this.feed = feed;
  }

  /** The route {@code /api/latest-events}. */
  public Route route() {
    return path(
        "latest-events",
        () -> get(() -> answer(this::page, "before", "limit", "category", "type", "tag")));
  }

  private CompletionStage<HttpResponse> page(HttpRequest request) {
    Parameters parameters = new Parameters(request);
    int limit = (int) parameters.number("limit", 1, MAX_LIMIT).orElse(DEFAULT_LIMIT);
    Range range = range(LiveRoutes.filter(parameters), parameters.text("before"));
    return feed.findLast(range, limit)
        .thenCompose(begin -> {
          Page page = new Page(limit, begin);
          UnreadableEvents unreadable = new UnreadableEvents();
          return feed.read(range, FeedParts.offset(begin), MAX_READ, page::add, unreadable)
              .thenApply(part -> {
                if (!part.isEnd()) {
                  throw feed.tooSlow();
                }
                ObjectNode json = page.json().put("offset", part.offset().toString());
                json.set("unreadable", unreadable.json());
                return Answers.ok(json);
              });
        });
  }

  /**
   * The events before a place.
   *
   * @param before a time; or an event, as {@link #placeOf} writes it
   */
  private static Range range(FeedFilter filter, String before) {
    if (before.isEmpty()) {
      return Range.untilNow(filter);
    }
    String[] parts = before.split("/", 3);
    try {
      Instant now = Instant.now();
      Instant given = Instant.parse(parts[0]);
      Instant time =
          given.isAfter(now) ? now : given.isBefore(Instant.EPOCH) ? Instant.EPOCH : given;
      if (parts.length == 1) {
        return new Range(filter, time, event -> event.timestamp() >= time.toEpochMilli());
      }
      long version = Long.parseLong(parts[1]);
      String streamId = parts[2];
      long latest = time.plus(MAX_DISORDER).toEpochMilli();
      return new Range(
          filter,
          time,
          event ->
              event.timestamp() > latest
                  || (event.version() == version && event.streamId().equals(streamId)));
    } catch (DateTimeException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw Problem.badRequest(
              "before is neither a time, such as 2026-01-31T12:00:00Z, nor the next of another page")
          .with("value", before);
    }
  }

  private static String placeOf(StreamDomainEvent<?> event) {
    return "%s/%s/%s"
        .formatted(Instant.ofEpochMilli(event.timestamp()), event.version(), event.streamId());
  }

  /** The last events that were added, in a limited number and size. */
  private static final class Page {
    private final int limit;
    private final Optional<Instant> begin;

    /** The latest event comes first. */
    private final Deque<Kept> events = new ArrayDeque<>();

    private long bytes;
    private long newest;
    private boolean isCut;

    /**
     * An event of the page.
     *
     * @param isPageBoundary whether the next page can end at this event. An event that comes again,
     *     because its stream has moved, is older than the events before it. The next page may have
     *     it, too
     */
    private record Kept(String place, ObjectNode json, int bytes, boolean isPageBoundary) {}

    Page(int limit, Optional<Instant> begin) {
      this.limit = limit;
      this.begin = begin;
      // The first events were logged at the beginning, and recorded a moment before it.
      this.newest = begin.map(time -> time.minus(MAX_DISORDER).toEpochMilli()).orElse(0L);
    }

    void add(StreamDomainEvent<?> event) {
      ObjectNode json = EventJson.write(event);
      int size = ApiJson.write(json).length;
      events.addFirst(new Kept(placeOf(event), json, size, event.timestamp() >= newest));
      newest = Math.max(newest, event.timestamp());
      bytes += size;
      while (events.size() > limit || (bytes > MAX_BYTES && events.size() > 1)) {
        bytes -= events.removeLast().bytes();
        isCut = true;
      }
    }

    ObjectNode json() {
      String next = null;
      if (isCut || begin.isPresent()) {
        if (events.stream().anyMatch(Kept::isPageBoundary)) {
          while (!events.getLast().isPageBoundary()) {
            events.removeLast();
          }
        }
        next = events.isEmpty() ? begin.orElseThrow().toString() : events.getLast().place();
      }
      ObjectNode json = ApiJson.MAPPER.createObjectNode();
      ArrayNode array = json.putArray("events");
      events.forEach(event -> array.add(event.json()));
      return json.put("next", next);
    }
  }
}

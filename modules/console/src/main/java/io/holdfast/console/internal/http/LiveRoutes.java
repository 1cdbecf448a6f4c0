// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.pekko.PortableCalls;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.CacheControl;
import org.apache.pekko.http.javadsl.model.headers.CacheDirectives;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.model.sse.ServerSentEvent;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import scala.PartialFunction;

/** Subscriptions to one stream and to the feed of all streams, as server-sent events. */
public final class LiveRoutes extends Responder {
  /** A comment, which clients do not treat as an event. */
  private static final Pieces.Heartbeat HEARTBEAT =
      new Pieces.Heartbeat(Duration.ofSeconds(15), ByteString.fromString(":\n\n"));

  private static final String EVENT = "event";
  private static final Pattern SLICES = Pattern.compile("(\\d{1,4})-(\\d{1,4})");

  /**
   * The last event of a subscription that has failed. It has no id, so clients keep their place.
   */
  private static final PartialFunction<Throwable, ServerSentEvent> FAILED =
      PortableCalls.partial(
          EventStoreException.class,
          failure -> true,
          failure -> ServerSentEvent.create(Failures.problem(failure).json().toString(), "error"));

  private final EventStore store;
  private final EventStreams open;

  public LiveRoutes(EventStore store, EventStreams open) {
    this.store = store;
    this.open = open;
  }

  /** The routes below {@code /api}. */
  public Route route() {
    return concat(
        path(
            "events",
            () -> get(() -> answer(this::feed, "category", "type", "tag", "slices", "from"))),
        path(
            PathMatchers.segment("streams").slash(PathMatchers.segment()).slash("events"),
            id -> get(() -> answer(request -> stream(id, request), "fromVersion"))));
  }

  private CompletionStage<HttpResponse> stream(String id, HttpRequest request) {
    Parameters parameters = new Parameters(request);
    Optional<String> last = StreamRoutes.header(request, "Last-Event-ID");
    long seen =
        last.map(LiveRoutes::version)
            .orElseGet(() -> parameters.number("fromVersion", 1, Long.MAX_VALUE).orElse(1) - 1);
    // This request comes first, so that a failure becomes an error response and does not break off
    // a response that has started. A client cannot have seen a higher version than this one, even
    // if an append has not been answered yet: a linearizable query waits for the write that is
    // in flight.
    return store
        .getStreamVersion(id)
        .thenApply(version -> {
          if (seen > version) {
            throw Problem.badRequest(
                    "the stream has not had this version, after which to begin; it may be of another store, and events would be left out. Begin without it")
                .with("value", seen)
                .with("streamId", id)
                .with("currentVersion", version);
          }
          return live(
              request,
              Long.toString(seen),
              store
                  .subscribeToStream(id, seen + 1)
                  .map(event -> sent(event, Long.toString(event.version()))));
        });
  }

  private static long version(String lastEventId) {
    if (!lastEventId.matches("\\d{1,18}")) {
      throw Problem.badRequest("Last-Event-ID is no version of a stream")
          .with("value", lastEventId);
    }
    return Long.parseLong(lastEventId);
  }

  private CompletionStage<HttpResponse> feed(HttpRequest request) {
    Parameters parameters = new Parameters(request);
    Optional<String> last = StreamRoutes.header(request, "Last-Event-ID");
    FeedOffset from = last.map(LiveRoutes::parse).orElseGet(() -> offset(parameters.text("from")));
    FeedFilter filter = filter(parameters);
    // This request comes first, so that a failure becomes an error response and does not break off
    // a response that has started.
    return store
        .findOffset(from)
        .thenApply(begin ->
            live(
                request,
                begin.toString(),
                store
                    .subscribeAll(filter, begin)
                    .map(event -> sent(event.event(), event.offset().toString()))));
  }

  /** A place in the feed, as requests name it. */
  static FeedOffset offset(String from) {
    if (from.isEmpty() || from.equals("beginning")) {
      return FeedOffset.beginning();
    }
    try {
      return FeedOffset.since(Instant.parse(from));
    } catch (DateTimeParseException noTime) {
      return parse(from);
    }
  }

  private static FeedOffset parse(String offset) {
    try {
      return FeedOffset.parse(offset);
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest(
              "neither beginning, streams-first, now, a time such as 2026-01-31T12:00:00Z, nor an"
                  + " offset that this feed gave as an event's id")
          .with("value", offset);
    }
  }

  public static FeedFilter filter(Parameters parameters) {
    FeedFilter filter = FeedFilter.all();
    if (!parameters.text("category").isEmpty()) {
      filter = filter.category(parameters.text("category"));
    }
    if (!parameters.text("type").isEmpty()) {
      filter = filter.eventType(parameters.text("type"));
    }
    if (!parameters.text("tag").isEmpty()) {
      filter = filter.tag(parameters.text("tag"));
    }
    if (parameters.has("slices")) {
      Matcher range = SLICES.matcher(parameters.text("slices"));
      int min = range.matches() ? Integer.parseInt(range.group(1)) : 1;
      int max = range.matches() ? Integer.parseInt(range.group(2)) : 0;
      if (min > max || max >= FeedFilter.NUMBER_OF_SLICES) {
        throw Problem.badRequest("slices is no range within 0-1023, such as 0-511")
            .with("value", parameters.text("slices"));
      }
      filter = filter.slices(min, max);
    }
    return filter;
  }

  private static ServerSentEvent sent(StreamDomainEvent<?> event, String id) {
    String json = new String(ApiJson.write(EventJson.write(event)), StandardCharsets.UTF_8);
    return ServerSentEvent.create(json, Optional.of(EVENT), Optional.of(id), OptionalInt.empty());
  }

  /**
   * Begins with an id alone. A client that loses the connection before the first event then
   * continues at the same place, also after {@code from=now}. Without any bytes, the status and the
   * headers would not be sent either.
   *
   * @param begin the id after which the events follow
   */
  private HttpResponse live(
      HttpRequest request, String begin, Source<ServerSentEvent, NotUsed> events) {
    return HttpResponse.create()
        .addHeader(CacheControl.create(CacheDirectives.NO_STORE))
        // Lets nginx pass each event on immediately.
        .addHeader(RawHeader.create("X-Accel-Buffering", "no"))
        .withEntity(
            HttpEntities.createChunked(
                MediaTypes.TEXT_EVENT_STREAM.toContentType(),
                open.limited(
                    request,
                    Source.single(ByteString.fromString("id:%s\n\n".formatted(begin)))
                        .concatLazy(
                            events
                                .recover(FAILED)
                                .map(LiveRoutes::encoded)
                                .via(new Pieces(HEARTBEAT))))));
  }

  private static ByteString encoded(ServerSentEvent event) {
    return ((org.apache.pekko.http.scaladsl.model.sse.ServerSentEvent) event).encode();
  }
}

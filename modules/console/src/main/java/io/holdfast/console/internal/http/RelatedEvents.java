// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.http.Conversation.Link;
import io.holdfast.console.internal.http.FeedParts.Range;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedOffset;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * The causes and effects of an event, and the events that an id belongs to. The store has no index
 * of them, so a {@link ConversationSearch} looks for them. A request that names a place in the
 * feed, or an id without a time, reads a limited part of the feed instead.
 */
public final class RelatedEvents extends Responder {
  private static final int MAX_SEARCHED = 20_000;
  private static final int LATEST = 2_000;
  private static final Duration BEFORE = Duration.ofMinutes(10);

  private final EventStore store;
  private final FeedParts feed;

  public RelatedEvents(EventStore store, FeedParts feed) {
    this.store = store;
    this.feed = feed;
  }

  /** The routes below {@code /api}. */
  public Route route() {
    return concat(
        path(
            "related-events",
            () -> get(() -> answer(this::findId, "id", "from", "since", "after"))),
        path(
            PathMatchers.segment("streams").slash(PathMatchers.segment()).slash("related"),
            id ->
                get(() ->
                    answer(request -> find(id, request), "version", "from", "since", "after"))));
  }

  private CompletionStage<HttpResponse> findId(HttpRequest request) {
    Parameters parameters = new Parameters(request);
    String id = parameters.text("id");
    if (id.isEmpty()) {
      throw Problem.badRequest(
          "id is missing; it is that of an event, a correlation or a transaction");
    }
    Optional<Instant> since = parameters.time("since");
    if (since.isPresent() && !parameters.has("from")) {
      return search(new Conversation(id), since.get(), since.get(), parameters);
    }
    CompletionStage<FeedOffset> from =
        parameters.has("from")
            ? CompletableFuture.completedFuture(LiveRoutes.offset(parameters.text("from")))
            : feed.findLast(Range.all(), LATEST).thenApply(FeedParts::offset);
    return from.thenCompose(begin -> readFeed(new Conversation(id), begin));
  }

  private CompletionStage<HttpResponse> find(String id, HttpRequest request) {
    Parameters parameters = new Parameters(request);
    long version = parameters.number("version", 1, Long.MAX_VALUE).orElse(1);
    ReadStreamOptions itself = ReadStreamOptions.all().fromVersion(version).toVersion(version);
    return store
        .readStream(id, itself)
        .thenCompose(read -> {
          StreamDomainEvent<?> event =
              read.events().stream()
                  .findFirst()
                  .orElseThrow(() ->
                      Problem.notFound("the stream has no event with this version")
                          .with("value", version));
          Instant at = event.recordedAt();
          return parameters.has("from")
              ? readFeed(new Conversation(event), LiveRoutes.offset(parameters.text("from")))
              : search(
                  new Conversation(event),
                  parameters.time("since").orElse(at.minus(BEFORE)),
                  at,
                  parameters);
        });
  }

  private CompletionStage<HttpResponse> search(
      Conversation conversation, Instant since, Instant event, Parameters parameters) {
    return new ConversationSearch(store, conversation, feed.maxTime())
        .run(since, event, parameters.text("after"))
        .thenApply(result -> Answers.ok(json(conversation, result)));
  }

  private CompletionStage<HttpResponse> readFeed(Conversation conversation, FeedOffset from) {
    long[] searchedTo = new long[1];
    UnreadableEvents unreadable = new UnreadableEvents();
    return feed.read(
            Range.all(),
            from,
            MAX_SEARCHED,
            event -> {
              conversation.offer(event);
              searchedTo[0] = event.timestamp();
            },
            unreadable)
        .thenApply(part -> {
          Instant end = part.isEnd() ? null : Instant.ofEpochMilli(searchedTo[0]);
          return Answers.ok(
              json(
                  conversation,
                  new ConversationSearch.Result(part.events(), end, null, unreadable)));
        });
  }

  private static ObjectNode json(Conversation conversation, ConversationSearch.Result result) {
    ObjectNode json = ApiJson.MAPPER.createObjectNode();
    ArrayNode events = json.putArray("events");
    for (Link link : conversation.links()) {
      events
          .addObject()
          .put("streamId", link.position().streamId())
          .put("version", link.position().version())
          .put("id", link.id())
          .put("type", link.type())
          .put("timestamp", Instant.ofEpochMilli(link.timestamp()).toString())
          .put("time", Objects.toString(link.time(), null))
          .put("causationId", link.causationId())
          .put("correlationId", link.correlationId());
    }
    json.set("unreadable", result.unreadable().json());
    return json.put("searched", result.searched())
        .put("searchedTo", Objects.toString(result.searchedTo(), null))
        .put("next", result.next())
        .put("more", conversation.isFull());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.EventSearch;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;

/** One page of an {@link EventSearch} per request. */
public final class SearchRoute extends Responder {
  /**
   * Later events of a page come without payloads, which may be much larger than they are stored.
   */
  private static final long MAX_BYTES = 2 << 20;

  private static final ShownPayloads.Payload LEFT_OUT =
      new ShownPayloads.Payload(
          "",
          () ->
              new ShownPayloads.Shown(
                  NullNode.getInstance(), "Not loaded. Open the event to see it."));

  private final EventStore store;

  public SearchRoute(EventStore store) {
    this.store = store;
  }

  /** The route {@code /api/search}. */
  public Route route() {
    return path(
        "search",
        () -> get(() -> answer(this::page, "from", "to", "type", "tag", "correlationId", "after")));
  }

  private CompletionStage<HttpResponse> page(HttpRequest request) {
    Parameters given = new Parameters(request);
    Optional<Instant> from = given.time("from");
    Optional<Instant> to = given.time("to");
    if (from.isEmpty() || to.isEmpty() || from.get().isAfter(to.get())) {
      throw Problem.badRequest(
          "a search needs the times from and to, and from must not be the later one");
    }
    EventSearch search = EventSearch.between(from.get(), to.get());
    search = narrowed(search, given.text("type"), EventSearch::type);
    search = narrowed(search, given.text("tag"), EventSearch::tag);
    search = narrowed(search, given.text("correlationId"), EventSearch::correlationId);
    search = narrowed(search, given.text("after"), EventSearch::continueFrom);
    return search.readPage(store).thenApply(page -> Answers.ok(json(page)));
  }

  private static EventSearch narrowed(
      EventSearch search, String value, BiFunction<EventSearch, String, EventSearch> condition) {
    return value.isEmpty() ? search : condition.apply(search, value);
  }

  private static ObjectNode json(EventSearch.Page page) {
    ObjectNode json = ApiJson.MAPPER.createObjectNode();
    ArrayNode events = json.putArray("events");
    long bytes = 0;
    for (StreamDomainEvent<?> event : page.events()) {
      ObjectNode written = EventJson.write(bytes < MAX_BYTES ? event : event.withPayload(LEFT_OUT));
      bytes += ApiJson.write(written).length;
      events.add(written);
    }
    UnreadableEvents unreadable = new UnreadableEvents();
    page.unreadable().forEach(unreadable::add);
    json.set("unreadable", unreadable.json());
    return json.put("searched", page.examined())
        .put("percent", (int) (100 * page.progress()))
        .put("searchedTo", page.searchedTo().toString())
        .put("scanReason", page.scanReason().orElse(null))
        .put("next", page.continueFrom().orElse(null));
  }
}

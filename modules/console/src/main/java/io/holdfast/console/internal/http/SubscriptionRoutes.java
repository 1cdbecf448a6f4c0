// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.operations.ParkedChoice;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Durable subscriptions: their status, their parked events, and the actions, which are logged. */
public final class SubscriptionRoutes extends Responder {
  private static final Logger ACTIONS = LoggerFactory.getLogger("io.holdfast.console.actions");
  static final int MAX_PARKED = 1_000;

  /** The name of an exception's class before its message. The node's log has it. */
  private static final Pattern CLASS = Pattern.compile("^[\\w.$]+: ");

  private final Subscriptions subscriptions;
  private final Bodies bodies;

  public SubscriptionRoutes(Subscriptions subscriptions, Bodies bodies) {
    this.subscriptions = subscriptions;
    this.bodies = bodies;
  }

  /** The routes below {@code /api/subscriptions}. */
  public Route route() {
    return concat(
        pathEnd(() -> get(() -> answer(request -> list()))),
        pathPrefix(PathMatchers.segment(), this::route));
  }

  private Route route(String name) {
    Route route =
        concat(
            path(
                "lag",
                () ->
                    get(() ->
                        answer(request ->
                            CompletableFuture.completedFuture(
                                Answers.ok(subscriptions.lag(name)))))),
            pathPrefix(
                "parked",
                () ->
                    concat(
                        pathEnd(() -> get(() -> answer(request -> parked(name)))),
                        action("replay", name, List.of("events"), body -> replay(name, body)),
                        action(
                            "discard",
                            name,
                            List.of("events", "neverMind"),
                            body -> discard(name, body)))));
    for (Subscriptions.Change change : subscriptions.changes()) {
      route =
          route.orElse(
              action(
                  change.path(),
                  name,
                  change.members(),
                  body ->
                      change
                          .run()
                          .apply(name, body)
                          .thenApply(report -> object().put("name", name).put("report", report))));
    }
    return route;
  }

  private static ObjectNode object() {
    return ApiJson.MAPPER.createObjectNode();
  }

  private CompletionStage<HttpResponse> list() {
    return subscriptions.list().thenApply(all -> Answers.ok(object().set("subscriptions", all)));
  }

  private CompletionStage<HttpResponse> parked(String name) {
    return subscriptions
        .firstParked(name)
        .thenApply(listing -> {
          List<ParkedEvent> parked = listing.events();
          ObjectNode json = ApiJson.MAPPER.createObjectNode();
          ArrayNode events = json.putArray("events");
          for (ParkedEvent event : parked.subList(0, Math.min(parked.size(), MAX_PARKED))) {
            events
                .addObject()
                .put("instance", event.instance())
                .put("streamId", event.streamId())
                .put("version", event.version())
                .put("attempts", event.attempts())
                .put("error", withoutClass(event.error()))
                .put("parkedAt", event.parkedAt().toString());
          }
          if (listing.orMore()) {
            json.put("atLeast", true);
          }
          return Answers.ok(json.put("total", parked.size()));
        });
  }

  public static String withoutClass(String error) {
    return CLASS.matcher(error).replaceFirst("");
  }

  public static FeedOffset offset(JsonNode body) {
    String from = body.path("from").textValue();
    if (from == null || from.isEmpty()) {
      throw Problem.badRequest(
          "from is missing, or not a string; it is beginning, now, a time or an offset");
    }
    return LiveRoutes.offset(from);
  }

  /**
   * @param members the names of all members that the body may have
   */
  private Route action(
      String action,
      String name,
      List<String> members,
      Function<JsonNode, CompletionStage<ObjectNode>> run) {
    Function<HttpRequest, CompletionStage<HttpResponse>> handler =
        request -> {
          Preconditions.requireNone(request);
          // As JSON, no name can break the line of the log.
          String what =
              "%s %s from %s".formatted(action, TextNode.valueOf(name), Server.client(request));
          return bodies.withJson(
              request, bytes -> logged(what, ApiJson.readObject(bytes, members), run));
        };
    return path(action, () -> post(() -> answer(handler)));
  }

  /** Logs the request first, so that it is known even if this process dies before the result. */
  private static CompletionStage<HttpResponse> logged(
      String what, JsonNode body, Function<JsonNode, CompletionStage<ObjectNode>> run) {
    ACTIONS.info("Requested: {}: {}", what, body);
    return CompletableFuture.completedFuture(body)
        .thenCompose(run)
        .exceptionallyCompose(Failures::ofChange)
        .handle((result, failure) -> {
          if (failure == null) {
            ACTIONS.info("Answered: {}: {}", what, result);
            return Answers.ok(result);
          }
          Problem problem = Failures.problem(failure);
          ACTIONS.info("Failed: {}: {}", what, problem.json());
          return problem.response();
        });
  }

  private CompletionStage<List<ParkedEvent>> chosen(String name, JsonNode body) {
    ParkedChoice named = ParkedChoice.of(List.copyOf(positions(body.path("events"))));
    return subscriptions.parked(name, new Subscriptions.Choice(named));
  }

  private static Set<ParkedChoice.Event> positions(JsonNode events) {
    Set<ParkedChoice.Event> positions = new HashSet<>();
    for (JsonNode event : events) {
      if (!event.path("streamId").isTextual() || !ApiJson.isVersion(event.path("version"))) {
        throw Problem.badRequest("an event is not {\"streamId\": a text, \"version\": a number}")
            .with("value", event);
      }
      positions.add(
          new ParkedChoice.Event(
              event.path("streamId").textValue(), event.path("version").longValue()));
    }
    if (!events.isArray() || positions.isEmpty() || positions.size() > MAX_PARKED) {
      throw Problem.badRequest(
              String.format(
                  Locale.ROOT, "events is no array of 1 to %,d parked events", MAX_PARKED))
          .with("limit", MAX_PARKED);
    }
    return positions;
  }

  private CompletionStage<ObjectNode> replay(String name, JsonNode body) {
    return chosen(name, body)
        .thenCompose(events -> subscriptions.replay(name, events))
        .thenApply(replayed ->
            object()
                .put("handled", replayed.handled())
                .put("gone", replayed.gone())
                .put("failed", replayed.failed()));
  }

  private CompletionStage<ObjectNode> discard(String name, JsonNode body) {
    JsonNode neverMind = body.path("neverMind");
    if (!neverMind.isMissingNode() && !neverMind.isBoolean()) {
      throw Problem.badRequest("neverMind is neither true nor false").with("value", neverMind);
    }
    DiscardMeaning meaning =
        neverMind.booleanValue() ? DiscardMeaning.NEVER_MIND : DiscardMeaning.REFUSED;
    return chosen(name, body)
        .thenCompose(events -> subscriptions.discard(name, events, meaning))
        .thenApply(count -> object().put("discarded", count));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.SubscriptionStatus;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** The durable subscriptions of this application: their status, and their parked events. */
final class SubscriptionRoutes extends Responder {
  private static final int MAX_PARKED = 1_000;
  private static final int PARALLEL_DISCARDS = 8;
  private static final Duration LAG_INTERVAL = Duration.ofMinutes(1);

  /** The name of an exception's class before its message. The node's log has it. */
  private static final Pattern CLASS = Pattern.compile("^[\\w.$]+: ");

  private final ActorSystem<?> system;
  private final List<DurableSubscription> subscriptions;

  /** By the names of the subscriptions. */
  private final Map<String, LagHistory> lags = new HashMap<>();

  private final Bodies bodies;

  SubscriptionRoutes(
      ActorSystem<?> system, List<DurableSubscription> subscriptions, Bodies bodies) {
    this.system = system;
    this.subscriptions = subscriptions;
    this.bodies = bodies;
    for (DurableSubscription one : subscriptions) {
      lags.put(one.name(), new LagHistory(system, one, LAG_INTERVAL));
    }
  }

  /** The routes below {@code /api/subscriptions}. */
  Route route() {
    return concat(
        pathEnd(() -> get(() -> answer(request -> list()))),
        pathPrefix(
            PathMatchers.segment(),
            name ->
                concat(
                    path("lag", () -> get(() -> answer(request -> lag(name)))),
                    path("pause", () -> change(name, List.of(), (one, body) -> one.pause())),
                    path("resume", () -> change(name, List.of(), (one, body) -> one.resume())),
                    path(
                        "reset",
                        () ->
                            change(name, List.of("from"), (one, body) -> one.reset(offset(body)))),
                    pathPrefix(
                        "parked",
                        () ->
                            concat(
                                pathEnd(() -> get(() -> answer(request -> parked(name)))),
                                path("replay", () -> changeParked(name, this::replay)),
                                path("discard", () -> changeParked(name, this::discard)))))));
  }

  private DurableSubscription find(String name) {
    return subscriptions.stream()
        .filter(subscription -> subscription.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                Problem.notFound("there is no such subscription; GET /api/subscriptions lists them")
                    .with("value", name));
  }

  private CompletionStage<HttpResponse> list() {
    CompletionStage<ArrayNode> all =
        CompletableFuture.completedFuture(ApiJson.MAPPER.createArrayNode());
    for (DurableSubscription subscription : subscriptions) {
      all = all.thenCombine(subscription.status(), (array, status) -> array.add(json(status)));
    }
    return all.thenApply(
        array -> {
          ObjectNode json = ApiJson.MAPPER.createObjectNode();
          json.set("subscriptions", array);
          return Answers.ok(json);
        });
  }

  private static ObjectNode json(SubscriptionStatus status) {
    ObjectNode json = ApiJson.MAPPER.createObjectNode();
    json.put("name", status.name()).put("paused", status.paused());
    ArrayNode instances = json.putArray("instances");
    status.instances().forEach(instance -> instances.add(json(instance)));
    return json;
  }

  private static ObjectNode json(InstanceStatus instance) {
    ObjectNode json = ApiJson.MAPPER.createObjectNode();
    json.put("instance", instance.instance())
        .put("slices", "%s-%s".formatted(instance.slices().min(), instance.slices().max()))
        .put("state", instance.state().name())
        .put("attempts", instance.attempts())
        .put("error", instance.error().map(SubscriptionRoutes::withoutClass).orElse(null))
        .put(
            "parkedEvents",
            instance.parkedEvents().isPresent() ? instance.parkedEvents().getAsLong() : null);
    json.putObject("lag")
        .put("events", instance.lag().events())
        .put("atLeast", instance.lag().atLeast())
        .put("millis", instance.lag().time().toMillis());
    return json;
  }

  private CompletionStage<HttpResponse> lag(String name) {
    LagHistory lag = requireNonNull(lags.get(find(name).name()));
    return CompletableFuture.completedFuture(Answers.ok(lag.json()));
  }

  private CompletionStage<HttpResponse> parked(String name) {
    return find(name)
        .parked()
        .thenApply(
            parked -> {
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
              return Answers.ok(json.put("total", parked.size()));
            });
  }

  private static String withoutClass(String error) {
    return CLASS.matcher(error).replaceFirst("");
  }

  private static FeedOffset offset(JsonNode body) {
    String from = body.path("from").textValue();
    if (from == null || from.isEmpty()) {
      throw Problem.badRequest(
          "from is missing, or not a string; it is beginning, now, a time or an offset");
    }
    return LiveRoutes.offset(from);
  }

  private Route change(
      String name,
      List<String> members,
      BiFunction<DurableSubscription, JsonNode, CompletionStage<Void>> change) {
    return changing(
        name,
        members,
        (subscription, body) ->
            change
                .apply(subscription, body)
                .thenApply(done -> ApiJson.MAPPER.createObjectNode().put("name", name)));
  }

  private Route changeParked(
      String name,
      BiFunction<DurableSubscription, List<ParkedEvent>, CompletionStage<ObjectNode>> change) {
    return changing(
        name,
        List.of("events"),
        (subscription, body) -> {
          Set<EventPosition> chosen = positions(body.path("events"));
          return subscription
              .parked()
              .thenCompose(
                  parked ->
                      change.apply(
                          subscription,
                          parked.stream()
                              .filter(
                                  event ->
                                      chosen.contains(
                                          new EventPosition(event.streamId(), event.version())))
                              .toList()));
        });
  }

  /**
   * A change of a subscription.
   *
   * @param members the names of all members that the body may have
   */
  private Route changing(
      String name,
      List<String> members,
      BiFunction<DurableSubscription, JsonNode, CompletionStage<ObjectNode>> change) {
    Function<HttpRequest, CompletionStage<HttpResponse>> handler =
        request -> {
          Preconditions.requireNone(request);
          return bodies.withJson(
              request,
              bytes -> {
                ObjectNode body = ApiJson.readObject(bytes, members);
                return change
                    .apply(find(name), body)
                    .thenApply(Answers::ok)
                    .exceptionallyCompose(Failures::ofChange);
              });
        };
    return post(() -> answer(handler));
  }

  private static Set<EventPosition> positions(JsonNode events) {
    Set<EventPosition> positions = new HashSet<>();
    for (JsonNode event : events) {
      if (!event.path("streamId").isTextual() || !ApiJson.isVersion(event.path("version"))) {
        throw Problem.badRequest("an event is not {\"streamId\": a text, \"version\": a number}")
            .with("value", event);
      }
      positions.add(
          new EventPosition(event.path("streamId").textValue(), event.path("version").longValue()));
    }
    if (!events.isArray() || positions.isEmpty() || positions.size() > MAX_PARKED) {
      throw Problem.badRequest(
              String.format(
                  Locale.ROOT, "events is no array of 1 to %,d parked events", MAX_PARKED))
          .with("limit", MAX_PARKED);
    }
    return positions;
  }

  private CompletionStage<ObjectNode> replay(
      DurableSubscription subscription, List<ParkedEvent> events) {
    return subscription
        .replayParked(events)
        .thenApply(
            replayed ->
                ApiJson.MAPPER
                    .createObjectNode()
                    .put("handled", replayed.handled())
                    .put("gone", replayed.gone())
                    .put("failed", replayed.failed()));
  }

  private CompletionStage<ObjectNode> discard(
      DurableSubscription subscription, List<ParkedEvent> events) {
    return Source.from(events)
        .mapAsync(
            PARALLEL_DISCARDS,
            event -> subscription.discardParked(event).thenApply(done -> Done.getInstance()))
        .runWith(Sink.ignore(), system)
        .thenApply(done -> ApiJson.MAPPER.createObjectNode().put("discarded", events.size()));
  }
}

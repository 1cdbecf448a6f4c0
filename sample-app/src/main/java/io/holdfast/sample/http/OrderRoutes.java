// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.http.Answers;
import io.holdfast.console.internal.http.ApiJson;
import io.holdfast.console.internal.http.Bodies;
import io.holdfast.console.internal.http.EventJson;
import io.holdfast.console.internal.http.Failures;
import io.holdfast.console.internal.http.Parameters;
import io.holdfast.console.internal.http.Preconditions;
import io.holdfast.console.internal.http.Problem;
import io.holdfast.console.internal.http.Responder;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.sample.common.Stages;
import io.holdfast.sample.orders.OrderCommand;
import io.holdfast.sample.orders.OrderExpiry;
import io.holdfast.sample.orders.OrderJson;
import io.holdfast.sample.orders.OrderRefusedException;
import io.holdfast.sample.orders.OrderRow;
import io.holdfast.sample.orders.OrderState;
import io.holdfast.sample.orders.OrderView;
import io.holdfast.sample.orders.Orders;
import io.holdfast.serialization.SerializationException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Commands to orders, the state of an order at any version, and the list of orders that a
 * subscription updates.
 */
final class OrderRoutes extends Responder {
  private static final int DEFAULT_LIMIT = 50;
  private static final int MAX_LIMIT = 500;
  private static final String PAY_WITHIN = "payWithinSeconds";
  private static final int MAX_PAY_WITHIN_SECONDS = 365 * 24 * 3_600;
  private static final Map<String, Class<? extends OrderCommand>> COMMANDS =
      Map.of(
          "place", OrderCommand.Place.class,
          "pay", OrderCommand.Pay.class,
          "pick", OrderCommand.Pick.class,
          "ship", OrderCommand.Ship.class,
          "return", OrderCommand.Return.class);

  private final Orders orders;
  private final OrderView view;
  private final OrderExpiry expiry;
  private final Bodies bodies;

  OrderRoutes(Orders orders, OrderView view, OrderExpiry expiry, Bodies bodies) {
    this.orders = orders;
    this.view = view;
    this.expiry = expiry;
    this.bodies = bodies;
  }

  /** The routes below {@code /api/orders}. */
  Route route() {
    return concat(
        pathEnd(() -> get(() -> answer(this::list, "limit", "after"))),
        pathPrefix(
            PathMatchers.segment(),
            id ->
                concat(
                    pathEnd(() -> get(() -> answer(request -> order(id, request), "minVersion"))),
                    path(
                        "state", () -> get(() -> answer(request -> state(id, request), "version"))),
                    path(
                        "place",
                        () -> post(() -> answer(request -> place(id, request), PAY_WITHIN))),
                    path(
                        PathMatchers.segment(),
                        command ->
                            COMMANDS.containsKey(command)
                                ? post(() -> answer(request -> handle(id, command, request)))
                                : reject()))));
  }

  private CompletionStage<HttpResponse> list(HttpRequest request) {
    Parameters parameters = new Parameters(request);
    int limit = (int) parameters.number("limit", 1, MAX_LIMIT).orElse(DEFAULT_LIMIT);
    Supplier<CompletionStage<HttpResponse>> read =
        () ->
            view.page(parameters.text("after"), limit + 1)
                .thenApply(rows -> Answers.ok(page(rows, limit)));
    return ReadYourWrites.preferredSeconds(request).isPresent()
        ? ReadYourWrites.read(request, view.subscription()::awaitCaughtUp, read)
        : read.get();
  }

  private static ObjectNode page(List<OrderRow> rows, int limit) {
    boolean more = rows.size() > limit;
    List<OrderRow> shown = more ? rows.subList(0, limit) : rows;
    ObjectNode json = ApiJson.MAPPER.createObjectNode();
    ArrayNode orders = json.putArray("orders");
    for (OrderRow row : shown) {
      orders
          .addObject()
          .put("orderId", row.orderId())
          .put("version", row.version())
          .put("updated", row.updated().toString())
          .put("status", row.state().status().name())
          .put("customer", row.state().customer())
          .put("total", row.state().total())
          .put("currency", row.state().currency());
    }
    return more ? json.put("next", shown.get(limit - 1).orderId()) : json.putNull("next");
  }

  private CompletionStage<HttpResponse> order(String id, HttpRequest request) {
    checkId(id);
    OptionalLong minVersion = new Parameters(request).number("minVersion", 1, Long.MAX_VALUE);
    return minVersion.isEmpty()
        ? row(id, request)
        : ReadYourWrites.read(
            request,
            time -> view.subscription().awaitHandled(id, minVersion.getAsLong(), time),
            () -> row(id, request));
  }

  private CompletionStage<HttpResponse> row(String id, HttpRequest request) {
    return view.get(id)
        .thenApply(row -> {
          OrderRow found =
              row.orElseThrow(() ->
                  Problem.notFound(
                          "the list has no such order; it may be a moment behind its stream, for which minVersion waits")
                      .with("value", id));
          ObjectNode json = json(id, found.version(), found.state());
          json.put("updated", found.updated().toString());
          return Answers.ifNew(request, found.version(), () -> Answers.ok(json));
        });
  }

  private CompletionStage<HttpResponse> state(String id, HttpRequest request) {
    checkId(id);
    long version =
        new Parameters(request).number("version", 0, Long.MAX_VALUE).orElse(Long.MAX_VALUE);
    return readable(id, orders.at(id, version))
        .thenCompose(order -> {
          ObjectNode json = json(id, order.version(), order.state());
          return payBy(id, order.state())
              .thenApply(payBy -> {
                payBy.ifPresent(time -> json.put("payBy", time.toString()));
                return Answers.ifNew(request, order.version(), () -> Answers.ok(json));
              });
        });
  }

  private CompletionStage<Optional<Instant>> payBy(String id, OrderState state) {
    return state.status() == OrderState.Status.PLACED
        ? expiry.payBy(id)
        : CompletableFuture.completedFuture(Optional.empty());
  }

  private CompletionStage<HttpResponse> place(String id, HttpRequest request) {
    OptionalLong seconds = new Parameters(request).number(PAY_WITHIN, 1, MAX_PAY_WITHIN_SECONDS);
    if (seconds.isEmpty()) {
      return handle(id, "place", request);
    }
    checkId(id);
    if (!OrderExpiry.takes(id)) {
      throw Problem.badRequest(
              "with %s, the id of an order has at most %s characters and no |; choose another one"
                  .formatted(PAY_WITHIN, OrderExpiry.MAX_ID_LENGTH))
          .with("value", id);
    }
    Preconditions.requireNone(request);
    return bodies.withJson(
        request,
        body -> {
          OrderCommand.Place place = (OrderCommand.Place) command("place", body);
          return readable(id, orders.place(id, place, (int) seconds.getAsLong()))
              .thenApply(placed -> {
                ObjectNode json = json(id, placed.stored().currentVersion(), placed.state());
                json.put("payBy", placed.payBy().toString());
                return decided(json, placed.stored().currentVersion(), placed.stored().events());
              });
        });
  }

  private CompletionStage<HttpResponse> handle(String id, String command, HttpRequest request) {
    checkId(id);
    Preconditions.requireNone(request);
    return bodies.withJson(
        request,
        body ->
            readable(id, orders.handle(id, command(command, body)))
                .thenApply(done ->
                    decided(
                        json(id, done.version(), done.state()), done.version(), done.events())));
  }

  private static OrderCommand command(String name, byte[] body) {
    JsonNode json = ApiJson.readObject(body);
    try {
      return OrderJson.MAPPER.treeToValue(json, COMMANDS.get(name));
    } catch (JsonMappingException e) {
      throw Problem.badRequest(
              "the body is no command %s; a field is missing, unknown, or of a wrong type"
                  .formatted(name))
          .with("field", OrderJson.path(e));
    } catch (JsonProcessingException e) {
      throw Problem.badRequest("the body is no command " + name);
    }
  }

  private static HttpResponse decided(
      ObjectNode order, long version, List<? extends StreamDomainEvent<?>> stored) {
    ArrayNode events = order.putArray("events");
    stored.forEach(event -> events.add(EventJson.write(event)));
    return Answers.at(version, Answers.json(201, order));
  }

  private static ObjectNode json(String id, long version, OrderState state) {
    ObjectNode json = ApiJson.MAPPER.createObjectNode();
    json.put("orderId", id).put("version", version);
    json.set("state", ApiJson.MAPPER.valueToTree(state));
    return json;
  }

  private static void checkId(String id) {
    if (!Orders.isOrderId(id)) {
      throw Problem.badRequest("the id of an order begins with order-").with("value", id);
    }
  }

  /**
   * Converts two failures to problems: the stream contains other events than those of an order, or
   * the rules of the order refuse the command.
   */
  private static <T> CompletionStage<T> readable(String id, CompletionStage<T> stage) {
    return stage.exceptionallyCompose(failure ->
        CompletableFuture.failedFuture(problem(Stages.unwrap(failure)).with("streamId", id)));
  }

  private static Problem problem(Throwable failure) {
    return switch (failure) {
      case OrderRefusedException refused ->
          Problem.rejected(422, "order-refused", String.valueOf(refused.getMessage()));
      case ClassCastException _ ->
          Problem.rejected(422, "no-order", "the stream has an event that no order has");
      case UnreadableEventException event -> unreadable(event);
      case RejectedException _
          when failure.getCause() instanceof SerializationException unreadable ->
          Failures.unreadable(unreadable);
      default -> Failures.problem(failure);
    };
  }

  /** Names the event and its field. The serializer's message is about this program's classes. */
  private static Problem unreadable(UnreadableEventException event) {
    String detail =
        "event %s (type '%s') cannot be read as an event of an order%s"
            .formatted(event.version(), event.type(), wrongField(event));
    return Problem.rejected(422, "unreadable-event", detail).with("version", event.version());
  }

  private static String wrongField(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof JsonMappingException mapping && !mapping.getPath().isEmpty()) {
        return ": field '%s' is missing, unknown, or of a wrong type"
            .formatted(OrderJson.path(mapping));
      }
    }
    return "";
  }
}

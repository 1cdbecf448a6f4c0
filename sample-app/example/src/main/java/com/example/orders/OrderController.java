// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import com.example.orders.OrderCommand.Place;
import com.example.orders.OrderCommand.Ship;
import com.example.orders.OrderList.Entry;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.jdbc.JdbcReadModel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP API. It returns stages, so no thread waits for the event store. */
@RestController
class OrderController {
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(2);

  private final CommandService<OrderCommand, Order, OrderEvent> orders;
  private final OrderList list;
  private final JdbcReadModel listModel;

  OrderController(
      CommandService<OrderCommand, Order, OrderEvent> orders,
      OrderList list,
      JdbcReadModel listModel) {
    this.orders = orders;
    this.list = list;
    this.listModel = listModel;
  }

  @PutMapping("/orders/{id}")
  CompletionStage<ResponseEntity<?>> place(
      @PathVariable String id,
      @RequestHeader(name = "Idempotency-Key", required = false) String key,
      @RequestBody Place place) {
    return handle(id, key, place);
  }

  @PutMapping("/orders/{id}/parcel")
  CompletionStage<ResponseEntity<?>> ship(
      @PathVariable String id,
      @RequestHeader(name = "Idempotency-Key", required = false) String key,
      @RequestBody Ship ship) {
    return handle(id, key, ship);
  }

  /** A command with a key takes effect once. A refusal is 409, and a bug in the rules is 500. */
  private CompletionStage<ResponseEntity<?>> handle(String id, String key, OrderCommand command) {
    return (key == null ? orders.tryHandle(id, command) : orders.tryHandleOnce(id, key, command))
        .thenCompose(
            result ->
                result instanceof CommandResult.Refused<?> refused
                    ? CompletableFuture.completedFuture(conflict(refused))
                    : whenListed(result.orThrow()));
  }

  private static ResponseEntity<?> conflict(CommandResult.Refused<?> refused) {
    return ResponseEntity.status(HttpStatus.CONFLICT).body(refused.reason().getMessage());
  }

  /**
   * Waits until the list has the command's events. They are stored even if the wait fails with a
   * {@code NotHandledException}, so the answer is then 202, not an error.
   */
  private CompletionStage<ResponseEntity<?>> whenListed(Decided<Order, OrderEvent> decided) {
    return listModel
        .subscription()
        .awaitHandled(decided, LIST_TIMEOUT)
        .handle((done, notHandled) -> notHandled == null ? HttpStatus.OK : HttpStatus.ACCEPTED)
        .thenApply(status -> ResponseEntity.status(status).body(decided.state()));
  }

  /** The order as it is now. */
  @GetMapping("/orders/{id}")
  CompletionStage<ResponseEntity<Order>> get(@PathVariable String id) {
    return orders
        .load(id)
        .thenApply(
            order ->
                order.state().isPlaced()
                    ? ResponseEntity.ok(order.state())
                    : ResponseEntity.notFound().build());
  }

  /** Some orders. After an answer with 202, the list may be behind. */
  @GetMapping("/orders")
  List<Entry> list() {
    return list.first(100);
  }

  /** After 503, the client can retry the request: see {@link OrderRules}. */
  @ExceptionHandler
  ResponseEntity<String> failed(EventStoreException failure) {
    return ResponseEntity.status(
            failure instanceof RejectedException
                ? HttpStatus.BAD_REQUEST
                : HttpStatus.SERVICE_UNAVAILABLE)
        .body(failure.getMessage());
  }
}

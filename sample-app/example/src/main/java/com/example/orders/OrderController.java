// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import com.example.orders.OrderCommand.Place;
import com.example.orders.OrderCommand.Ship;
import com.example.orders.OrderList.Entry;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decided;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP API. It returns stages, so no thread waits for the event store. */
@RestController
class OrderController {
  private final CommandService<OrderCommand, Order, OrderEvent> orders;
  private final OrderList list;

  OrderController(CommandService<OrderCommand, Order, OrderEvent> orders, OrderList list) {
    this.orders = orders;
    this.list = list;
  }

  @PutMapping("/orders/{id}")
  CompletionStage<Order> place(@PathVariable String id, @RequestBody Place place) {
    return orders.handle(id, place).thenApply(Decided::state);
  }

  @PutMapping("/orders/{id}/parcel")
  CompletionStage<Order> ship(@PathVariable String id, @RequestBody Ship ship) {
    return orders.handle(id, ship).thenApply(Decided::state);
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

  /** Some orders. The list is slightly behind. */
  @GetMapping("/orders")
  List<Entry> list() {
    return list.first(100);
  }

  @ExceptionHandler
  ResponseEntity<String> refused(OrderRefusedException refusal) {
    return ResponseEntity.status(HttpStatus.CONFLICT).body(refusal.getMessage());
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

// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import com.example.orders.OrderCommand.Place;
import com.example.orders.OrderCommand.Ship;
import com.example.orders.OrderEvent.OrderPlaced;
import com.example.orders.OrderEvent.OrderShipped;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.spring.Aggregate;
import java.util.List;

/**
 * The rules of an order. A command that is retried leads to no further event, so clients may retry
 * a request that got no answer.
 */
@Aggregate(entityType = "Order")
final class OrderRules implements StreamDecider<OrderCommand, Order, OrderEvent> {
  @Override
  public Order initialState() {
    return Order.NEW;
  }

  @Override
  public StatePolicy<Order> statePolicy() {
    return StatePolicy.immutable();
  }

  @Override
  public List<OrderEvent> decide(OrderCommand command, Order order) {
    return command instanceof Place place ? place(place, order) : ship((Ship) command, order);
  }

  private static List<OrderEvent> place(Place place, Order order) {
    if (order.isPlaced()) {
      check(
          order.item().equals(place.item()) && order.quantity() == place.quantity(),
          "the order is already placed, for other goods");
      return List.of();
    }
    check(place.item() != null && !place.item().isBlank(), "the order needs an item");
    check(place.quantity() >= 1, "the quantity must be at least 1");
    return List.of(new OrderPlaced(place.item(), place.quantity()));
  }

  private static List<OrderEvent> ship(Ship ship, Order order) {
    check(order.isPlaced(), "there is no such order");
    check(ship.parcel() != null && !ship.parcel().isBlank(), "the parcel needs a number");
    if (order.isShipped()) {
      check(order.parcel().equals(ship.parcel()), "the order is already shipped");
      return List.of();
    }
    return List.of(new OrderShipped(ship.parcel()));
  }

  private static void check(boolean holds, String otherwise) {
    if (!holds) {
      throw new CommandRefusedException(otherwise);
    }
  }

  @Override
  public Order evolve(Order order, OrderEvent event) {
    return event instanceof OrderPlaced placed
        ? new Order(placed.item(), placed.quantity(), "")
        : new Order(order.item(), order.quantity(), ((OrderShipped) event).parcel());
  }
}

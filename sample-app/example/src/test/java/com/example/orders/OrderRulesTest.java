// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import com.example.orders.OrderCommand.Place;
import com.example.orders.OrderCommand.Ship;
import com.example.orders.OrderEvent.OrderPlaced;
import com.example.orders.OrderEvent.OrderShipped;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.testkit.DeciderSpecification;
import org.junit.jupiter.api.Test;

/** The rules, without a store. */
class OrderRulesTest {
  private static final DeciderSpecification<OrderCommand, Order, OrderEvent> NEW =
      DeciderSpecification.of(new OrderRules());
  private static final DeciderSpecification<OrderCommand, Order, OrderEvent> PLACED =
      NEW.given(new OrderPlaced("book", 2));

  @Test
  void placesAnOrderOnce() {
    NEW.when(new Place("book", 2)).thenEvents(new OrderPlaced("book", 2));
    PLACED.when(new Place("book", 2)).thenNothing();
    PLACED.when(new Place("pen", 1)).thenException(CommandRefusedException.class);
  }

  @Test
  void shipsOnlyWhatIsPlaced() {
    NEW.when(new Ship("P-1")).thenException(CommandRefusedException.class);
    PLACED.when(new Ship("P-1")).thenEvents(new OrderShipped("P-1"));
  }
}

// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.eventstore.EventStore;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.StreamAssert;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OrdersTest {
  sealed interface OrderEvent {}

  record OrderPlaced(String item, int quantity) implements OrderEvent {}

  @Test
  void appendsAnEvent() throws Exception {
    EventStore store = InMemoryEventStore.of(OrderEvent.class);

    var appended =
        store
            .streams("Order", OrderEvent.class)
            .append("17", 0, new OrderPlaced("book", 2))
            .toCompletableFuture()
            .get(10, TimeUnit.SECONDS);

    assertEquals(1, appended.currentVersion());
    StreamAssert.assertStream(store, "Order|17").hasPayloads(new OrderPlaced("book", 2));
  }
}

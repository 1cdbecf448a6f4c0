// SPDX-License-Identifier: Apache-2.0
package com.example;

import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import java.time.Instant;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Stores an event, prints it, and runs until it is stopped. */
public final class Shop {
  record OrderPlaced(String item, Instant time) {}

  public static void main(String[] arguments) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "holdfast");
    EventStore store = EventStore.of(system, OrderPlaced.class);
    Blocking.await(store.ready());
    TypedStreams<OrderPlaced> orders = store.streams("Order", OrderPlaced.class);
    Blocking.await(orders.append(arguments[0], 0, new OrderPlaced("book", Instant.now())));
    System.out.println("Stored " + Blocking.await(orders.read(arguments[0])).payloads());
  }
}

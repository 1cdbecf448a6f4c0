// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;

/** Stores in memory that a test fills before its application starts. */
public final class OwnStores {
  private OwnStores() {}

  /** Such a store has its own actor system, so Spring's properties do not reach it. */
  public static EventStore withSubscriptionSettings(String settings, Class<?> eventType) {
    Config config = ConfigFactory.parseString(settings).atPath("holdfast.subscription");
    return InMemoryEventStore.builder(config.withFallback(ConfigFactory.load()))
        .serializer(JsonEventSerializer.of(eventType))
        .start();
  }
}

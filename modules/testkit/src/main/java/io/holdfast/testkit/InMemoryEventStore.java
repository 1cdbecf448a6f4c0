// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.eventstore.StoreBuilder;
import io.holdfast.serialization.JsonEventSerializer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * An event store without a cluster and without Cassandra, for fast tests. It makes the same
 * decisions as the real store, with the same code and limits. Its data is lost when the store is no
 * longer referenced. The stages that it returns are already complete; only subscriptions wait.
 *
 * <pre>{@code
 * EventStore store = InMemoryEventStore.of(OrderEvent.class);
 * EventStore timed = InMemoryEventStore.builder().clock(clock).idGenerator(ids).start();
 * }</pre>
 *
 * <p>Durable subscriptions, read models and workflows run on daemon threads until you stop them. A
 * store that has had one stays in memory until the JVM ends. To end them and free the store with an
 * actor system of your own, use {@link #builder(ActorSystem)}.
 */
public final class InMemoryEventStore {
  private InMemoryEventStore() {}

  /**
   * An empty store with the defaults of {@link EventStore#of}: lossless JSON payloads, random
   * UUIDs, the system's clock.
   *
   * @param eventTypes the types of the payloads; see {@link JsonEventSerializer#of}
   */
  public static EventStore of(Class<?>... eventTypes) {
    return builder().serializer(JsonEventSerializer.of(eventTypes)).start();
  }

  /**
   * Configures a store with your own serializer, id generator or clock. It is empty each time it is
   * started. Its limits are those of {@code holdfast.event-store} in the application's
   * configuration.
   */
  public static EventStoreBuilder builder() {
    return builder(ConfigFactory.load());
  }

  /**
   * Configures a store with your own limits. It is empty each time it is started.
   *
   * @param config a configuration with the section {@code holdfast}, such as {@link
   *     ConfigFactory#load()}
   */
  public static EventStoreBuilder builder(Config config) {
    return builder(config, () -> BackgroundSystems.of(config));
  }

  /**
   * Configures a store that belongs to your actor system, which needs no cluster. The store has
   * that system's settings. Its subscriptions, read models and workflows run there, and end with
   * it.
   */
  public static EventStoreBuilder builder(ActorSystem<?> system) {
    return builder(system.settings().config(), () -> system);
  }

  private static EventStoreBuilder builder(Config config, Supplier<ActorSystem<?>> system) {
    EventStoreSettings settings = EventStoreSettings.of(config);
    return StoreBuilder.over(settings, clock -> new InMemoryStreams(settings, clock, system));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.eventstore.StoreBuilder;
import io.holdfast.internal.settings.Section;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.typed.EventAdapter;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The events of persistent actors, for durable subscriptions and read models. Pass the result of
 * {@link #streams} or {@link #store} wherever these take the streams of an event store.
 *
 * <p>Pekko's serializers and the journal's event adapters produce the payloads. An event's stream
 * id is the persistence id, its version the sequence number, and its type the manifest of the event
 * adapter, or else of the serializer. Reads never start an actor, and return the same events as the
 * feed. All writes fail with a {@link RejectedException}. Thread-safe; no method blocks.
 */
public final class ActorEvents {
  private final ActorSystem<?> system;
  private final String config;

  private ActorEvents(ActorSystem<?> system, String config) {
    this.system = requireNonNull(system, "system");
    this.config = requireNonNull(config, "config");
  }

  /** The events of the actors that use {@code holdfast.journal}. */
  public static ActorEvents of(ActorSystem<?> system) {
    return of(system, Section.DEFAULT_STORE);
  }

  /**
   * The events of the actors in another store.
   *
   * @param config the path of the store's sections, as for {@link EventStoreBuilder#config}
   */
  public static ActorEvents of(ActorSystem<?> system, String config) {
    return new ActorEvents(system, config);
  }

  /**
   * The events of one entity type.
   *
   * @param eventType a type that all their events have. A subscription fails on any other event
   */
  public <E> TypedStreams<E> streams(String entityType, Class<E> eventType) {
    return store().streams(entityType, eventType);
  }

  /**
   * The events of an entity type whose {@code EventSourcedBehavior} has an event adapter.
   *
   * @param adapter applies after the journal's adapters, as in a recovery. Several threads call it
   */
  @SuppressWarnings("unchecked") // An event of another class is unreadable.
  public <E, P> TypedStreams<E> streams(
      String entityType, Class<E> eventType, EventAdapter<E, P> adapter) {
    requireNonNull(adapter, "adapter");
    return StoreBuilder.ofActors(
            system,
            config,
            (event, manifest) ->
                CollectionConverters.asJava(adapter.fromJournal((P) event, manifest).events()))
        .streams(entityType, eventType);
  }

  /** The events of all persistent actors, without those of the event store's streams. */
  public EventStore store() {
    return StoreBuilder.ofActors(system, config, (event, manifest) -> List.of(event));
  }
}

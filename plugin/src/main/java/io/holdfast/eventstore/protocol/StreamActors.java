// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.protocol;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.StreamHost;
import io.holdfast.internal.settings.Section;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;

/**
 * The stream actors, for other actors that exchange messages with them instead of calling an {@link
 * io.holdfast.eventstore.EventStore}. Thread-safe.
 */
public final class StreamActors {
  private final StreamHost sharding;
  private final ActorRef<AppendAll> severalStreams;

  private StreamActors(StreamHost sharding) {
    this.sharding = sharding;
    this.severalStreams = sharding.severalStreams();
  }

  /**
   * Starts to host streams on this node. If an event store of the actor system already hosts
   * streams, they are shared. This method does not wait for Cassandra or the cluster.
   *
   * @throws IllegalStateException if the actor system is not configured for a cluster
   * @throws io.holdfast.eventstore.UnavailableException if the actor system is shutting down
   */
  public static StreamActors start(ActorSystem<?> system) {
    return start(system, Section.DEFAULT_STORE);
  }

  /**
   * The same for the streams of a store other than {@code holdfast}.
   *
   * @param config the path of the store's sections, as in {@link
   *     io.holdfast.eventstore.EventStoreBuilder#config}
   */
  public static StreamActors start(ActorSystem<?> system, String config) {
    requireNonNull(system, "system");
    requireNonNull(config, "config");
    return new StreamActors(
        StreamHost.start(system, EventStoreSettings.of(system.settings().config(), config), null));
  }

  /** A reference to the stream, on whichever node it lives. */
  public EntityRef<StreamCommand> entityRef(String streamId) {
    return sharding.entityRef(requireNonNull(streamId, "streamId"));
  }

  /** An actor of this node that appends to several streams, all or none. */
  public ActorRef<AppendAll> severalStreams() {
    return severalStreams;
  }
}

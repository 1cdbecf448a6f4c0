// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.entity;

import io.holdfast.eventstore.protocol.StreamCommand;
import java.time.InstantSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;

/**
 * Hosts streams on this node, and reaches those of all nodes. Thread-safe.
 *
 * @deprecated Use {@link io.holdfast.eventstore.protocol.StreamActors}.
 */
@Deprecated
public final class StreamSharding {
  private final io.holdfast.internal.entity.StreamHost sharding;

  private StreamSharding(io.holdfast.internal.entity.StreamHost sharding) {
    this.sharding = sharding;
  }

  /**
   * Starts to host streams. If the actor system already hosts streams of this entity type, they
   * keep their settings and their clock.
   *
   * @param clock sets the timestamps of events
   * @throws IllegalStateException if the actor system is not configured for a cluster
   */
  public static StreamSharding start(
      ActorSystem<?> system, StreamEntitySettings settings, InstantSource clock) {
    return new StreamSharding(
        io.holdfast.internal.entity.StreamHost.hostedOrStarted(system, settings.parsed, clock));
  }

  /** A reference to the stream, on whichever node it lives. */
  public EntityRef<StreamCommand> entityRef(String streamId) {
    return sharding.entityRef(streamId);
  }
}

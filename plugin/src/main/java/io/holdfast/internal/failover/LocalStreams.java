// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import io.holdfast.eventstore.protocol.StreamCommand;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Tells the streams' actors on one node whether their stream has another actor here, and whether
 * the node is <em>cut off</em>: on the losing side of a network partition. The other side then
 * serves its streams with {@link StandIns}, and this node must not take them back. Thread-safe.
 */
public final class LocalStreams {
  /** A node that was frozen suspects all others until the next heartbeat. */
  private static final long WAKING_NANOS = Duration.ofSeconds(2).toNanos();

  private final Map<String, ActorRef<StreamCommand>> running = new ConcurrentHashMap<>();
  private volatile boolean isCutOff;
  private volatile long cutOffNanos;

  /**
   * Registers the actor of a stream. A stand-in and a sharded entity on one node share a writer, so
   * the fence cannot tell them apart.
   *
   * @return the stream's previous actor, which must have stopped before this one recovers
   */
  public @Nullable ActorRef<StreamCommand> enter(String streamId, ActorRef<StreamCommand> actor) {
    return running.put(streamId, actor);
  }

  public void leave(String streamId, ActorRef<StreamCommand> actor) {
    running.remove(streamId, actor);
  }

  @Nullable ActorRef<StreamCommand> actorOf(String streamId) {
    return running.get(streamId);
  }

  /** Whether the other side of a partition may have stand-ins for this node's streams. */
  public boolean isCutOff() {
    return isCutOff;
  }

  /** Whether this node has been cut off for longer than a node that wakes from a pause. */
  public boolean staysCutOff() {
    return isCutOff && System.nanoTime() - cutOffNanos > WAKING_NANOS;
  }

  /** Returns whether the node is newly cut off. */
  boolean setCutOff(boolean cutOff) {
    boolean isNew = cutOff && !isCutOff;
    if (isNew) {
      cutOffNanos = System.nanoTime();
    }
    isCutOff = cutOff;
    return isNew;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Connects the snapshot stores and the journals of an actor system. A journal learns which snapshot
 * a recovering actor has loaded, and a snapshot store which actors must not change it. Thread-safe.
 */
public final class SnapshotOrigins implements Extension {
  private static final AbstractExtensionId<SnapshotOrigins> ID =
      new AbstractExtensionId<>() {
        @Override
        public SnapshotOrigins createExtension(ExtendedActorSystem system) {
          return new SnapshotOrigins();
        }
      };

  /**
   * The answer of a store to an actor's request for a snapshot.
   *
   * @param isFound whether the actor has got a snapshot
   * @param isLatest whether it has asked for its latest snapshot, and the load has not failed
   */
  public record Load(String store, boolean isFound, boolean isLatest) {}

  /** The loads of recovering actors. Some never ask a journal. */
  @GuardedBy("this")
  private final Map<ActorRef, Load> loads = new WeakHashMap<>();

  @GuardedBy("this")
  private final Map<ActorRef, String> refusals = new WeakHashMap<>();

  private SnapshotOrigins() {}

  public static SnapshotOrigins of(ActorSystem system) {
    return ID.get(system);
  }

  public synchronized void onLoad(ActorRef actor, Load load) {
    loads.put(actor, load);
    refusals.remove(actor);
  }

  /** Removes the actor's load. Empty if it has asked no snapshot store of Holdfast on this node. */
  public synchronized Optional<Load> takeLoad(ActorRef actor) {
    return Optional.ofNullable(loads.remove(actor));
  }

  /** Keeps the actor from saving and deleting snapshots until its next recovery. */
  public synchronized void refuseChanges(ActorRef actor, String reason) {
    refusals.put(actor, reason);
  }

  /** The reason why the actor must not save or delete snapshots, if any. */
  public synchronized Optional<String> refusal(ActorRef actor) {
    return Optional.ofNullable(refusals.get(actor));
  }
}

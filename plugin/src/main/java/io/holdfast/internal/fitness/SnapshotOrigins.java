// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.pekko.ReplayRequest;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a persistent actor that recovers from the snapshot of one store and the events of
 * another. The recovery goes on, because it is correct if the stores share no ids. Thread-safe.
 */
public final class SnapshotOrigins implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotOrigins.class);
  private static final AbstractExtensionId<SnapshotOrigins> ID =
      new AbstractExtensionId<>() {
        @Override
        public SnapshotOrigins createExtension(ExtendedActorSystem system) {
          return new SnapshotOrigins(Measurements.get(system));
        }
      };

  private final Measurements measurements;

  /** The store that each recovering actor has asked for a snapshot. Some never ask a journal. */
  @GuardedBy("this")
  private final Map<ActorRef, String> origins = new WeakHashMap<>();

  @GuardedBy("this")
  private final Set<String> loggedStores = new HashSet<>();

  private SnapshotOrigins(Measurements measurements) {
    this.measurements = measurements;
  }

  public static SnapshotOrigins of(ActorSystem system) {
    return ID.get(system);
  }

  public synchronized void onLoad(ActorRef actor, String store) {
    origins.put(actor, store);
  }

  public synchronized void onReplay(ReplayRequest replay, String store) {
    String origin = origins.remove(replay.actor());
    boolean hasSnapshot = replay.fromSequenceNr() > 1;
    if (hasSnapshot && origin != null && !origin.equals(store)) {
      String text =
          "Persistent actor '%s' recovers from a snapshot of store '%s' and the events of store '%s'. If both stores have this id, it gets another actor's state and skips its own events. Unless this is intended, return \"%s.snapshot-store\" from its snapshotPluginId()"
              .formatted(replay.persistenceId(), origin, store, store);
      measurements.report(Problem.STORES_DIFFER, text);
      if (loggedStores.add(store)) {
        LOG.warn(text);
      }
    }
  }
}

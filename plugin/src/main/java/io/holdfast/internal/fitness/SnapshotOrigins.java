// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.pekko.ReplayRequest;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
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
 * Tells the journal which snapshot a recovering actor has loaded. Reports an actor that recovers
 * from the snapshot of one store and the events of another. That recovery goes on, because it is
 * correct if the stores share no ids. Thread-safe.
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

  private record Origin(String store, OptionalLong latest) {}

  private final Measurements measurements;

  /** The store that each recovering actor has asked for a snapshot. Some never ask a journal. */
  @GuardedBy("this")
  private final Map<ActorRef, Origin> origins = new WeakHashMap<>();

  @GuardedBy("this")
  private final Set<String> loggedStores = new HashSet<>();

  private SnapshotOrigins(Measurements measurements) {
    this.measurements = measurements;
  }

  public static SnapshotOrigins of(ActorSystem system) {
    return ID.get(system);
  }

  /**
   * Records the answer to an actor's request for a snapshot.
   *
   * @param latest if the actor has asked for its latest snapshot and has an answer, the snapshot's
   *     sequence number, or 0 for none
   */
  public synchronized void onLoad(ActorRef actor, String store, OptionalLong latest) {
    origins.put(actor, new Origin(store, latest));
  }

  /** Returns the {@code latest} of the actor's {@linkplain #onLoad load} from the same store. */
  public synchronized OptionalLong onReplay(ReplayRequest replay, String store) {
    Origin origin = origins.remove(replay.actor());
    if (origin == null) {
      return OptionalLong.empty();
    }
    if (origin.store().equals(store)) {
      return origin.latest();
    }
    boolean hasSnapshot = replay.fromSequenceNr() > 1;
    if (hasSnapshot) {
      String text =
          "Persistent actor '%s' recovers from a snapshot of store '%s' and the events of store '%s'. If both stores have this id, it gets another actor's state and skips its own events. Unless this is intended, return \"%s.snapshot-store\" from its snapshotPluginId()"
              .formatted(replay.persistenceId(), origin.store(), store, store);
      measurements.report(Problem.STORES_DIFFER, text);
      if (loggedStores.add(store)) {
        LOG.warn(text);
      }
    }
    return OptionalLong.empty();
  }
}

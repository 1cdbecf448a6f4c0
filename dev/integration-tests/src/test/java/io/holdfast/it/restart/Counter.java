// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.restart;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Kill;

/**
 * Describes a persistent actor whose state is a {@link Tally}. It restarts after any failure that
 * Pekko lets it survive.
 *
 * @param backoff zero for an immediate restart
 */
record Counter(String id, boolean isTyped, Duration backoff, Snapshots snapshots, Witness witness) {
  static final int SNAPSHOT_EVERY = 150;

  enum Snapshots {
    /** The actor uses no snapshot store, as in a system that has configured only the journal. */
    NO_STORE,
    NEVER,
    KEEPING_EVENTS,
    DELETING_EVENTS;

    boolean areTaken() {
      return this == KEEPING_EVENTS || this == DELETING_EVENTS;
    }

    String pluginId() {
      return this == NO_STORE ? "pekko.persistence.no-snapshot-store" : "";
    }
  }

  /** Stores a batch of events. */
  record Add(int events, CompletableFuture<Void> stored) {}

  /** Fails a typed actor in any phase, as a behaviour around it may. */
  enum Crash {
    NOW
  }

  ActorRef start(ActorSystem system) {
    return isTyped ? TypedCounter.start(system, this) : ClassicCounter.start(system, this);
  }

  /** Restarts the actor after the messages that are in its mailbox. */
  void restart(ActorRef actor) {
    actor.tell(isTyped ? Crash.NOW : Kill.getInstance(), ActorRef.noSender());
  }

  static CompletableFuture<Void> add(ActorRef actor, int events) {
    Add add = new Add(events, new CompletableFuture<>());
    actor.tell(add, ActorRef.noSender());
    return add.stored();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;

/**
 * The replays that an actor system's journals have been asked for, and have not ended. Thread-safe.
 *
 * <p>A restarted actor keeps its address, and Pekko's replayed events do not say for which
 * incarnation they are. An actor applies whatever arrives once it has its snapshot. So a replay
 * must be silent before the next incarnation of its actor gets that far.
 *
 * <p>Each incarnation first asks Pekko for a recovery permit. {@link RecoveryMailbox} sees that
 * request, and {@linkplain #abandon abandons} the actor's replay before Pekko can grant the permit.
 * All messages of the old replay are then ahead of the permit in the actor's mailbox, and the new
 * incarnation does not apply them. This holds with any snapshot store, or with none.
 *
 * <p>Behind Pekko's {@code PersistencePluginProxy}, the permit comes from another actor system.
 * Then the request for the snapshot takes its place, if Holdfast's snapshot store gets it.
 */
public final class OpenReplays implements Extension {
  private static final AbstractExtensionId<OpenReplays> ID =
      new AbstractExtensionId<>() {
        @Override
        public OpenReplays createExtension(ExtendedActorSystem system) {
          return new OpenReplays(system);
        }
      };

  private final Map<ActorRef, ReplayRequest> replays = new ConcurrentHashMap<>();
  private final Map<Long, ReplayRequest> byId = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();

  /** Gets the answers to the {@linkplain #probe probes}. */
  private final ActorRef prober;

  private OpenReplays(ExtendedActorSystem system) {
    this.prober = PluginActors.callback(system.systemGuardian(), this::onAnswer);
  }

  public static OpenReplays of(ActorSystem system) {
    return ID.get(system);
  }

  /** Fails the request if the actor may have mixed it up with an earlier one. */
  ReplayRequest open(ReplayMessages message) {
    ReplayRequest request = new ReplayRequest(lastId.incrementAndGet(), message, this);
    byId.put(request.id, request);
    ReplayRequest earlier = replays.put(request.actor(), request);
    if (earlier != null && earlier.persistenceId().equals(request.persistenceId())) {
      earlier.abandon();
      request.fail(
          new IllegalStateException(
              "actor '%s' has restarted during its recovery, and may have applied events of the earlier replay. Start it again. Behind a PersistencePluginProxy, share Holdfast's snapshot store, too"
                  .formatted(request.persistenceId())));
    }
    return request;
  }

  /** After this call, the actor gets no further message of any replay that it has asked for. */
  void abandon(ActorRef actor) {
    ReplayRequest request = replays.get(actor);
    if (request != null) {
      request.abandon();
    }
  }

  void remove(ReplayRequest request) {
    replays.remove(request.actor(), request);
    byId.remove(request.id);
  }

  /**
   * Tells the request when its actor has taken the messages that are in its mailbox. Every actor
   * answers {@link Identify} automatically, in the order of its mailbox. A local one does so on its
   * own thread, so a probe costs no switch of threads.
   */
  void probe(ReplayRequest request) {
    request.actor().tell(new Identify(request.id), prober);
  }

  private void onAnswer(Object message) {
    if (message instanceof ActorIdentity answer) {
      ReplayRequest request = byId.get(answer.correlationId());
      if (request != null && answer.ref().isDefined()) {
        request.onTaken();
      } else if (request != null) {
        request.abandon();
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.jspecify.annotations.Nullable;

/**
 * Chooses one node among the reachable ones that run a {@link ProcessManager}, so that its {@link
 * DeadlineThread} fires the deadlines. Each registers an actor with Pekko's receptionist, and the
 * lowest name wins. Two nodes may both believe that they have won, which only repeats calls. Unlike
 * a cluster singleton, this needs neither a role nor a cluster, and does not wait until a dead node
 * is removed. Thread-safe.
 *
 * <p>A node calls {@link #open}, and then {@link #stand}. Names are ordered by a number, the
 * <em>round</em>:
 *
 * <ol>
 *   <li>Node A stands with round 0, and B with round 1. A wins.
 *   <li>A cannot reach Cassandra, and calls {@link #withdraw}. B wins.
 *   <li>A stands again, with round 2. B keeps the work.
 * </ol>
 */
final class Election {
  private static final String PREFIX = "holdfast-deadlines-";
  private static final int ROUND_DIGITS = 12;

  private final ActorSystem<?> system;
  private final ServiceKey<Object> key;
  private final Runnable changed;

  /** The names of the candidates' actors, the winner first. */
  private volatile List<String> candidates = List.of();

  private volatile @Nullable ActorRef<Object> ownCandidate;

  @GuardedBy("this")
  private @Nullable ActorRef<Object> listener;

  Election(ActorSystem<?> system, String key, Runnable changed) {
    this.system = system;
    this.key = ServiceKey.create(Object.class, PREFIX + key);
    this.changed = changed;
  }

  boolean isWon() {
    ActorRef<Object> self = ownCandidate;
    List<String> ranked = candidates;
    return self != null && !ranked.isEmpty() && ranked.get(0).equals(self.path().name());
  }

  /** Begins to learn of the candidates. */
  synchronized void open() {
    ActorRef<Object> actor = spawn("listener-");
    listener = actor;
    system.receptionist().tell(Receptionist.subscribe(key, actor.narrow()));
  }

  /**
   * Makes this node the last candidate: the name of its actor has a number (<em>round</em>) above
   * those of all known candidates. So a node that has just started, or that could not reach
   * Cassandra, leaves the work to the others. Does nothing after {@link #close}.
   */
  synchronized void stand() {
    if (listener == null) {
      return;
    }
    List<String> ranked = candidates;
    long round = ranked.isEmpty() ? 0 : roundOf(ranked.get(ranked.size() - 1)) + 1;
    String digits = String.format(Locale.ROOT, "%0" + ROUND_DIGITS + "d", round);
    ActorRef<Object> actor = spawn(digits);
    ownCandidate = actor;
    system.receptionist().tell(Receptionist.register(key, actor));
  }

  private static long roundOf(String name) {
    return Long.parseLong(name.substring(PREFIX.length(), PREFIX.length() + ROUND_DIGITS));
  }

  synchronized void withdraw() {
    stop(ownCandidate);
    ownCandidate = null;
  }

  synchronized void close() {
    withdraw();
    stop(listener);
    listener = null;
  }

  private static void stop(@Nullable ActorRef<Object> actor) {
    if (actor != null) {
      actor.tell(Done.getInstance());
    }
  }

  /**
   * Starts a candidate or the listener; any message but a listing stops it. They are separate
   * actors, because the receptionist fails if one actor is both registered and subscribed.
   */
  private ActorRef<Object> spawn(String name) {
    Behavior<Object> behavior =
        Behaviors.receiveMessage(
            message -> {
              if (!(message instanceof Receptionist.Listing listing)) {
                return Behaviors.stopped();
              }
              candidates =
                  listing.getServiceInstances(key).stream()
                      .map(ref -> ref.path().name())
                      .sorted()
                      .toList();
              changed.run();
              return Behaviors.same();
            });
    return system.systemActorOf(behavior, PREFIX + name + UUID.randomUUID(), Props.empty());
  }
}

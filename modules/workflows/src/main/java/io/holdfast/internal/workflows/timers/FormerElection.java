// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.timers;

import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.workflows.process.ProcessDecider;
import java.util.UUID;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * Keeps nodes of release 186bd455 from firing deadlines during an upgrade, because they would not
 * wait for earlier events. They leave the deadlines to the actor with the lowest name that is
 * registered with Pekko's receptionist. Their names have twelve digits and a UUID.
 */
record FormerElection(ActorRef<Object> candidate) implements AutoCloseable {
  private static final String PREFIX = "holdfast-deadlines-";

  static FormerElection win(ActorSystem<?> system, EventStore store, String manager) {
    String key = PREFIX + ProcessDecider.idOf(Destination.internalsOf(store).config(), manager);
    Behavior<Object> untilAnyMessage = Behaviors.receive((context, any) -> Behaviors.stopped());
    ActorRef<Object> candidate =
        system.systemActorOf(
            untilAnyMessage, PREFIX + "000000000000-" + UUID.randomUUID(), Props.empty());
    system
        .receptionist()
        .tell(Receptionist.register(ServiceKey.create(Object.class, key), candidate));
    return new FormerElection(candidate);
  }

  @Override
  public void close() {
    candidate.tell(Done.getInstance());
  }
}

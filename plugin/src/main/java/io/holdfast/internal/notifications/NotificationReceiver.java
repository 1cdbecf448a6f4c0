// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.notifications;

import io.holdfast.internal.hints.LogHint;
import java.util.UUID;
import java.util.function.ObjLongConsumer;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;

/**
 * Starts the actor that learns when a writer's log has grown, on any node of the cluster including
 * this one. The feed's readers can then read new events at once, instead of at their next poll.
 * Notifications may be lost, which only adds latency.
 */
public final class NotificationReceiver {
  private NotificationReceiver() {}

  /**
   * Receives notifications until the actor system ends. Call it at most once for each keyspace.
   * Each journal first sends a notification for each of its logs, and then one whenever rows have
   * become final.
   *
   * @param listener gets the writer and the position after the last row that can be read; must not
   *     block
   */
  public static void start(
      ClassicActorSystemProvider system, String keyspace, ObjLongConsumer<UUID> listener) {
    ActorSystem<?> typed = Adapter.toTyped(system.classicSystem());
    ActorRef<LogHint> receiver =
        typed.systemActorOf(
            Behaviors.receive((context, hint) -> {
              listener.accept(hint.writer(), hint.end());
              return Behaviors.same();
            }),
            "holdfast-log-hints-" + keyspace,
            Props.empty());
    typed.receptionist().tell(Receptionist.register(LogHint.receivers(keyspace), receiver));
  }
}

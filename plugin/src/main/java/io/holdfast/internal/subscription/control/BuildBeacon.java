// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.LoopActor.Message;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * The empty actor by which a node offers to run a subscription with its build. An unfit node
 * withdraws it, so that the other nodes take its instances, even with another build. Thread-safe.
 */
final class BuildBeacon {
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final ActorSystem<?> system;
  private final SubscriptionActors actors;
  private final ClusterMembers members;
  private final ServiceKey<Message> key;

  @GuardedBy("this")
  private ActorRef<Message> actor;

  @GuardedBy("this")
  private boolean isStopped;

  /** Starts the actor, whose name is the id of the key. */
  BuildBeacon(
      ActorSystem<?> system,
      SubscriptionActors actors,
      ClusterMembers members,
      ServiceKey<Message> key) {
    this.system = system;
    this.actors = actors;
    this.members = members;
    this.key = key;
    this.actor = actors.start(Behaviors.empty(), key.id());
  }

  /** From now on, other nodes leave a share of the instances to this one while it is fit. */
  synchronized void publish(BooleanSupplier isFit) {
    members.setOffering(true);
    system.receptionist().tell(Receptionist.register(key, actor));
    when(() -> !isFit.getAsBoolean(), () -> withdraw(isFit));
  }

  private synchronized void withdraw(BooleanSupplier isFit) {
    members.setOffering(false); // The receptionist's next list makes this node stop its instances.
    actors.stop(actor).thenRun(() -> when(isFit, () -> offerAgain(isFit)));
  }

  private synchronized void offerAgain(BooleanSupplier isFit) {
    actor = actors.start(Behaviors.empty(), key.id());
    publish(isFit);
  }

  private synchronized void when(BooleanSupplier condition, Runnable action) {
    if (isStopped || system.whenTerminated().isCompleted()) {
      return;
    }
    if (condition.getAsBoolean()) {
      action.run();
    } else {
      Stages.after(INTERVAL).thenRun(() -> when(condition, action));
    }
  }

  /** Completes when the actor is gone for good. */
  synchronized CompletionStage<Void> stop() {
    isStopped = true;
    return actors.stop(actor);
  }
}

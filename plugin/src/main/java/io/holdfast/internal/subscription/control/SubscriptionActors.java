// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Polling;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** The actors of one start of a subscription. The next start needs their names. Thread-safe. */
final class SubscriptionActors {
  private static final Polling UNTIL_GONE =
      new Polling(
          Clocks.system(), Backoff.ofMillis(1, 50), Duration.ofMinutes(1), SharedThreads.workers());

  private final ActorSystem<?> system;

  @GuardedBy("this")
  private final List<ActorRef<?>> started = new ArrayList<>();

  @GuardedBy("this")
  private boolean isOver;

  SubscriptionActors(ActorSystem<?> system) {
    this.system = system;
  }

  /** Starts nothing after {@link #stopAll}. */
  synchronized <T> ActorRef<T> start(Behavior<T> behavior, String name) {
    if (isOver) {
      return system.deadLetters();
    }
    ActorRef<T> actor = system.systemActorOf(behavior, name, Props.empty());
    started.add(actor);
    return actor;
  }

  /** Completes when the name is free. A watcher would learn of the end before the parent does. */
  CompletionStage<Void> stop(ActorRef<?> actor) {
    org.apache.pekko.actor.ActorRef classic = Adapter.toClassic(actor);
    ActorRefProvider provider = ((ExtendedActorSystem) system.classicSystem()).provider();
    classic.tell(PoisonPill.getInstance(), org.apache.pekko.actor.ActorRef.noSender());
    return UNTIL_GONE
        .<Boolean>until(
            Clocks.system().now(),
            () -> completedFuture(!classic.equals(provider.resolveActorRef(classic.path()))),
            isGone -> isGone || system.getWhenTerminated().toCompletableFuture().isDone())
        .thenAccept(isGone -> {});
  }

  CompletionStage<Void> stopAll() {
    List<ActorRef<?>> all;
    synchronized (this) {
      isOver = true;
      all = List.copyOf(started);
    }
    return Stages.oneByOne(all, this::stop);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.Backoff;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.FailureKind;
import io.holdfast.internal.Retrying;
import io.holdfast.internal.SharedThreads;
import io.holdfast.internal.Stages;
import io.holdfast.internal.subscription.EventConsumer;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.LoopActor;
import io.holdfast.internal.subscription.SubscriptionFailures;
import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.internal.subscription.SubscriptionSettings;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.pattern.Patterns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a subscription and starts its instances. While Cassandra does not answer, this is tried
 * again without a timeout.
 */
final class SubscriptionStart {
  /**
   * A subscription that is started on this node.
   *
   * @param caller the actor for calls of {@code awaitHandled}
   */
  record Started(LocalSubscription local, ActorRef<LoopActor.Message> caller) {}

  private static final Logger LOG = LoggerFactory.getLogger(SubscriptionStart.class);

  private static final int MAX_CAUSES = 10;

  /** The shutdown waits this long for {@link Succession#leave}, which only saves time. */
  private static final Duration LEAVING_TIME = Duration.ofSeconds(3);

  private final ActorSystem<?> system;
  private final EventConsumer consumer;
  private final SubscriptionRegistry registry;
  private final FeedOffset from;
  private final CompletableFuture<Started> started = new CompletableFuture<>();

  /**
   * The kinds of failures that were logged. One attempt follows the other, so this needs no lock.
   */
  private final Set<List<Class<?>>> logged = new HashSet<>();

  private SubscriptionStart(
      ActorSystem<?> system,
      EventConsumer consumer,
      SubscriptionRegistry registry,
      FeedOffset from) {
    this.system = system;
    this.consumer = consumer;
    this.registry = registry;
    this.from = from;
  }

  /**
   * Returns a stage that completes when the instances are started. It fails with an {@link
   * EventStoreException} if the start was refused or the actor system has ended.
   */
  static CompletableFuture<Started> begin(
      ActorSystem<?> system,
      EventConsumer consumer,
      SubscriptionRegistry registry,
      FeedOffset from) {
    SubscriptionStart start = new SubscriptionStart(system, consumer, registry, from);
    system
        .getWhenTerminated()
        .whenCompleteAsync((done, failure) -> start.systemEnded(), SharedThreads.workers());
    start.run();
    return start.started;
  }

  private void systemEnded() {
    consumer.handling().calls().interruption("the actor system has ended").run();
    started.completeExceptionally(afterEnd(consumer.name()));
  }

  static UnavailableException afterEnd(String subscription) {
    return new UnavailableException(
        SubscriptionFailures.ALL_STREAMS,
        "subscription '%s' is not started: its actor system has ended".formatted(subscription));
  }

  private void run() {
    retried(() -> registry.store().register(consumer.name(), consumer.instances(), from))
        .thenCompose(this::start)
        .whenComplete(
            (running, failure) -> {
              if (failure != null) {
                refuse(Stages.unwrap(failure));
                return;
              }
              if (!logged.isEmpty()) {
                LOG.info("Subscription '{}' is started", consumer.name());
              }
              started.complete(running);
            });
  }

  private <T> CompletionStage<T> retried(Supplier<CompletionStage<T>> step) {
    SubscriptionSettings settings = registry.settings();
    return new Retrying(Clocks.system(), new Backoff(settings.minBackoff(), settings.maxBackoff()))
        .run(
            step,
            (failures, failure) -> {
              if (started.isDone()
                  || failure instanceof RejectedException
                  || FailureKind.of(failure) == FailureKind.INVALID_INPUT) {
                return false;
              }
              warn(failure);
              return true;
            });
  }

  /** Logs each kind of failure once. The classes of a failure and its causes are its kind. */
  private void warn(Throwable failure) {
    List<Class<?>> kind = new ArrayList<>();
    for (Throwable next = failure;
        next != null && kind.size() < MAX_CAUSES;
        next = next.getCause()) {
      kind.add(next.getClass());
    }
    if (logged.add(kind)) {
      LOG.warn(
          "Subscription '{}' cannot be started yet; it is tried again: {}",
          consumer.name(),
          failure.toString());
    }
  }

  private CompletionStage<Started> start(Subscription stored) {
    requireSameInstances(stored);
    LocalSubscription local = registry.local(system, consumer, stored);
    ClusterMembers members =
        new ClusterMembers(
            system,
            registry.processName(consumer.name()),
            consumer.store().config().isEmpty(),
            registry.settings().pollInterval());
    Succession succession = new Succession(local, members);
    Optional<ActorRef<LoopActor.Message>> marker =
        members.view().isHost()
            ? Optional.of(
                system.systemActorOf(
                    Behaviors.<LoopActor.Message>empty(),
                    members.markerName(local.build()),
                    Props.empty()))
            : Optional.empty();
    return retried(succession::start)
        .thenApply(
            done -> {
              local.meters(); // They show zeros on a node without instances.
              local.progress().meet(members);
              marker.ifPresent(actor -> offer(local, members, succession, actor));
              return new Started(
                  local, InstanceKeeper.start(system, local, registry, members, succession));
            })
        .exceptionallyCompose(
            failure ->
                marker
                    .map(this::stop)
                    .orElse(completedFuture(true))
                    .thenCompose(stopped -> failedFuture(failure)));
  }

  /** Offers this node for instances, until it stops. */
  private void offer(
      LocalSubscription local,
      ClusterMembers members,
      Succession succession,
      ActorRef<LoopActor.Message> marker) {
    Runnable leave =
        new Runnable() {
          @Override
          public void run() {
            CompletionStage<Boolean> left =
                Stages.limited(
                    LEAVING_TIME,
                    stop(marker).thenCompose(stopped -> succession.leave()).toCompletableFuture(),
                    SharedThreads.workers());
            left.whenComplete((done, failure) -> local.end(this));
          }
        };
    if (local.begin(leave)) {
      system
          .receptionist()
          .tell(Receptionist.register(InstanceKeeper.keyOf(local, members), marker));
    }
  }

  private CompletionStage<Boolean> stop(ActorRef<LoopActor.Message> marker) {
    return Patterns.gracefulStop(Adapter.toClassic(marker), LEAVING_TIME)
        .handleAsync((stopped, failure) -> failure == null, SharedThreads.workers());
  }

  private void refuse(Throwable cause) {
    if (started.isDone()) {
      return;
    }
    EventStoreException failure = SubscriptionFailures.of(consumer.name(), cause, false);
    LOG.error("Subscription '{}' is not started: {}", consumer.name(), failure.getMessage());
    registry.remove(consumer.name()); // After the failure it may be started again.
    started.completeExceptionally(failure);
  }

  /** After a change, the stored number counts: programs name the first one, or the latest. */
  private void requireSameInstances(Subscription stored) {
    if (stored.firstInstances() == 0
        && !stored.isRescaling()
        && stored.instances() != consumer.instances()) {
      throw new RejectedException(
          SubscriptionFailures.ALL_STREAMS,
          ("subscription '%s' has %s instances, and cannot be started with %s. Start it with %s"
                  + " and call rescale, or give the one with %s"
                  + " another name; that begins at its own from(…)")
              .formatted(
                  consumer.name(),
                  stored.instances(),
                  consumer.instances(),
                  stored.instances(),
                  consumer.instances()));
    }
  }
}

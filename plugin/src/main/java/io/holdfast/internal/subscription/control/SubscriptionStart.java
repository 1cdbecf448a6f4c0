// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.SharedThreads;
import io.holdfast.internal.Stages;
import io.holdfast.internal.subscription.EventConsumer;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.LoopActor;
import io.holdfast.internal.subscription.SubscriptionFailures;
import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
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

  private final ActorSystem<?> system;
  private final EventConsumer consumer;
  private final SubscriptionRegistry registry;
  private final FeedOffset from;
  private final CompletableFuture<Started> started = new CompletableFuture<>();

  /**
   * The kinds of failures that were logged. One attempt follows the other, so this needs no lock.
   */
  private final Set<List<Class<?>>> logged = new HashSet<>();

  /** All attempts share it, because Sharding keeps the first one. */
  private @Nullable LocalSubscription local;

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
        .whenCompleteAsync((done, failure) -> start.refuseAfterEnd(), SharedThreads.workers());
    start.register(1);
    return start.started;
  }

  private void refuseAfterEnd() {
    started.completeExceptionally(afterEnd(consumer.name()));
  }

  static UnavailableException afterEnd(String subscription) {
    return new UnavailableException(
        SubscriptionFailures.ALL_STREAMS,
        "subscription '%s' is not started: its actor system has ended".formatted(subscription));
  }

  private void register(int attempt) {
    if (!started.isDone()) {
      completedStage(from)
          .thenCompose(
              offset -> registry.store().register(consumer.name(), consumer.instances(), offset))
          // On another thread, because Sharding blocks while it starts.
          .whenCompleteAsync(
              (stored, failure) -> registered(attempt, stored, failure),
              system.dispatchers().lookup(DispatcherSelector.blocking()));
    }
  }

  private void registered(int attempt, Subscription stored, @Nullable Throwable failure) {
    if (failure == null) {
      start(attempt, stored);
    } else if (Stages.unwrap(failure) instanceof IllegalArgumentException wrong) {
      refuse(wrong);
    } else {
      tryAgain(attempt, Stages.unwrap(failure));
    }
  }

  private void tryAgain(int attempt, Throwable failure) {
    warn(failure);
    Stages.after(registry.settings().backoff(attempt)).thenRun(() -> register(attempt + 1));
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

  private void start(int attempt, Subscription stored) {
    try {
      requireSameInstances(stored);
      if (local == null) {
        local = new LocalSubscription(system, consumer, registry, stored);
      }
      Started running =
          new Started(local, InstanceKeeper.start(local, consumer.store().config().isEmpty()));
      if (!logged.isEmpty()) {
        LOG.info("Subscription '{}' is started", consumer.name());
      }
      started.complete(running);
    } catch (Exception e) { // Sharding also throws a checked exception that it does not declare.
      if (e instanceof TimeoutException) {
        tryAgain(attempt, e); // Sharding was too busy to answer.
      } else {
        refuse(e);
      }
    }
  }

  private void refuse(Exception cause) {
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.ParkEventException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A subscription that parks streams, because its handler fails at some events. Every application
 * replays parked events. Only successful calls are recorded, so the checker finds an event that
 * overtakes a failed one.
 */
public final class FailingSubscription {
  /** Its name, as a consumer of a history. */
  public static final String NAME = "subscription-failing";

  private static final Logger LOG = LoggerFactory.getLogger(FailingSubscription.class);

  /** The handler fails at one event out of this number. */
  private static final int ONE_IN = 200;

  private static final int MOST_EVENTS = 20;

  /** Small enough that instances reach it while a replay cannot run. */
  private static final int MOST_PARKED = 50;

  /** Short, because retention deletes no log row that this subscription has not passed. */
  private static final Duration REPLAY_PAUSE = Duration.ofSeconds(2);

  private final Deliveries deliveries;
  private final Map<String, Integer> attempts = new ConcurrentHashMap<>();

  private FailingSubscription(Deliveries deliveries) {
    this.deliveries = deliveries;
  }

  static void start(ActorSystem<?> system, EventStore store, Deliveries deliveries) {
    replayLater(
        system,
        DurableSubscription.named(NAME)
            .instances(2)
            .onFailure(FailurePolicy.parkStream(MOST_PARKED))
            .startInBatches(store, MOST_EVENTS, new FailingSubscription(deliveries)::handle));
  }

  private CompletionStage<Done> handle(List<FeedEvent> events) {
    for (FeedEvent given : events) {
      String id = given.event().id();
      if (id.hashCode() % ONE_IN == 0) {
        int attempt = attempts.merge(id, 1, Integer::sum);
        if (attempt == 1) {
          throw new IllegalStateException("fails on purpose");
        }
        if (attempt == 2) {
          throw new ParkEventException("fails again on purpose");
        }
      }
    }
    return deliveries.deliver(NAME, events.stream().map(DurableConsumers::item).toList(), "");
  }

  private static void replayLater(ActorSystem<?> system, DurableSubscription subscription) {
    system
        .scheduler()
        .scheduleOnce(
            REPLAY_PAUSE,
            () ->
                subscription
                    .replayParked()
                    .whenComplete((replayed, failure) -> {
                      LOG.info(
                          "Replay of {}: {}",
                          NAME,
                          failure == null ? replayed : failure.toString());
                      replayLater(system, subscription);
                    }),
            system.executionContext());
  }
}

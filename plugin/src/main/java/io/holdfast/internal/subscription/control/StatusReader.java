// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.SubscriptionStatus;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.DamageException;
import io.holdfast.internal.subscription.EventConsumer;
import io.holdfast.internal.subscription.EventsAhead;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.store.SubscriptionStore.Progress;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the status of a subscription's instances, and counts the events that they have not handled.
 */
record StatusReader(LocalSubscription local, InstantSource clock) {
  CompletionStage<SubscriptionStatus> read() {
    return local
        .read()
        .thenCompose(
            subscription ->
                local
                    .consumer(subscription)
                    .forEachInstance(instance -> read(instance, subscription))
                    .thenApply(
                        all -> new SubscriptionStatus(local.name(), subscription.paused(), all)));
  }

  private CompletionStage<InstanceStatus> read(int instance, Subscription subscription) {
    EventConsumer consumer = local.consumer(subscription);
    return local
        .registry()
        .store()
        .progress(consumer.name(), instance)
        .thenCompose(
            reported -> {
              FeedOffset offset = subscription.offsetOf(instance, reported);
              State state = reported.map(this::state).orElse(State.UNKNOWN);
              Optional<Progress> failing = reported.filter(any -> state == State.RETRYING);
              return EventsAhead.read(local.system(), consumer, instance, offset, clock)
                  .thenApply(EventsAhead::lag)
                  .exceptionallyCompose(StatusReader::lagAtDamage)
                  .thenCombine(
                      local.parked(subscription).count(instance),
                      (lag, parked) ->
                          new InstanceStatus(
                              instance,
                              consumer.slices(instance),
                              state,
                              offset,
                              failing.map(Progress::attempts).orElse(0),
                              failing.map(Progress::error),
                              parked,
                              lag));
            });
  }

  /** The status is needed most when damage stops an instance: its error names the damage. */
  private static CompletionStage<Lag> lagAtDamage(Throwable failure) {
    return DamageException.in(failure).isPresent()
        ? CompletableFuture.completedFuture(new Lag(1, true, Duration.ZERO))
        : CompletableFuture.failedFuture(failure);
  }

  /** The state that an instance has reported, if that is recent enough. */
  State state(Progress reported) {
    State state =
        reported.state().equals(Progress.HANDED_OVER)
            ? State.STOPPED
            : State.valueOf(reported.state());
    Duration silence = Duration.between(reported.at(), clock.instant());
    boolean isRecent =
        silence.compareTo(local.registry().settings().heartbeatInterval().multipliedBy(3)) < 0;
    return isRecent || state == State.STOPPED ? state : State.UNKNOWN;
  }
}

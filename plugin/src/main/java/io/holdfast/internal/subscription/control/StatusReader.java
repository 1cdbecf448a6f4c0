// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.SubscriptionStatus;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.DamageException;
import io.holdfast.internal.Stages;
import io.holdfast.internal.subscription.EventConsumer;
import io.holdfast.internal.subscription.EventsAhead;
import io.holdfast.internal.subscription.FailureText;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.OffsetText;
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
  /** A pool may wait much longer for a database that is down. */
  private static final Duration LEDGER_TIMEOUT = Duration.ofSeconds(10);

  /** The part of an instance's status that needs no counting. */
  private record Place(FeedOffset offset, State state, int attempts, Optional<String> error) {}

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
        .thenCompose(reported -> place(instance, subscription, reported))
        .thenCompose(
            place ->
                EventsAhead.read(local.system(), consumer, instance, place.offset(), clock)
                    .thenApply(EventsAhead::lag)
                    .exceptionallyCompose(StatusReader::lagAtDamage)
                    .thenCombine(
                        local.parked(subscription).count(instance),
                        (lag, parked) ->
                            new InstanceStatus(
                                instance,
                                consumer.slices(instance),
                                place.state(),
                                place.offset(),
                                place.attempts(),
                                place.error(),
                                parked,
                                lag)));
  }

  /** The offset of a ledger counts, not the copy that the instance has reported. */
  private CompletionStage<Place> place(
      int instance, Subscription subscription, Optional<Progress> reported) {
    State state = reported.map(this::state).orElse(State.UNKNOWN);
    Optional<Progress> failing = reported.filter(any -> state == State.RETRYING);
    Place copy =
        new Place(
            subscription.offsetOf(instance, reported),
            state,
            failing.map(Progress::attempts).orElse(0),
            failing.map(Progress::error));
    EventConsumer consumer = local.consumer(subscription);
    if (!consumer.handler(instance).hasLedger()) {
      return CompletableFuture.completedFuture(copy);
    }
    return Stages.limited(
            LEDGER_TIMEOUT,
            consumer.offsetOf(instance, subscription, reported).toCompletableFuture(),
            local.system().executionContext())
        .thenApply(offset -> new Place(offset, state, copy.attempts(), copy.error()))
        .exceptionally(
            failure ->
                Stages.unwrap(failure) instanceof OffsetText.RescaledException
                    ? copy
                    : new Place(
                        copy.offset(),
                        State.RETRYING,
                        Math.max(1, copy.attempts()),
                        Optional.of(
                            "its offset cannot be read: "
                                + FailureText.of(Stages.unwrap(failure)))));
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

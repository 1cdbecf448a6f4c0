// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.Stages;
import io.holdfast.internal.feed.SubscriptionStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parked events of a subscription: lists them, and passes them to the handler again. */
record ParkedEvents(EventConsumer consumer, SubscriptionStore store, Executor executor) {
  private static final Logger LOG = LoggerFactory.getLogger(ParkedEvents.class);

  CompletionStage<List<ParkedEvent>> read() {
    return consumer
        .forEachInstance(instance -> store.parked(consumer.name(), instance))
        .thenApply(lists -> lists.stream().flatMap(List::stream).toList());
  }

  CompletionStage<Void> remove(ParkedEvent event) {
    return store.removeParked(consumer.name(), event);
  }

  CompletionStage<ReplayedEvents> replay() {
    return read().thenCompose(this::replay);
  }

  /** Replays one event after the other, and none on the caller's thread. */
  CompletionStage<ReplayedEvents> replay(List<ParkedEvent> parked) {
    CompletionStage<ReplayedEvents> all =
        CompletableFuture.supplyAsync(() -> new ReplayedEvents(0, 0, 0), executor);
    for (ParkedEvent event : parked) {
      all = all.thenCompose(before -> replay(event).thenApply(next -> sum(before, next)));
    }
    return all;
  }

  private static ReplayedEvents sum(ReplayedEvents one, ReplayedEvents other) {
    return new ReplayedEvents(
        one.handled() + other.handled(), one.gone() + other.gone(), one.failed() + other.failed());
  }

  private CompletionStage<ReplayedEvents> replay(ParkedEvent parked) {
    return consumer
        .stored(parked.streamId(), parked.version(), parked.offset())
        .thenCompose(
            events ->
                events.isEmpty()
                    ? remove(parked, new ReplayedEvents(0, 1, 0))
                    : replay(parked, events))
        .exceptionallyCompose(
            failure ->
                Stages.unwrap(failure) instanceof RejectedException unreadable
                    ? CompletableFuture.completedFuture(stays(parked, unreadable))
                    : CompletableFuture.failedFuture(failure));
  }

  private CompletionStage<ReplayedEvents> replay(ParkedEvent parked, List<FeedEvent> events) {
    return consumer
        .handling()
        .handle(events)
        .handle((done, failure) -> Optional.ofNullable(failure))
        .thenCompose(
            failure ->
                failure.isEmpty()
                    ? remove(parked, new ReplayedEvents(1, 0, 0))
                    : CompletableFuture.completedFuture(stays(parked, failure.get())));
  }

  private ReplayedEvents stays(ParkedEvent parked, Throwable failure) {
    LOG.warn(
        "Subscription '{}' failed again at event {} of stream '{}', which stays parked",
        consumer.name(),
        parked.version(),
        parked.streamId(),
        Stages.unwrap(failure));
    return new ReplayedEvents(0, 0, 1);
  }

  private CompletionStage<ReplayedEvents> remove(ParkedEvent parked, ReplayedEvents result) {
    return remove(parked).thenApply(done -> result);
  }
}

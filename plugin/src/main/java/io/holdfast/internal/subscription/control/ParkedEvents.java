// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.Stages;
import io.holdfast.internal.subscription.Delivery;
import io.holdfast.internal.subscription.EventConsumer;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.store.ParkedRows;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parked events of a subscription: lists them, and passes them to the handler again. An event
 * is replayed only with the {@link ReplayLease}, if its instance has passed it, and if it is still
 * parked just before.
 */
record ParkedEvents(LocalSubscription local) {
  private static final Logger LOG = LoggerFactory.getLogger(ParkedEvents.class);
  private static final ReplayedEvents NONE = new ReplayedEvents(0, 0, 0);

  CompletionStage<List<ParkedEvent>> read() {
    return local.read().thenCompose(definition -> local.parked(definition).all());
  }

  CompletionStage<Void> remove(ParkedEvent event) {
    return rows().remove(event);
  }

  private ParkedRows rows() {
    return local.parked(local.definition());
  }

  private EventConsumer consumer() {
    return local.consumer(local.definition());
  }

  CompletionStage<ReplayedEvents> replay() {
    return read().thenCompose(this::replay);
  }

  /** Replays one event after the other. */
  CompletionStage<ReplayedEvents> replay(List<ParkedEvent> events) {
    return events.isEmpty()
        ? completedFuture(NONE)
        : ReplayLease.during(
            local,
            lease ->
                new PassedEvents(local).among(events).thenCompose(passed -> replay(passed, lease)));
  }

  private CompletionStage<ReplayedEvents> replay(List<ParkedEvent> events, ReplayLease lease) {
    CompletionStage<ReplayedEvents> all = completedFuture(NONE);
    for (ParkedEvent event : events) {
      all = all.thenCompose(before -> replay(event, lease).thenApply(next -> sum(before, next)));
    }
    return all;
  }

  private static ReplayedEvents sum(ReplayedEvents one, ReplayedEvents other) {
    return new ReplayedEvents(
        one.handled() + other.handled(), one.gone() + other.gone(), one.failed() + other.failed());
  }

  private CompletionStage<ReplayedEvents> replay(ParkedEvent listed, ReplayLease lease) {
    lease.check();
    return rows()
        .rowsOf(listed)
        .thenCompose(
            found -> found.isEmpty() ? completedFuture(NONE) : replay(listed, found, lease));
  }

  private CompletionStage<ReplayedEvents> replay(
      ParkedEvent parked, List<ParkedEvent> found, ReplayLease lease) {
    return consumer()
        .stored(parked.streamId(), parked.version(), parked.offset())
        .thenCompose(
            whole -> {
              lease.check();
              List<FeedEvent> events =
                  whole.stream()
                      .filter(event -> new Delivery.Given(event).isParkedAs(parked))
                      .toList();
              return events.isEmpty()
                  ? remove(found, new ReplayedEvents(0, 1, 0))
                  : handle(parked, found, events);
            })
        .exceptionallyCompose(
            failure ->
                Stages.unwrap(failure) instanceof RejectedException unreadable
                    ? completedFuture(stays(parked, unreadable))
                    : failedFuture(failure));
  }

  private CompletionStage<ReplayedEvents> handle(
      ParkedEvent parked, List<ParkedEvent> found, List<FeedEvent> events) {
    return consumer()
        .handling()
        .handle(events)
        .handle((done, failure) -> Optional.ofNullable(failure))
        .thenCompose(
            failure ->
                failure.isEmpty()
                    ? remove(found, new ReplayedEvents(1, 0, 0))
                    : completedFuture(stays(parked, failure.get())));
  }

  private ReplayedEvents stays(ParkedEvent parked, Throwable failure) {
    LOG.warn(
        "Subscription '{}' failed again at event {} of stream '{}', which stays parked",
        local.name(),
        parked.version(),
        parked.streamId(),
        Stages.unwrap(failure));
    return new ReplayedEvents(0, 0, 1);
  }

  private CompletionStage<ReplayedEvents> remove(List<ParkedEvent> found, ReplayedEvents result) {
    return rows().removeRows(found).thenApply(done -> result);
  }
}

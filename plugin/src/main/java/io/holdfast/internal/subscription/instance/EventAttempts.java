// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.Delivery;
import io.holdfast.internal.subscription.FailureText;
import io.holdfast.internal.subscription.HandlerException;
import io.holdfast.internal.subscription.Retry;
import io.holdfast.internal.subscription.TransactionalInstance.OffsetMovedException;
import io.holdfast.internal.subscription.TransactionalInstance.OffsetUnknownException;
import io.holdfast.internal.subscription.store.SubscriptionStore;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * The attempts to handle one event, or several events together. There is only one attempt for
 * several events. After {@code max-attempts} failures of the handler, or earlier if the handler
 * demands it, a single event is parked, if the policy has room for it. So is a deferred event, and
 * one behind a parked one; see {@link ParkedStreams}. Parking is retried until it succeeds.
 */
final class EventAttempts {
  interface Listener {
    /** The events were handled, or the event was parked. */
    void passed(EventAttempts events);

    /** The handler has failed at several events, so they must be handled one by one. */
    void mustSplit(EventAttempts events);

    /** The handler has failed, and is called again or the event is parked. */
    void attemptFailed(int attempts, String error);

    /** The handler's offset was changed by somebody else. The events are not handled. */
    void offsetMoved();

    /** The last attempt before {@link #stop} has failed. The events are not handled. */
    void dropped();
  }

  private final InstanceEnvironment environment;
  private final List<Delivery> deliveries;
  private final UUID generation;
  private final Listener listener;

  /** Perhaps waiting, then handling, then perhaps parking; null before the start. */
  private @Nullable Retry<?> step;

  private boolean isParked;

  /**
   * @param deliveries at least one
   */
  EventAttempts(
      InstanceEnvironment environment,
      List<Delivery> deliveries,
      UUID generation,
      Listener listener) {
    this.environment = environment;
    this.deliveries = deliveries;
    this.generation = generation;
    this.listener = listener;
  }

  List<Delivery> deliveries() {
    return deliveries;
  }

  private Delivery last() {
    return deliveries.get(deliveries.size() - 1);
  }

  /** The generation of the subscription in which the events were delivered. */
  UUID generation() {
    return generation;
  }

  /** Whether the event was parked, and not handled. */
  boolean isParked() {
    return isParked;
  }

  /** Passes the events to the handler, unless this was done before. */
  void start() {
    if (step == null) {
      step =
          last() instanceof Delivery.Deferred
                  || (isSingle() && environment.parked().mayHold(last()))
              ? environment.retry(new Waiting())
              : environment.retry(new Handling());
    }
  }

  private boolean isSingle() {
    return deliveries.get(0).isPartOf(last());
  }

  /**
   * Begins no further attempt to handle or to park the events.
   *
   * @return whether an attempt is in progress, whose result follows
   */
  boolean stop() {
    return step != null && step.stop();
  }

  /** Waits until the event can be handled, or can be parked behind the event that is the result. */
  private final class Waiting implements Retry.Operation<Optional<ParkedEvent>> {
    @Override
    public CompletionStage<Optional<ParkedEvent>> attempt() {
      ParkedStreams parked = environment.parked();
      CompletionStage<Optional<ParkedEvent>> found =
          parked.mayHold(last()) ? parked.ahead(last()) : completedFuture(Optional.empty());
      return found.thenApply(
          ahead -> {
            ahead.filter(first -> !last().isParkedAs(first)).ifPresent(this::requirePlaceBehind);
            if (ahead.isEmpty() && last() instanceof Delivery.Deferred event) {
              requireRoomToDefer(event.reason());
            }
            return ahead;
          });
    }

    private void requireRoomToDefer(String reason) {
      if (!environment.parked().hasRoomToDefer()) {
        throw new IllegalStateException(
            "%s parked events leave no room, and an event of stream '%s' %s"
                .formatted(environment.parked().count(), last().streamId(), reason));
      }
    }

    private void requirePlaceBehind(ParkedEvent first) {
      ParkedStreams parked = environment.parked();
      if (parked.isDue(first)) {
        parked.free(first);
        throw new IllegalStateException(
            "the parked events of stream '%s' are replayed first".formatted(first.streamId()));
      } else if (first.attempts() == 0) {
        requireRoomToDefer(first.error());
      } else if (!parked.hasRoom()) {
        throw new IllegalStateException(
            "event %s of stream '%s' is parked, and the policy %s has no room for later ones; replay or discard it"
                .formatted(first.version(), first.streamId(), parked.policy()));
      }
    }

    @Override
    public void succeeded(Optional<ParkedEvent> ahead) {
      if (step != null && step.isStopped()) {
        listener.dropped();
      } else if (ahead.isEmpty() && last() instanceof Delivery.Deferred event) {
        park(0, event.reason());
      } else if (ahead.isEmpty()) {
        step = environment.retry(new Handling());
      } else if (last().isParkedAs(ahead.get())) {
        // The feed repeats the event. Storing the same row again changes nothing.
        step = environment.retry(new Parking(ahead.get()));
      } else {
        park(0, "waits behind event %s of its stream".formatted(ahead.get().version()));
      }
    }

    @Override
    public boolean failed(int attempts, Throwable failure) {
      environment.warnOfRetry("go on", failure);
      listener.attemptFailed(attempts, FailureText.of(failure));
      return true;
    }

    @Override
    public void stopped(Throwable failure) {
      listener.dropped();
    }
  }

  private final class Handling implements Retry.Operation<Done> {
    /** How many attempts say nothing about the events. */
    private int unknown;

    private List<Delivery> next = deliveries;

    @Override
    public CompletionStage<Done> attempt() {
      return environment.handler().handle(next);
    }

    @Override
    public void succeeded(Done done) {
      listener.passed(EventAttempts.this);
    }

    @Override
    public boolean failed(int attempts, Throwable failure) {
      if (failure instanceof OffsetMovedException) {
        listener.offsetMoved();
        return false;
      }
      String error = FailureText.of(failure);
      if (failure instanceof OffsetUnknownException
          || HandlerException.isOfDatabase(failure)
          || (environment.handler().storesOffset() && HandlerException.isGivenUp(failure))) {
        unknown++;
        environment.warnOfRetry("use the database of its handler", failure);
        listener.attemptFailed(attempts, error);
        return true;
      }
      if (!isSingle()) {
        listener.mustSplit(EventAttempts.this);
        return false;
      }
      listener.attemptFailed(attempts, error);
      if (attempts - unknown < environment.settings().maxAttempts()
          && !HandlerException.demandsParking(failure)) {
        return true;
      }
      if (environment.host().isStopping()) {
        return true; // The handler may lack something that has stopped already.
      }
      String event = "event %s of stream '%s'".formatted(last().version(), last().streamId());
      if (!environment.parked().hasRoom()) {
        environment.warnOfRetry("handle " + event, failure);
        next =
            deliveries.stream()
                .map(
                    part ->
                        part instanceof Delivery.Given given
                            ? new Delivery.Given(given.event(), true)
                            : part)
                .toList();
        return true;
      }
      environment.warn("parks %s after %s attempts: %s".formatted(event, attempts, error));
      park(attempts, error);
      return false;
    }

    @Override
    public void stopped(Throwable failure) {
      listener.dropped();
    }
  }

  private void park(int attempts, String error) {
    Delivery event = last();

    step =
        environment.retry(
            new Parking(
                new ParkedEvent(
                    environment.instance(),
                    event.streamId(),
                    event.version(),
                    deliveries.size() == 1 ? event.offsetOfPart() : event.offset(),
                    attempts,
                    error,
                    environment.loop().now(),
                    // A removed row never comes back, and the event may have had one.
                    SubscriptionStore.newOwner())));
  }

  private final class Parking implements Retry.Operation<Done> {
    private final ParkedEvent event;

    Parking(ParkedEvent event) {
      this.event = event;
    }

    @Override
    public CompletionStage<Done> attempt() {
      // A node of a later build may be able to handle the event.
      return environment
          .host()
          .confirm()
          .thenCompose(confirmed -> environment.parked().add(event))
          .thenCompose(parked -> environment.handler().parked(deliveries));
    }

    @Override
    public void succeeded(Done parked) {
      isParked = true;
      listener.passed(EventAttempts.this);
    }

    @Override
    public boolean failed(int attempts, Throwable failure) {
      if (failure instanceof OffsetMovedException) {
        listener.offsetMoved();
        return false;
      }
      environment.warnOfRetry("park an event", failure);
      return true;
    }

    @Override
    public void stopped(Throwable failure) {
      listener.dropped();
    }
  }
}

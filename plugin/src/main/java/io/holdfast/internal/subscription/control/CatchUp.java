// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.NotHandledException.Reason;
import io.holdfast.internal.Backoff;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.Polling;
import io.holdfast.internal.Retrying;
import io.holdfast.internal.Stages;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.EventConsumer;
import io.holdfast.internal.subscription.EventsAhead;
import io.holdfast.internal.subscription.FailureText;
import io.holdfast.internal.subscription.HandledAnswer.Behind;
import io.holdfast.internal.subscription.HandlerException;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.OffsetText.RescaledException;
import io.holdfast.internal.subscription.SubscriptionFailures;
import io.holdfast.internal.subscription.store.SubscriptionStore.Progress;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code awaitCaughtUp}. For each instance, it reads the events after the offset that
 * the instance has stored, and waits for them like {@code awaitHandled}. If there are too many to
 * read at once, it looks again later. Thread-safe.
 */
final class CatchUp {
  /** The most streams of an instance whose events are waited for at the same time. */
  private static final int PARALLEL_CALLS = 100;

  /** The same for all instances together: half of what a node allows. */
  private static final int ALL_PARALLEL_CALLS = 5_000;

  private record Look(UUID generation, Optional<Progress> reported, EventsAhead ahead) {}

  private final String subscription;
  private final HandledCalls calls;
  private final Duration timeout;
  private final Clocks clocks;
  private final Moment began;

  /** The answer for each instance that was far behind, in case the time ends during a look. */
  private final Map<Integer, NotHandledException> behind = new ConcurrentHashMap<>();

  private CatchUp(String subscription, HandledCalls calls, Duration timeout, Clocks clocks) {
    this.subscription = subscription;
    this.calls = calls;
    this.timeout = timeout;
    this.clocks = clocks;
    this.began = clocks.now();
  }

  /**
   * @param started completes when the subscription is started
   */
  static CompletionStage<Void> await(
      String subscription,
      CompletionStage<StatusReader> started,
      HandledCalls calls,
      Duration timeout,
      Executor executor) {
    HandledCalls.check(timeout);
    CatchUp call =
        new CatchUp(subscription, calls, timeout, Clocks.of(InstantSource.system(), executor));
    CompletableFuture<Void> caughtUp =
        started.thenCompose(call::catchUp).thenAccept(done -> {}).toCompletableFuture();
    return Stages.translated(
        Stages.limited(timeout.plus(HandledCalls.GRACE), caughtUp, executor), call::notCaughtUp);
  }

  /**
   * Begins again if the number of instances changes meanwhile, or while a ledger's database fails.
   */
  private CompletionStage<List<Done>> catchUp(StatusReader status) {
    LocalSubscription local = status.local();
    Duration pause = local.registry().settings().pollInterval();
    return new Retrying(clocks, new Backoff(pause, pause))
        .run(
            () ->
                local
                    .read()
                    .thenApply(local::consumer)
                    .thenCompose(
                        consumer ->
                            consumer.forEachInstance(
                                instance -> catchUp(status, consumer, instance))),
            (failures, failure) -> {
              if (failure instanceof RescaledException
                  && clocks.remaining(timeout, began).isZero()) {
                throw late(State.STOPPED, null, "its number of instances is changing");
              }
              boolean isOfDatabase = HandlerException.isOfDatabase(failure);
              if (isOfDatabase && (clocks.remaining(timeout, began).isZero() || local.isClosed())) {
                throw late(State.RETRYING, null, "its database fails: " + FailureText.of(failure));
              }
              return isOfDatabase || failure instanceof RescaledException;
            });
  }

  private CompletionStage<Done> catchUp(StatusReader status, EventConsumer consumer, int instance) {
    Duration pause = status.local().registry().settings().heartbeatInterval();
    return new Polling(clocks, new Backoff(pause, pause), timeout, Runnable::run)
        .<Look>until(
            began,
            () ->
                status
                    .local()
                    .read()
                    .thenCompose(definition -> look(status, consumer, instance, definition)),
            look -> {
              if (look.ahead().lag().atLeast()) {
                behind.put(instance, late(status, instance, look));
                return false;
              }
              behind.remove(instance);
              return true;
            })
        .thenCompose(
            look ->
                look.ahead().lag().atLeast()
                    ? failedStage(late(status, instance, look))
                    : awaitEvents(status, consumer, look));
  }

  private CompletionStage<Look> look(
      StatusReader status, EventConsumer consumer, int instance, Subscription definition) {
    if (definition.instances() != consumer.instances()) {
      throw new RescaledException();
    }
    LocalSubscription local = status.local();
    return local
        .registry()
        .store()
        .progress(subscription, instance)
        .thenCompose(
            reported ->
                consumer
                    .offsetOf(instance, definition, reported)
                    .thenCompose(
                        offset ->
                            EventsAhead.read(
                                local.system(), consumer, instance, offset, status.clock()))
                    .thenApply(ahead -> new Look(definition.generation(), reported, ahead)));
  }

  private NotHandledException late(StatusReader status, int instance, Look look) {
    State state = look.reported().map(status::state).orElse(State.UNKNOWN);
    Lag lag = look.ahead().lag();
    Behind behind = new Behind(state, look.reported().map(Progress::error).orElse(null), lag);
    return late(state, lag, "instance %s %s".formatted(instance, WaitingCalls.text(behind)));
  }

  private NotHandledException late(State state, @Nullable Lag lag, String details) {
    return new NotHandledException(
        SubscriptionFailures.ALL_STREAMS,
        0,
        state,
        lag,
        String.format(
            Locale.ROOT,
            "subscription '%s' has not caught up within %,d ms: %s",
            subscription,
            timeout.toMillis(),
            details));
  }

  private CompletionStage<Done> awaitEvents(
      StatusReader status, EventConsumer consumer, Look look) {
    int share = Math.max(1, ALL_PARALLEL_CALLS / consumer.instances());
    return Stages.on(
        status.local().system().executionContext(),
        Source.from(look.ahead().events().values())
            .mapAsyncUnordered(
                Math.min(PARALLEL_CALLS, share), events -> handled(events.in(look.generation())))
            .runWith(Sink.ignore(), status.local().system()));
  }

  private CompletionStage<Done> handled(AwaitedEvents events) {
    return calls
        .await(events, clocks.remaining(timeout, began))
        .thenApply(done -> Done.getInstance())
        .exceptionallyCompose(
            failure ->
                Stages.unwrap(failure) instanceof NotHandledException known
                        && known.reason() == Reason.PARKED
                    ? completedStage(Done.getInstance())
                    : failedStage(failure));
  }

  private Throwable notCaughtUp(Throwable cause) {
    if (cause instanceof NotHandledException) {
      return cause;
    } else if (cause instanceof TimeoutException) {
      return behind.values().stream()
          .findFirst()
          .orElseGet(
              () ->
                  late(
                      State.UNKNOWN,
                      null,
                      "the subscription is not started yet, or a database does not answer"));
    }
    return new NotHandledException(
        Reason.UNAVAILABLE,
        SubscriptionFailures.ALL_STREAMS,
        0,
        "cannot wait until subscription '%s' has caught up: %s"
            .formatted(subscription, cause.getMessage()),
        SubscriptionFailures.of(subscription, cause, false));
  }
}

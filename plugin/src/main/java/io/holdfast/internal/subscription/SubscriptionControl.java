// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.eventstore.subscription.SubscriptionStatus;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.Stages;
import io.holdfast.internal.feed.SubscriptionStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;

/**
 * Starts a subscription on this node and carries out its operations, which wait for the start. The
 * operations are described in {@link io.holdfast.eventstore.subscription.DurableSubscription}.
 */
public final class SubscriptionControl {
  /**
   * How long an operation waits for the start. This is longer than the timeout of a request to
   * Cassandra.
   */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /** Carries out the operations of a subscription that is started. */
  private record Started(
      SubscriptionStore store,
      StatusReader status,
      ParkedEvents parked,
      ActorRef<LoopActor.Message> caller) {}

  private final String name;
  private final Executor executor;
  private final CompletableFuture<Started> started;
  private final HandledCalls calls;
  private final boolean storesOffset;

  private SubscriptionControl(
      ActorSystem<?> system, EventConsumer consumer, CompletableFuture<Started> started) {
    this.name = consumer.name();
    this.executor = system.executionContext();
    this.storesOffset = consumer.handling().transactional().isPresent();
    this.started = started;
    this.calls = new HandledCalls(system, consumer, started.thenApply(Started::caller));
  }

  /**
   * Starts a subscription, and does not wait for Cassandra.
   *
   * @param from where the subscription begins if it is not stored yet
   * @throws IllegalStateException if it is started on this actor system already
   */
  public static SubscriptionControl start(
      ActorSystem<?> system, EventConsumer consumer, FeedOffset from) {
    SubscriptionRegistry registry;
    try {
      registry = SubscriptionRegistry.get(system, consumer.store());
    } catch (RejectedExecutionException ended) {
      // An actor system that has ended opens no connection.
      return new SubscriptionControl(
          system, consumer, failedFuture(SubscriptionStart.afterEnd(consumer.name())));
    }
    registry.add(consumer.name());
    return new SubscriptionControl(
        system,
        consumer,
        SubscriptionStart.begin(system, consumer, registry, from)
            .thenApply(done -> started(system, consumer, registry)));
  }

  private static Started started(
      ActorSystem<?> system, EventConsumer consumer, SubscriptionRegistry registry) {
    return new Started(
        registry.store(),
        new StatusReader(system, consumer, registry, InstantSource.system()),
        new ParkedEvents(consumer, registry.store(), system.executionContext()),
        system.systemActorOf(
            CallerActor.create(consumer, registry),
            registry.processName(consumer.name()) + "-calls",
            Props.empty()));
  }

  public String name() {
    return name;
  }

  /** Completes with a value when the subscription is started. */
  public <T> CompletionStage<T> started(T value) {
    return Stages.unwrapped(started.thenApply(done -> value));
  }

  public CompletionStage<SubscriptionStatus> status() {
    return afterStart(all -> all.status().read(), false);
  }

  public CompletionStage<Void> setPaused(boolean paused) {
    return afterStart(all -> all.store().setPaused(name, paused), true);
  }

  public CompletionStage<Void> reset(FeedOffset to) {
    return afterStart(
        all -> storesOffset ? failedFuture(isNotOurs()) : reset(all.store(), to), true);
  }

  private CompletionStage<Void> reset(SubscriptionStore store, FeedOffset to) {
    return store
        .reset(name, to)
        .thenCompose(done -> store.read(name))
        .thenAccept(now -> calls.reset(now.generation()));
  }

  private RejectedException isNotOurs() {
    return new RejectedException(
        SubscriptionFailures.ALL_STREAMS,
        "subscription '%s': its handler stores the offset, so it cannot be reset here. Pause it, change the offset together with the data of the handler, and resume it"
            .formatted(name));
  }

  public CompletionStage<List<ParkedEvent>> parked() {
    return afterStart(all -> all.parked().read(), false);
  }

  public CompletionStage<ReplayedEvents> replayParked() {
    return afterStart(all -> all.parked().replay(), true);
  }

  public CompletionStage<ReplayedEvents> replayParked(List<ParkedEvent> events) {
    return afterStart(all -> all.parked().replay(events), true);
  }

  public CompletionStage<Void> discardParked(ParkedEvent event) {
    return afterStart(all -> all.parked().remove(event), true);
  }

  /** Carries out {@code awaitHandled}. Stages fail with exceptions for that call only. */
  public CompletionStage<Void> awaitHandled(
      List<? extends StreamDomainEvent<?>> appended, Duration timeout) {
    return calls.await(appended, timeout);
  }

  public CompletionStage<Void> awaitHandled(String streamId, long version, Duration timeout) {
    return calls.await(streamId, version, timeout);
  }

  /** Carries out {@code awaitCaughtUp}. Stages fail with exceptions for that call only. */
  public CompletionStage<Void> awaitCaughtUp(Duration timeout) {
    return CatchUp.await(name, started.thenApply(Started::status), calls, timeout, executor);
  }

  private <T> CompletionStage<T> afterStart(
      Function<Started, CompletionStage<T>> operation, boolean isChange) {
    return Stages.unwrapped(
        Stages.limited(START_TIMEOUT, started.copy(), executor)
            .exceptionally(
                failure -> {
                  throw failure instanceof TimeoutException
                      ? SubscriptionFailures.notStarted(name, failure)
                      : SubscriptionFailures.of(name, Stages.unwrap(failure), false);
                })
            .thenCompose(operation)
            .exceptionally(
                failure -> {
                  throw SubscriptionFailures.of(name, Stages.unwrap(failure), isChange);
                }));
  }
}

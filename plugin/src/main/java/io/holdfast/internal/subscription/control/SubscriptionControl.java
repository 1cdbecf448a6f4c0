// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.eventstore.subscription.SubscriptionStatus;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.internal.subscription.control.SubscriptionStart.Started;
import io.holdfast.internal.subscription.handler.EventConsumer;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.Resolutions;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscription.operations.SubscriptionChanges;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Starts a subscription on this node and carries out its operations, which wait for the start. The
 * operations are described in {@link io.holdfast.eventstore.subscription.DurableSubscription}.
 */
public final class SubscriptionControl {
  /** How long an operation waits for the start: longer than a request to Cassandra may take. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /** How long {@link #rescale} waits for the instances. */
  private static final Duration RESCALE_TIMEOUT = Duration.ofMinutes(1);

  private static final boolean WRITES = true; // A failure may then have an unknown outcome.
  private static final boolean ONLY_READS = false;

  private final String name;
  private final Executor executor;
  private final CompletableFuture<Started> started;
  private final HandledPlaces handledPlaces = new HandledPlaces();
  private final HandledCalls calls; // The calls of awaitHandled.
  private final EventConsumer consumer;
  private final Clocks clocks;
  private final Optional<SubscriptionStart> start; // Empty if the actor system had ended.

  private SubscriptionControl(
      ActorSystem<?> system, EventConsumer consumer, Optional<SubscriptionStart> start) {
    this.start = start;
    this.name = consumer.name();
    this.executor = system.executionContext();
    this.consumer = consumer;
    this.clocks = Clocks.of(InstantSource.system(), executor);
    this.started =
        start
            .map(SubscriptionStart::started)
            .orElseGet(() -> failedFuture(SubscriptionStart.afterEnd(consumer.name())));
    this.calls =
        new HandledCalls(
            consumer,
            started.thenApply(parts -> parts.caller()::tell), // the actor that asks the instances
            clocks,
            stopped().toCompletableFuture());
  }

  /**
   * Starts a subscription, and does not wait for Cassandra. It begins at {@code from} if it is not
   * stored yet. Throws an {@link IllegalStateException} if it runs on this actor system already.
   */
  public static SubscriptionControl start(
      ActorSystem<?> system, EventConsumer consumer, FeedOffset from) {
    consumer.requireSlices(consumer.instances());
    SubscriptionRegistry registry;
    try {
      registry = SubscriptionRegistry.get(system, consumer.store());
    } catch (RejectedExecutionException ended) {
      // An actor system that has ended opens no connection.
      return new SubscriptionControl(system, consumer, Optional.empty());
    }
    return new SubscriptionControl(
        system, consumer, Optional.of(SubscriptionStart.begin(system, consumer, registry, from)));
  }

  public String name() {
    return name;
  }

  /** Completes with a value when the subscription is started. */
  public <T> CompletionStage<T> started(T value) {
    return Stages.unwrapped(started.thenApply(done -> value));
  }

  public CompletionStage<Void> stop() {
    return start.map(SubscriptionStart::stop).orElse(completedFuture(null));
  }

  public CompletionStage<Void> stopped() {
    return start.map(SubscriptionStart::stopped).orElse(completedFuture(null));
  }

  public CompletionStage<SubscriptionStatus> status() {
    return afterStart(local -> new StatusReader(local).read(), ONLY_READS);
  }

  public CompletionStage<Void> rescale(int instances) {
    return afterStart(
        local -> local.read().thenCompose(row -> rescale(local, row, instances)), WRITES);
  }

  private CompletionStage<Void> rescale(LocalSubscription local, Subscription row, int instances) {
    consumer.requireSlices(instances);
    Optional<String> obstacle = local.progress().obstacle(row.instances(), instances);
    if (obstacle.isPresent()) {
      throw new IllegalArgumentException(obstacle.get());
    }
    SubscriptionChanges changes = changes(local);
    return changes
        .requestInstances(row, instances)
        .thenCompose(stored ->
            changes.awaitInstances(row, instances, RESCALE_TIMEOUT, local::isNodeStopping))
        .thenCompose(done -> local.read().handle((refreshed, failure) -> null));
  }

  private SubscriptionChanges changes(LocalSubscription local) {
    return new SubscriptionChanges(local.store(), local.clocks(), name);
  }

  public CompletionStage<Void> setPaused(boolean paused) {
    return afterStart(
        local ->
            // A resume accepts a restore of the handler's database only if it was seen before.
            (paused ? completedFuture(true) : local.progress().beforeResume())
                .thenCompose(seen -> changes(local).setPaused(paused))
                .thenCompose(done -> local.read()) // Retries on this node stop at once.
                .thenAccept(inService -> {}),
        WRITES);
  }

  public CompletionStage<Void> acceptRollback() {
    return afterStart(local -> changes(local).acceptRollback(), WRITES);
  }

  public CompletionStage<Void> interrupt() {
    return afterStart(local -> changes(local).interrupt(), WRITES);
  }

  public CompletionStage<Void> reset(FeedOffset to) {
    return afterStart(local -> reset(local, to, /* isForced= */ false), WRITES);
  }

  public CompletionStage<Void> forceReset(FeedOffset to) {
    return afterStart(local -> reset(local, to, /* isForced= */ true), WRITES);
  }

  private CompletionStage<Void> reset(LocalSubscription local, FeedOffset to, boolean isForced) {
    if (local.progress().storesOffsets()) { // The stored build may be another one.
      throw SubscriptionChanges.noReset();
    }
    return local
        .read()
        .thenCompose(before -> changes(local).reset(before, to, isForced))
        .thenAccept(row -> calls.reset(row.generation())); // So awaitHandled waits anew.
  }

  public CompletionStage<List<ParkedEvent>> parked() {
    return afterStart(local -> new ParkedEvents(local).read(), ONLY_READS);
  }

  public CompletionStage<ReplayedEvents> replayParked() {
    return afterStart(local -> new ParkedEvents(local).replay(), WRITES);
  }

  public CompletionStage<ReplayedEvents> replayParked(List<ParkedEvent> events) {
    return afterStart(local -> new ParkedEvents(local).replay(events), WRITES);
  }

  public CompletionStage<Void> discardParked(ParkedEvent event, DiscardMeaning meaning) {
    return afterStart(
        local ->
            local
                .read()
                .thenCompose(
                    row -> SubscriptionChanges.discard(local.parked(row), List.of(event), meaning)),
        WRITES);
  }

  public CompletionStage<Optional<DiscardMeaning>> discardMeaningOf(String streamId, long version) {
    return afterStart(
        local ->
            local
                .read()
                .thenCompose(
                    row -> new Resolutions(local.parked(row)).meaningOf(streamId, version)),
        ONLY_READS);
  }

  public CompletionStage<Void> awaitHandled(
      List<? extends StreamDomainEvent<?>> appended, Duration timeout) {
    return calls.await(appended, timeout);
  }

  public CompletionStage<Void> awaitHandled(String streamId, long version, Duration timeout) {
    return calls.await(streamId, version, timeout);
  }

  public CompletionStage<Void> awaitCaughtUp(Duration timeout) {
    return CatchUp.await(name, started.thenApply(Started::local), calls, timeout, clocks);
  }

  public CompletionStage<List<UnhandledEvents>> unhandled() {
    return afterStart(local -> new PassCheck(local, calls, handledPlaces).list(), ONLY_READS);
  }

  public CompletionStage<List<UnhandledEvents>> awaitPassed(Duration timeout) {
    HandledCalls.check(timeout);
    return Stages.unwrapped(
        afterStart(local -> completedFuture(new PassCheck(local, calls, handledPlaces)), ONLY_READS)
            .thenCompose(check -> check.await(timeout)));
  }

  public boolean runsHere(int instance) {
    return started.isDone()
        && started
            .thenApply(parts -> parts.local().instancesHere().contains(instance))
            .exceptionally(refused -> false)
            .getNow(false);
  }

  private <T> CompletionStage<T> afterStart(
      Function<LocalSubscription, CompletionStage<T>> operation, boolean isChange) {
    return Stages.unwrapped(
        Stages.limited(START_TIMEOUT, started.copy(), executor)
            .exceptionally(failure -> {
              throw failure instanceof TimeoutException
                  ? SubscriptionFailures.notStarted(name, failure)
                  : SubscriptionFailures.of(name, Stages.unwrap(failure), ONLY_READS);
            })
            .thenApply(Started::local)
            .thenCompose(operation)
            .exceptionally(failure -> {
              throw SubscriptionFailures.of(name, Stages.unwrap(failure), isChange);
            }));
  }
}

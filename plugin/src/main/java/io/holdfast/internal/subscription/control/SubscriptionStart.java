// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Retrying;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.FailureKind;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.subscription.LoopActor;
import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.internal.subscription.handler.EventConsumer;
import io.holdfast.internal.subscription.handler.PositionLog;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscription.node.SubscriptionSettings;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of a subscription on this node, for {@link SubscriptionControl}. The first two states
 * retry without a timeout while Cassandra does not answer.
 *
 * <ol>
 *   <li><b>Registering:</b> stores the subscription's row, unless it exists.
 *   <li><b>Electing:</b> starts the <em>beacon</em>, an empty actor whose name shows other nodes
 *       which build (version of the application) runs here. Then the {@link BuildElection} decides
 *       which build may handle events.
 *   <li><b>Started:</b> the {@link InstanceKeeper} runs this node's share of the instances.
 *   <li><b>Stopping:</b> after {@link #stop}, a deletion, a renaming or a refused start, {@link
 *       #undo} ends the handler's calls and the actors, and frees the name for another start.
 * </ol>
 */
final class SubscriptionStart {
  /** The result of a start. The {@code caller} actor serves {@code awaitHandled}. */
  record Started(LocalSubscription local, ActorRef<LoopActor.Message> caller) {}

  private static final Logger LOG = LoggerFactory.getLogger(SubscriptionStart.class);

  private static final int MAX_CAUSES = 10;

  /** The shutdown waits this long for {@link BuildElection#leave}, which only saves time. */
  private static final Duration LEAVING_TIME = Duration.ofSeconds(3);

  /** A stop waits this long for the handlers, interrupts them, and waits as long again. */
  private static final Duration STOPPING_TIME = Duration.ofSeconds(20);

  private final ActorSystem<?> system;
  private final SubscriptionActors actors;
  private final CompletableFuture<String> stopAsked = new CompletableFuture<>(); // Says why.
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /** Ends the handler's calls. It does nothing until {@link #prepareStop} has replaced it. */
  private volatile Supplier<CompletionStage<?>> endWork = () -> completedFuture(null);

  private final EventConsumer consumer;
  private final SubscriptionRegistry registry;
  private final FeedOffset from;
  private final CompletableFuture<Started> started = new CompletableFuture<>();

  /** The kinds of failures that were logged. Attempts never overlap, so this needs no lock. */
  private final Set<List<Class<?>>> loggedFailures = new HashSet<>();

  private SubscriptionStart(
      ActorSystem<?> system,
      EventConsumer consumer,
      SubscriptionRegistry registry,
      FeedOffset from) {
    this.system = system;
    this.actors = new SubscriptionActors(system);
    this.consumer = consumer;
    this.registry = registry;
    this.from = from;
  }

  static SubscriptionStart begin(
      ActorSystem<?> system,
      EventConsumer consumer,
      SubscriptionRegistry registry,
      FeedOffset from) {
    SubscriptionStart start = new SubscriptionStart(system, consumer, registry, from);
    registry.add(consumer.name(), start::stop);
    system
        .getWhenTerminated()
        .whenCompleteAsync((done, failure) -> start.systemEnded(), SharedThreads.workers());
    start.run();
    return start;
  }

  /**
   * Completes when the instances are started. Fails with an {@link EventStoreException} if the
   * start was refused or stopped, or if the actor system has ended.
   */
  CompletableFuture<Started> started() {
    return started;
  }

  /** Completes when nothing of the subscription runs here any more. */
  CompletionStage<Void> stopped() {
    return stopped.copy();
  }

  CompletionStage<Void> stop() {
    stopAsked.complete("stop() was called");
    return stopped();
  }

  /** Runs once, after the last attempt to start. */
  private CompletionStage<Void> undo() {
    return endWork
        .get()
        .thenCompose(ended -> actors.stopAll())
        .handle((done, failure) -> {
          registry.remove(consumer.name()); // From now on it may be started again.
          return null;
        });
  }

  /** Closing asks all work of the subscription on this node to stop, and waits for it. */
  private CompletionStage<?> closeThenInterrupt(LocalSubscription local) {
    return awaitOrGiveUp(local.close())
        .thenRun(() -> consumer.handling().calls().interruption("the subscription stops").run())
        .thenCompose(interrupted -> awaitOrGiveUp(local.close())); // A second close only waits.
  }

  private static CompletionStage<Boolean> awaitOrGiveUp(CompletionStage<?> work) {
    return Stages.limited(STOPPING_TIME, work.toCompletableFuture().copy(), SharedThreads.workers())
        .handle((done, failure) -> failure == null);
  }

  private void systemEnded() {
    consumer.handling().calls().interruption("the actor system has ended").run();
    started.completeExceptionally(afterEnd(consumer.name()));
    stopped.complete(null);
  }

  static UnavailableException afterEnd(String subscription) {
    return new UnavailableException(
        SubscriptionFailures.ALL_STREAMS,
        "subscription '%s' is not started: its actor system has ended".formatted(subscription));
  }

  private void run() {
    retried(this::register)
        .thenCompose(this::electAndHost)
        .whenComplete((running, failure) -> {
          if (failure != null) {
            refuse(Stages.unwrap(failure));
          } else {
            runUntilStopAsked(running);
          }
        });
  }

  private CompletionStage<Subscription> register() {
    return consumer
        .positionLog()
        .map(this::askIfFirst)
        .orElse(completedFuture(true))
        .thenCompose(_ -> registry.store().register(consumer.name(), consumer.instances(), from));
  }

  /** A refusal does not count if another node has stored the subscription meanwhile. */
  private CompletionStage<Boolean> askIfFirst(PositionLog log) {
    Supplier<CompletionStage<Boolean>> exists =
        () -> registry.store().find(consumer.name()).thenApply(Optional::isPresent);
    return exists
        .get()
        .thenCompose(
            found -> found ? completedFuture(true) : log.beforeFirstStart().thenApply(_ -> true))
        .exceptionallyCompose(failure ->
            exists
                .get()
                .thenCompose(found ->
                    found ? completedFuture(true) : CompletableFuture.failedFuture(failure)));
  }

  private void runUntilStopAsked(Started running) {
    if (!loggedFailures.isEmpty()) {
      LOG.info("Subscription '{}' is started", consumer.name());
    }
    started.complete(running);
    var _ =
        stopAsked
            .thenAccept(
                why -> LOG.info("Subscription '{}' stops on this node: {}", consumer.name(), why))
            .thenComposeAsync(logged -> undo(), SharedThreads.workers())
            .thenRun(() -> running.local().meters().unattended(Duration.ZERO)) // Clears the lag.
            .whenComplete((done, unexpected) -> stopped.complete(null));
  }

  private <T> CompletionStage<T> retried(Supplier<CompletionStage<T>> step) {
    SubscriptionSettings settings = registry.settings();
    return new Retrying(Clocks.system(), new Backoff(settings.minBackoff(), settings.maxBackoff()))
        .run(step, (failures, failure) -> shouldRetry(failure));
  }

  /** Only if the start is still wanted, and may succeed. Logs the failures that are retried. */
  private boolean shouldRetry(Throwable failure) {
    if (started.isDone()
        || stopAsked.isDone()
        || failure instanceof RejectedException
        || FailureKind.of(failure) == FailureKind.INVALID_INPUT) {
      return false;
    }
    warnOncePerKind(failure);
    return true;
  }

  private void warnOncePerKind(Throwable failure) {
    List<Class<?>> kind = new ArrayList<>();
    for (Throwable next = failure;
        next != null && kind.size() < MAX_CAUSES;
        next = next.getCause()) {
      kind.add(next.getClass());
    }
    if (loggedFailures.add(kind)) {
      LOG.warn(
          "Subscription '{}' cannot be started yet; it is tried again: {}",
          consumer.name(),
          failure.toString());
    }
  }

  private CompletionStage<Started> electAndHost(Subscription stored) {
    requireSameInstances(stored);
    LocalSubscription local = registry.local(system, consumer, stored);
    String prefix = registry.processName(consumer.name()); // of the actors' names
    prepareStop(local, prefix);
    boolean inMemory = Destination.internalsOf(consumer.store()).config().isEmpty();
    ClusterMembers members =
        new ClusterMembers(system, actors, prefix, inMemory, registry.settings().pollInterval());
    BuildElection election = new BuildElection(local, members);
    Optional<BuildBeacon> beacon = startBeacon(local, members);
    return retried(election::start)
        .thenApply(done -> {
          local.meters(); // Registers them, so that a node without instances shows zeros.
          local.progress().meet(members); // An empty ledger asks them if it has lost offsets.
          beacon.ifPresent(actor -> publishBeacon(local, election, actor));
          return new Started(
              local, InstanceKeeper.start(actors, local, registry, members, election));
        });
  }

  private Optional<BuildBeacon> startBeacon(LocalSubscription local, ClusterMembers members) {
    return members.view().isHost() // Other nodes lack the role for instances.
        ? Optional.of(
            new BuildBeacon(system, actors, members, InstanceKeeper.keyOf(local, members)))
        : Optional.empty();
  }

  private void prepareStop(LocalSubscription local, String taskName) {
    // In this phase, the application has answered its requests, and handlers can still use streams.
    Cancellable atShutdown =
        CoordinatedShutdown.get(system)
            .addCancellableTask(CoordinatedShutdown.PhaseServiceStop(), taskName, local::close);
    endWork = () -> closeThenInterrupt(local).thenRun(atShutdown::cancel);
    local.retired().thenAccept(stopAsked::complete); // Somebody has deleted or renamed it.
    registry.store().onShutOut(stopAsked::complete); // Other nodes take its instances.
  }

  /**
   * Publishes the beacon, so that other nodes leave a share of the instances to this one. It counts
   * as work from {@code begin} to {@code end}: {@code local.close()} runs {@code leave}, and waits.
   */
  private void publishBeacon(LocalSubscription local, BuildElection election, BuildBeacon beacon) {
    Runnable leave = new Runnable() { // No lambda, because it passes itself to end().
          @Override
          public void run() {
            CompletableFuture<Boolean> leaving =
                beacon.stop().thenCompose(gone -> election.leave()).toCompletableFuture();
            CompletionStage<Boolean> left =
                Stages.limited(LEAVING_TIME, leaving, SharedThreads.workers());
            left.whenComplete((done, failure) -> local.end(this)); // Lets close() complete.
          }
        };
    if (local.begin(leave)) { // False if it is closed already.
      beacon.publish(registry.store()::isFit);
    }
  }

  private void refuse(Throwable cause) {
    if (started.isDone()) {
      return;
    }
    EventStoreException failure =
        SubscriptionFailures.of(consumer.name(), cause, /* isChange= */ false);
    LOG.error("Subscription '{}' is not started: {}", consumer.name(), failure.getMessage());
    undo()
        .thenRun(() -> {
          started.completeExceptionally(failure);
          stopped.complete(null);
        });
  }

  /** Checked only until the first rescale. After that, the stored number overrides the code's. */
  private void requireSameInstances(Subscription stored) {
    boolean wasRescaled = stored.firstInstances() != 0; // Only a rescale stores the first number.
    int actual = stored.instances();
    int wanted = consumer.instances();
    if (!wasRescaled && !stored.isRescaling() && actual != wanted) {
      throw new RejectedException(
          SubscriptionFailures.ALL_STREAMS,
          ("subscription '%s' has %s instances, and cannot be started with %s. Start it with %s"
                  + " and call rescale, or give the one with %s"
                  + " another name; that begins at its own from(…)")
              .formatted(consumer.name(), actual, wanted, actual, wanted));
    }
  }
}

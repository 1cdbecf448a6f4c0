// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.SubscriptionMeters;
import io.holdfast.internal.subscription.store.ParkedRows;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The state that the parts of a subscription share on one node: the definition as last read, and
 * the work that calls the handler. Thread-safe.
 *
 * <p>That work stops in the phase {@code service-stop} of the coordinated shutdown. Requests are
 * answered by then, and streams can still be used.
 */
public final class LocalSubscription {
  private final ActorSystem<?> system;
  private final EventConsumer consumer;
  private final SubscriptionRegistry registry;
  private final Build build;
  private final KnownDefinition definition;

  /** For each piece of work, the action that asks it to stop. */
  private final Set<Runnable> running = new HashSet<>();

  private final CompletableFuture<Done> stopped = new CompletableFuture<>();
  private volatile boolean isClosed;

  public LocalSubscription(
      ActorSystem<?> system,
      EventConsumer consumer,
      SubscriptionRegistry registry,
      Subscription definition) {
    this.system = system;
    this.consumer = consumer;
    this.registry = registry;
    String service = registry.settings().service();
    this.build =
        Build.of(
            service.isEmpty() ? system.name() : service,
            consumer.filter(),
            consumer.store().knownTypes(),
            consumer.store().typeChanges(),
            consumer.handling().policy().keepsOrder());
    this.definition =
        new KnownDefinition(
            consumer.store(),
            consumer.filter(),
            build,
            definition,
            () -> registry.store().read(consumer.name()));
    CoordinatedShutdown.get(system)
        .addTask(CoordinatedShutdown.PhaseServiceStop(), processName(), this::stop);
  }

  public ActorSystem<?> system() {
    return system;
  }

  public SubscriptionRegistry registry() {
    return registry;
  }

  public Clocks clocks() {
    return Clocks.of(InstantSource.system(), system.executionContext());
  }

  public String name() {
    return consumer.name();
  }

  public String processName() {
    return registry.processName(name());
  }

  public Subscription definition() {
    return definition.latest();
  }

  public void follow(Subscription read) {
    definition.follow(read);
  }

  public Build build() {
    return build;
  }

  public EventHandling handling() {
    return consumer.handling();
  }

  public SubscriptionMeters meters() {
    return Measurements.get(system).subscription(registry.scope(), name());
  }

  /** The definition at this node's next poll; empty if that fails. */
  public CompletionStage<Optional<Subscription>> nextPoll() {
    return registry.polls().next(name());
  }

  /**
   * Completes with something that was read from the feed, if this node's build still counts. An
   * instance uses nothing without this check. So it passes no event that was appended after another
   * build had started, however late it learns of that build.
   *
   * @param used must still be the selection, because a build may have come and gone
   */
  public <T> CompletionStage<T> confirmed(Selection used, T fromFeed) {
    return definition.confirmed(used, fromFeed);
  }

  /** Reads the definition. */
  public CompletionStage<Subscription> read() {
    return definition.read();
  }

  /** The consumer with the number of instances and the selection of a definition. */
  public EventConsumer consumer(Subscription in) {
    return consumer.among(in.instances()).with(selection(in));
  }

  public Selection selection(Subscription in) {
    return definition.selection(in);
  }

  public ParkedRows parked(Subscription in) {
    return new ParkedRows(registry.store(), name(), in);
  }

  /** Whether the shutdown has begun, in any phase. */
  public boolean isNodeStopping() {
    return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
  }

  /** Whether no work may begin any more. */
  public boolean isClosed() {
    return isClosed;
  }

  /**
   * Begins work for which the shutdown waits, until {@link #end}.
   *
   * @param stop asks the work to stop, and identifies it
   * @return false if it is too late
   */
  public synchronized boolean begin(Runnable stop) {
    return !isClosed && running.add(stop);
  }

  public void end(Runnable stop) {
    boolean isLast;
    synchronized (this) {
      running.remove(stop);
      isLast = isClosed && running.isEmpty();
    }
    if (isLast) {
      stopped.complete(Done.getInstance());
    }
  }

  private CompletionStage<Done> stop() {
    List<Runnable> all;
    synchronized (this) {
      isClosed = true;
      all = List.copyOf(running);
    }
    all.forEach(Runnable::run);
    return all.isEmpty() ? completedFuture(Done.getInstance()) : stopped;
  }
}

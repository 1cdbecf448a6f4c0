// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.subscription.store.ParkedRows;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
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
  private volatile Subscription definition;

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
    this.definition = definition;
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
    return definition;
  }

  public void follow(Subscription read) {
    definition = read;
  }

  /** Reads the definition. */
  public CompletionStage<Subscription> read() {
    return registry
        .store()
        .read(name())
        .thenApply(
            read -> {
              follow(read);
              return read;
            });
  }

  /** The consumer with the number of instances of a definition. */
  public EventConsumer consumer(Subscription in) {
    return consumer.among(in.instances());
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

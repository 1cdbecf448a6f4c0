// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.internal.eventstore.ManagerViews;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** A manager on one node: its subscription, and the thread that fires its deadlines. */
final class RunningManager {
  private static final int MAX_BATCH = 500;

  final DeadlineThread deadlines;
  final Inspection inspection;

  private final ActorSystem<?> system;
  private final ProcessManager<?, ?> manager;
  private final NodeHost host;
  private final Engine engine;
  private final Runnable worked;
  private volatile @Nullable DurableSubscription subscription;

  /**
   * Starts nothing yet.
   *
   * @param worked runs after each call that may have caused more work
   * @throws IllegalArgumentException if a command of the manager could not be sent
   */
  RunningManager(
      ActorSystem<?> system,
      EventStore store,
      ProcessManager<?, ?> manager,
      Targets targets,
      InstantSource clock,
      Runnable worked) {
    Routing routing = new Routing(manager, store);
    this.system = system;
    this.manager = manager;
    this.worked = worked;
    this.host = new NodeHost(system, store, manager.name());
    TimingWheel wheel =
        new TimingWheel(manager.storedName(), routing.processes().store(), clock, this::grown);
    this.engine = new Engine(manager, routing, targets, wheel, clock, host, worked);
    this.deadlines = new DeadlineThread(system, manager.storedName(), wheel, engine, host);
    this.inspection = new Inspection(manager.storedName(), engine, deadlines.wheel);
  }

  private void grown(String slot) {
    deadlines.grown(slot);
  }

  @SuppressWarnings("deprecation") // The caller may have chosen the actor system.
  void start() {
    Dispatch dispatch = new Dispatch(engine, deadlines.wheel, host);
    Positions positions = new Positions(engine, deadlines.wheel, host);
    TypedStreams<Object> processes = engine.routing.processes();
    DurableSubscription started =
        DurableSubscription.named(processes.entityType())
            .filter(engine.routing.filter())
            .from(manager.from())
            .onFailure(FailurePolicy.parkStream())
            .refuseSkipping()
            .positionLog(positions)
            .deferredEvents(new AwaitedSteps(manager, inspection, host, () -> status().waitsFor()))
            .startInBatches(
                system,
                processes.store(),
                MAX_BATCH,
                events ->
                    dispatch
                        .handle(events)
                        .thenRun(() -> positions.passed(events))
                        .whenComplete((done, failure) -> worked.run()));
    subscription = started;
    host.subscription.complete(started);
    deadlines.start();
    ManagerViews.of(system)
        .add(
            this,
            new ManagerViews.View(
                processes.store(),
                manager.storedName(),
                () -> status().waitsFor(),
                engine.processes::stateAt));
  }

  DurableSubscription subscription() {
    return requireNonNull(subscription);
  }

  ManagerStatus status() {
    DeadlineStatus counts = deadlines.status();
    Optional<String> waitsFor = counts.overdue() > 0 ? deadlines.waitsFor() : Optional.empty();
    return new ManagerStatus(counts, waitsFor, engine.refusals.count());
  }

  void stopDeadlines() {
    ManagerViews.of(system).remove(this);
    host.stop();
    deadlines.stop();
  }
}

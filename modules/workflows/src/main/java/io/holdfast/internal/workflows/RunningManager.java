// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.eventstore.ManagerViews;
import io.holdfast.internal.subscription.handler.ManagerHandler;
import io.holdfast.internal.workflows.process.Definition;
import io.holdfast.internal.workflows.process.Routing;
import io.holdfast.internal.workflows.process.Targets;
import io.holdfast.internal.workflows.progress.FirstStart;
import io.holdfast.internal.workflows.progress.Positions;
import io.holdfast.internal.workflows.timers.DeadlineThread;
import io.holdfast.internal.workflows.timers.TimingWheel;
import io.holdfast.workflows.DeadlineStatus;
import io.holdfast.workflows.ManagerStatus;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;
import org.jspecify.annotations.Nullable;

/** A manager on one node: its subscription, and the thread that fires its deadlines. */
public final class RunningManager {
  private static final int MAX_BATCH = 500;

  public final DeadlineThread deadlines;
  public final Inspection inspection;

  private final ActorSystem<?> system;
  private final Definition<?, ?> definition;
  private final NodeHost host;
  private final Engine engine;
  private final FirstStart firstStart;
  private final Runnable onCallEnded;
  private volatile @Nullable DurableSubscription subscription;

  /**
   * Starts nothing yet.
   *
   * @param onCallEnded runs after each call that may have caused more work
   * @throws IllegalArgumentException if a command of the manager could not be sent
   */
  public RunningManager(
      ActorSystem<?> system,
      EventStore store,
      Definition<?, ?> definition,
      Targets targets,
      InstantSource clock,
      Runnable onCallEnded) {
    Routing routing = new Routing(definition, store);
    this.system = system;
    this.definition = definition;
    this.onCallEnded = onCallEnded;
    this.host = new NodeHost(system, store, definition.name());
    TimingWheel wheel =
        new TimingWheel(definition.storedName(), routing.processes().store(), clock, this::grown);
    this.engine = new Engine(definition, routing, targets, wheel, clock, host, onCallEnded);
    this.firstStart =
        new FirstStart(definition, routing, host, beginningOf(system, clock), this::hasPeers);
    this.deadlines = new DeadlineThread(system, definition.storedName(), wheel, engine, host);
    this.inspection = new Inspection(definition.storedName(), engine, deadlines.wheel);
  }

  /** When the actor system began. The clock of a test may be behind the real one. */
  private static long beginningOf(ActorSystem<?> system, InstantSource clock) {
    return system.startTime() - Math.max(0, System.currentTimeMillis() - clock.millis());
  }

  private boolean hasPeers() {
    return Cluster.get(system).state().members().size() > 1;
  }

  private void grown(String slot) {
    deadlines.grown(slot);
  }

  public void start() {
    Dispatch dispatch = new Dispatch(engine, deadlines.wheel, host);
    Positions positions = new Positions(engine, deadlines.wheel, host, firstStart);
    TypedStreams<Object> processes = engine.routing.processes();
    FeedBatchHandler handler =
        events ->
            dispatch
                .handle(events)
                .thenRun(() -> positions.passed(events))
                .whenComplete((done, failure) -> onCallEnded.run());
    AwaitedSteps awaited =
        new AwaitedSteps(definition, inspection, host, () -> status().waitsFor());
    DurableSubscription started =
        DurableSubscription.named(processes.entityType())
            .filter(engine.routing.filter())
            .from(definition.from().orElse(FeedOffset.beginning()))
            .onFailure(FailurePolicy.parkStream())
            .keepsNoPersonalData()
            .allowQuickTakeover()
            .startInBatches(
                processes.store(), MAX_BATCH, new ManagerHandler(handler, positions, awaited));
    subscription = started;
    host.subscription.complete(started);
    deadlines.start();
    ManagerViews.of(system)
        .add(
            this,
            new ManagerViews.View(
                processes.store(),
                definition.storedName(),
                () -> status().waitsFor(),
                engine.processes::stateAt));
  }

  public DurableSubscription subscription() {
    return requireNonNull(subscription);
  }

  public ManagerStatus status() {
    DeadlineStatus counts = deadlines.status();
    Optional<String> waitsFor = counts.overdue() > 0 ? deadlines.waitsFor() : Optional.empty();
    return new ManagerStatus(counts, waitsFor, engine.refusals.count());
  }

  public void stopDeadlines() {
    ManagerViews.of(system).remove(this);
    host.stop();
    deadlines.stop();
  }
}

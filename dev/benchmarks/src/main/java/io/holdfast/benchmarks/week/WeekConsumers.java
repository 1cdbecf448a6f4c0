// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import io.holdfast.benchmarks.week.WeekApplication.Noted;
import io.holdfast.benchmarks.week.WeekEntry.Kind;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The subscriptions and process managers of an application node. They record how long events and
 * deadlines have waited, and each instance that begins to run here.
 */
final class WeekConsumers {
  /** The subscription that takes over quickly. */
  static final String QUICK = "quick";

  /** Enough for one on each node. */
  private static final int QUICK_INSTANCES = 4;

  private static final Duration DELAY = Duration.ofSeconds(1);
  private static final long POLL_MILLIS = 100;

  record Due(String event, long millis) {}

  record Fired(Due due) {}

  private final WeekLoad load;
  private final DurableSubscription plain;
  private final List<DurableSubscription> all = new ArrayList<>();

  /** Only the polling thread uses it. */
  private List<String> recorded = List.of();

  WeekConsumers(EventStore store, WeekLoad load, List<String> managers) {
    this.load = load;
    plain =
        DurableSubscription.named("week")
            .filter(FeedFilter.all().eventType(Noted.class))
            .onFailure(FailurePolicy.parkEvent())
            .start(
                store,
                delivered -> {
                  List<String> events = List.of(WeekApplication.nameOf(delivered.event()));
                  load.write(Kind.DELIVERY, System.currentTimeMillis(), null, events);
                  return CompletableFuture.completedFuture(true);
                });
    all.add(plain);
    all.add(
        DurableSubscription.named(QUICK)
            .filter(FeedFilter.all().eventType(Noted.class, Fired.class))
            .instances(QUICK_INSTANCES)
            .allowQuickTakeover()
            .start(
                store,
                delivered -> {
                  recordWait(delivered.event());
                  return CompletableFuture.completedFuture(true);
                }));
    Workflows.Builder builder = Workflows.builder(store);
    managers.forEach(name -> builder.run(manager(name)));
    Workflows workflows = builder.start();
    managers.forEach(name -> all.add(workflows.subscription(name)));
    var _ =
        Executors.newSingleThreadScheduledExecutor()
            .scheduleWithFixedDelay(this::recordInstances, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Sets a deadline for each event whose entity type is the manager's name. */
  private static ProcessManager<?, ?> manager(String name) {
    return ProcessManager.named(name, 0, Fired.class, (count, fired) -> count + 1)
        .on(
            name,
            Noted.class,
            (step, noted) ->
                step.schedule(DELAY, new Due(noted.name(), step.time().plus(DELAY).toEpochMilli())))
        .onDeadline(Due.class, (step, due) -> step.record(new Fired(due)));
  }

  /** A deadline has fired when its step is stored, because a step may be decided several times. */
  private void recordWait(StreamDomainEvent<?> event) {
    if (event.payload() instanceof Fired fired) {
      Due due = fired.due();
      load.write(Kind.DEADLINE, due.millis(), event.timestamp(), null, List.of(due.event()));
    } else {
      List<String> events = List.of(WeekApplication.nameOf(event));
      load.write(Kind.QUICK_DELIVERY, event.timestamp(), null, events);
    }
  }

  private void recordInstances() {
    List<String> running = instances();
    for (String instance : running) {
      if (!recorded.contains(instance)) {
        load.write(Kind.INSTANCE_START, System.currentTimeMillis(), null, List.of(instance));
      }
    }
    recorded = running;
  }

  List<String> instances() {
    List<String> running = new ArrayList<>();
    for (DurableSubscription subscription : all) {
      for (int i = 0; i < QUICK_INSTANCES; i++) {
        if (SubscriptionProbes.of(subscription).runsHere(i)) {
          running.add(subscription.name() + "/" + i);
        }
      }
    }
    return running;
  }

  void awaitDeliveries() {
    Blocking.await(plain.awaitCaughtUp(Duration.ofMinutes(1)));
  }
}

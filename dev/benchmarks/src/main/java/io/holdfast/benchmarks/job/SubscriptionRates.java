// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.load.Workload;
import io.holdfast.benchmarks.load.WorkloadConsumer;
import io.holdfast.benchmarks.subject.HoldfastJobStore;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures durable subscriptions with one instance that catch up with a {@link SlowStore}. Each
 * runs from its start until the window or the store ends, and must get each event once and in
 * order.
 */
record SubscriptionRates(HoldfastJobStore node, Workload workload, Duration window) {
  private static final int BATCH = 500;
  private static final int LARGE_BOUND = 10_000;
  private static final Duration WORK = Duration.ofNanos(100_000);

  /** The plugin of a baseline may lack {@code checkpointEvents}. */
  Figures measure(boolean hasOwnBounds) throws Exception {
    Figures rates =
        new Figures(Map.of("events/s, single", oneByOne(named(), Duration.ZERO)))
            .with("events/s, single with pause", oneByOne(named(), WORK))
            .with("events/s, batches", inBatches(named()));
    return hasOwnBounds
        ? rates
            .with(
                "events/s, single, large bound",
                oneByOne(named().checkpointEvents(LARGE_BOUND), Duration.ZERO))
            .with(
                "events/s, batches, large bound", inBatches(named().checkpointEvents(LARGE_BOUND)))
        : rates;
  }

  private static DurableSubscriptionBuilder named() {
    return DurableSubscription.named(UUID.randomUUID().toString());
  }

  private double oneByOne(DurableSubscriptionBuilder builder, Duration pause) throws Exception {
    Meter meter = new Meter();
    return meter.await(
        builder.start(
            node.eventStore(),
            event -> {
              LockSupport.parkNanos(pause.toNanos());
              return meter.count(List.of(event));
            }));
  }

  private double inBatches(DurableSubscriptionBuilder builder) throws Exception {
    Meter meter = new Meter();
    return meter.await(builder.startInBatches(node.eventStore(), BATCH, meter::count));
  }

  /** The instance makes one call at a time. */
  private final class Meter {
    private final WorkloadConsumer order = new WorkloadConsumer(workload, SlowHistory.PREFIX);
    private final CompletableFuture<Double> rate = new CompletableFuture<>();
    private final long beganNanos = System.nanoTime();
    private int count;

    CompletionStage<?> count(List<FeedEvent> events) {
      try {
        events.forEach(fed -> check(fed.event()));
      } catch (IllegalStateException misplaced) {
        rate.completeExceptionally(misplaced);
      }
      long nanos = System.nanoTime() - beganNanos;
      if (count == workload.events() || nanos >= window.toNanos()) {
        rate.complete(count * 1e9 / nanos);
      }
      return completedFuture(true);
    }

    private void check(StreamDomainEvent<?> event) {
      if (!event.streamId().equals(SlowHistory.RARE)) {
        order.accept(
            new WorkloadConsumer.Delivered(event.streamId(), event.version(), event.type()));
        count++;
      }
    }

    double await(DurableSubscription subscription) throws Exception {
      try {
        return rate.get(2, TimeUnit.MINUTES);
      } finally {
        Blocking.await(subscription.stop());
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.metrics;

import io.holdfast.internal.metrics.Measurements.Recorder;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * The meters in one registry. The expected meters are registered at the start, so that rates and
 * alerts see zeros and not missing values.
 */
public final class MicrometerRecorder implements Recorder {
  private record Kind(TimedOperation operation, OperationOutcome outcome) {}

  /** The alert for slow appends needs buckets around one second. */
  private static final Duration[] APPEND_BUCKETS = {
    Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ofSeconds(10)
  };

  /**
   * The dashboard shows their percentiles, and those of appends. Only registries that compute
   * percentiles from buckets get the histogram, so the others have no additional series.
   */
  private static final Set<TimedOperation> WITH_HISTOGRAM =
      Set.of(TimedOperation.WRITE, TimedOperation.RECOVERY, TimedOperation.FENCE_READ);

  private final MeterRegistry registry;
  private final Map<Kind, Timer> timers = new ConcurrentHashMap<>();
  private final Set<TimedOperation> withPercentiles = ConcurrentHashMap.newKeySet();
  private final Map<Quantity, LongConsumer> amounts = new ConcurrentHashMap<>();
  private final Map<Problem, Counter> problems = new ConcurrentHashMap<>();

  public MicrometerRecorder(MeterRegistry registry) {
    this.registry = registry;
    for (TimedOperation operation : TimedOperation.values()) {
      operation.outcomes.forEach(outcome -> timer(operation, outcome));
    }
    for (Quantity quantity : Quantity.values()) {
      amount(quantity);
    }
    for (Problem problem : Problem.values()) {
      reports(problem);
    }
  }

  private Timer timer(TimedOperation operation, OperationOutcome outcome) {
    return timers.computeIfAbsent(new Kind(operation, outcome), this::register);
  }

  private Timer register(Kind kind) {
    TimedOperation operation = kind.operation();
    Tags tags = Tags.of("outcome", kind.outcome().tag());
    Timer.Builder builder =
        Timer.builder(operation.meter).description(operation.description).tags(tags);
    if (operation == TimedOperation.APPEND) {
      return builder
          .serviceLevelObjectives(APPEND_BUCKETS)
          .publishPercentileHistogram()
          .register(registry);
    }
    return WITH_HISTOGRAM.contains(operation)
        ? withHistogram(operation, builder)
        : builder.register(registry);
  }

  /**
   * A timer in Prometheus has either buckets or client-side percentiles. If the application has
   * configured the latter, it keeps them. Only the registered timer shows that configuration. The
   * first outcome decides for the others, because all timers of a name must be of one kind.
   */
  private Timer withHistogram(TimedOperation operation, Timer.Builder builder) {
    if (withPercentiles.contains(operation)) {
      return builder.publishPercentileHistogram(false).register(registry);
    }
    List<Meter> before = registry.getMeters();
    Timer timer = builder.publishPercentileHistogram().register(registry);
    if (timer.takeSnapshot().percentileValues().length == 0) {
      return timer;
    }
    withPercentiles.add(operation);
    if (!before.contains(timer)) { // Otherwise, another actor system may be using it.
      registry.remove(timer);
    }
    return builder.publishPercentileHistogram(false).register(registry);
  }

  private LongConsumer amount(Quantity quantity) {
    return amounts.computeIfAbsent(quantity, this::register);
  }

  private LongConsumer register(Quantity quantity) {
    if (quantity.distributed) {
      DistributionSummary summary =
          DistributionSummary.builder(quantity.meter)
              .description(quantity.description)
              .baseUnit(quantity.unit)
              .register(registry);
      return summary::record;
    }
    Counter counter =
        Counter.builder(quantity.meter)
            .description(quantity.description)
            .baseUnit(quantity.unit)
            .register(registry);
    return counter::increment;
  }

  private Counter reports(Problem problem) {
    return problems.computeIfAbsent(problem, this::register);
  }

  private Counter register(Problem problem) {
    return Counter.builder("holdfast.problems")
        .description("How often a problem was noticed")
        .tag("problem", problem.id())
        .register(registry);
  }

  @Override
  public void completed(TimedOperation operation, OperationOutcome outcome, long nanos) {
    timer(operation, outcome).record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void add(Quantity quantity, long amount) {
    amount(quantity).accept(amount);
  }

  @Override
  public void reported(Problem problem) {
    reports(problem).increment();
  }

  @Override
  public void watch(SubscriptionMeters meters) {
    Tags tags = Tags.of("store", meters.store, "subscription", meters.name);
    Gauge.builder("holdfast.subscription.lag", meters::lagSeconds)
        .description("How far the slowest instance on this node is behind")
        .baseUnit("seconds")
        .tags(tags)
        .register(registry);
    Gauge.builder("holdfast.subscription.parked", meters::parked)
        .description("Parked events of the instances on this node")
        .baseUnit("events")
        .tags(tags)
        .register(registry);
    for (String state : SubscriptionMeters.STATES) {
      Gauge.builder("holdfast.subscription.instances", () -> meters.instances(state))
          .description("Instances on this node")
          .tags(tags.and("state", state))
          .register(registry);
    }
    FunctionCounter.builder("holdfast.subscription.failures", meters, SubscriptionMeters::failures)
        .description("Failed attempts to read or handle events")
        .tags(tags)
        .register(registry);
  }
}

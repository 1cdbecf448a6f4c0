// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.metrics;

import io.holdfast.metrics.HoldfastMetrics;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.logging.LogbackMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The meters of one node: those of Holdfast, the cluster as this node sees it, the JVM and the log.
 * They end with the node's actor system. Thread-safe.
 */
public final class NodeMetrics {
  /** The media type of {@link #scrape()}. */
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  /** These timers also get buckets with round bounds, which queries can select. */
  private static final Set<String> WITH_BUCKETS =
      Set.of(
          "holdfast.eventstore.appends",
          "holdfast.journal.writes",
          "holdfast.journal.recoveries",
          "holdfast.fence.reads");

  private static final double[] BUCKET_NANOS =
      Arrays.stream(new long[] {1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000})
          .mapToDouble(millis -> Duration.ofMillis(millis).toNanos())
          .toArray();

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics garbageCollection = new JvmGcMetrics();
  private final LogbackMetrics log = new LogbackMetrics();

  private NodeMetrics() {}

  /** Starts to measure. */
  public static NodeMetrics start(ActorSystem<?> system) {
    NodeMetrics metrics = new NodeMetrics();
    metrics.registry.config().meterFilter(new Buckets());
    HoldfastMetrics.get(system).bindTo(metrics.registry);

    new JvmMemoryMetrics().bindTo(metrics.registry);
    new JvmThreadMetrics().bindTo(metrics.registry);
    new ProcessorMetrics().bindTo(metrics.registry);
    new FileDescriptorMetrics().bindTo(metrics.registry);
    new UptimeMetrics().bindTo(metrics.registry);
    metrics.garbageCollection.bindTo(metrics.registry);
    metrics.log.bindTo(metrics.registry);
    system.getWhenTerminated().whenComplete((done, failure) -> metrics.close());
    return metrics;
  }

  /** The registry for the application's own meters. */
  public MeterRegistry registry() {
    return registry;
  }

  /** All meters in the text format of Prometheus. */
  public String scrape() {
    return registry.scrape();
  }

  private void close() {
    garbageCollection.close();
    log.close();
    registry.close();
  }

  private static final class Buckets implements MeterFilter {
    @Override
    public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
      if (!WITH_BUCKETS.contains(id.getName())) {
        return config;
      }
      return DistributionStatisticConfig.builder()
          .serviceLevelObjectives(BUCKET_NANOS)
          .build()
          .merge(config);
    }
  }
}

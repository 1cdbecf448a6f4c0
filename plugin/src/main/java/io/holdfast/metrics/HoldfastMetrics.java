// SPDX-License-Identifier: Apache-2.0
package io.holdfast.metrics;

import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.MicrometerRecorder;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;

/**
 * The meters of an actor system's journal, snapshot store, event store, subscriptions and cluster.
 * They are off until the application binds a registry:
 *
 * <pre>{@code
 * HoldfastMetrics.get(system).bindTo(registry);
 * }</pre>
 *
 * <p>Needs {@code io.micrometer:micrometer-core} on the class path; Holdfast does not include it.
 * {@code docs/reference/metrics.md} explains each meter. If several actor systems are bound to one
 * registry, they share its meters. Thread-safe.
 */
public final class HoldfastMetrics implements MeterBinder {
  private final ActorSystem system;

  private HoldfastMetrics(ActorSystem system) {
    this.system = system;
  }

  /** The metrics of an actor system, classic or typed. */
  public static HoldfastMetrics get(ClassicActorSystemProvider system) {
    return new HoldfastMetrics(system.classicSystem());
  }

  /**
   * Registers the meters and starts recording. Can be called at any time and for any number of
   * registries. Does nothing if the registry is already bound.
   */
  @Override
  public void bindTo(MeterRegistry registry) {
    Measurements.get(system)
        .bind(
            registry,
            () -> {
              if (system.hasExtension(Cluster.lookup())) {
                watch(Cluster.get(system), registry);
              }
              return new MicrometerRecorder(registry);
            });
  }

  private static void watch(Cluster cluster, MeterRegistry registry) {
    Gauge.builder(
            "pekko.cluster.members.up",
            () ->
                StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                    .filter(member -> member.status().equals(MemberStatus.up()))
                    .count())
        .description("Members of the cluster that are up, as this node sees it")
        .register(registry);
    Gauge.builder(
            "pekko.cluster.members.unreachable", () -> cluster.state().getUnreachable().size())
        .description("Members of the cluster that do not answer, as this node sees it")
        .register(registry);
  }
}

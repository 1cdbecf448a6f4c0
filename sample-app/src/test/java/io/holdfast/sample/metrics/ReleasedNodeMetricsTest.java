// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.metrics;

import com.typesafe.config.ConfigFactory;
import io.holdfast.test.Released;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

/** The meters that a node adds to those of the plugin and of Micrometer's binders. */
class ReleasedNodeMetricsTest {
  private static final String OF_OTHERS = "(holdfast(?!\\.sample)|jvm|process|system|logback)\\..*";

  @Test
  void noMeterIsGoneOrChanged() {
    String settings =
        "pekko { coordinated-shutdown.exit-jvm = off, remote.artery.canonical.port = 0 }";
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "released",
            ConfigFactory.load(
                ConfigFactory.parseString(settings)
                    .withFallback(ConfigFactory.defaultApplication())));
    try {
      Released.named("metrics")
          .check(
              NodeMetrics.start(system).registry().getMeters().stream()
                  .map(Meter::getId)
                  .filter(id -> !id.getName().matches(OF_OTHERS))
                  .map(id ->
                      "%s %s %s"
                          .formatted(
                              id.getName(),
                              id.getType(),
                              id.getTags().stream().map(Tag::getKey).toList()))
                  .toList());
    } finally {
      system.terminate();
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.metrics;

import io.holdfast.internal.metrics.MicrometerRecorder;
import io.holdfast.internal.metrics.SubscriptionMeters;
import io.holdfast.test.Released;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

/** Dashboards and alerts rely on the name, type, unit and tags of each meter. */
class ReleasedMetricsTest {
  @Test
  void noMeterIsGoneOrChanged() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new MicrometerRecorder(registry).watch(new SubscriptionMeters("holdfast", "orders"));
    Released.named("metrics")
        .check(registry.getMeters().stream().map(meter -> line(meter.getId())).toList());
  }

  private static String line(Meter.Id id) {
    StringBuilder line = new StringBuilder(id.getName() + " " + id.getType());
    if (id.getBaseUnit() != null) {
      line.append(" in ").append(id.getBaseUnit());
    }
    id.getTags().forEach(tag -> line.append(" %s=%s".formatted(tag.getKey(), tag.getValue())));
    return line.toString();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.subject.DatabaseMeter;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** Measures the cases of {@link WarmBenchmark} with the bare driver, in this JVM. */
record FloorBenchmark(
    DriverFloor driver, DriverFloor.Protocol protocol, int perSecond, DatabaseMeter meter)
    implements LatencyBenchmark {
  @Override
  public void warmUp(List<LatencyCase> cases, Duration time) throws Exception {
    driver.measure(protocol, LatencyCase.CLIENTS_64, time.dividedBy(4));
  }

  @Override
  public void measure(
      List<LatencyCase> cases, Duration window, BiConsumer<LatencyCase, Figures> results)
      throws Exception {
    for (LatencyCase load : cases) {
      if (load == LatencyCase.FIXED_RATE) {
        results.accept(
            load,
            meter.withCassandraCosts(() -> driver.measureFixedRate(protocol, perSecond, window)));
      } else if (load != LatencyCase.JOB) {
        results.accept(
            load, meter.withCassandraCosts(() -> driver.measure(protocol, load, window)));
      }
    }
  }
}

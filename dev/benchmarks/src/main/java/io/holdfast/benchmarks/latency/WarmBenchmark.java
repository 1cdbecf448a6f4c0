// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.subject.DatabaseMeter;
import io.holdfast.benchmarks.subject.JobSubject;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** Measures the cases in which one node appends to its own streams. */
record WarmBenchmark(JobSubject subject, WarmWorker.Calls worker, DatabaseMeter meter)
    implements LatencyBenchmark {
  private static final List<LatencyCase> WARM_UP =
      List.of(
          LatencyCase.NEW_64,
          LatencyCase.CLIENTS_200,
          LatencyCase.CLIENTS_64,
          LatencyCase.CLIENTS_16);

  @Override
  public void warmUp(List<LatencyCase> cases, Duration time) throws Exception {
    Duration part = time.dividedBy(WARM_UP.size());
    for (LatencyCase load : WARM_UP) {
      worker.measure(load, part);
    }
    // Last, because the reader of peer-jdbc begins after a stored event.
    for (LatencyCase load : cases) {
      if (load.hasConsumer()) {
        worker.measure(load, part);
      }
    }
  }

  @Override
  public void measure(
      List<LatencyCase> cases, Duration window, BiConsumer<LatencyCase, Figures> results)
      throws Exception {
    for (LatencyCase load : cases) {
      if (load == LatencyCase.JOB) {
        meter.settle();
      }
      results.accept(load, meter.withCosts(subject, () -> worker.measure(load, window)));
    }
  }
}

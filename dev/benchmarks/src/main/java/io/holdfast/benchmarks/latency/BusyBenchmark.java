// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.load.Use;
import io.holdfast.benchmarks.subject.DatabaseMeter;
import io.holdfast.benchmarks.subject.JobSubject;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** Measures the cases of the busy stream. */
record BusyBenchmark(JobSubject subject, Calls worker, DatabaseMeter meter)
    implements LatencyBenchmark {
  /** The steps that a {@link BusyWorker} runs. */
  interface Calls {
    /** Sends commands to many streams. One stream of a peer is too slow to warm a JVM up. */
    void spread(LatencyCase load, Duration window) throws Exception;

    /** Measures the case on a new stream. */
    Figures measure(LatencyCase load, Duration window) throws Exception;

    /** Checks the events of the latest stream. */
    void verify() throws Exception;
  }

  /** A peer has no plain appends, and its one actor does the same work in a larger cluster. */
  static List<LatencyCase> casesOf(JobSubject subject, List<LatencyCase> cases) {
    return cases.stream()
        .filter(load -> !subject.isPeer() || (load.use == Use.COMMAND && load.nodes() == 1))
        .toList();
  }

  @Override
  public void warmUp(List<LatencyCase> cases, Duration time) throws Exception {
    List<LatencyCase> possible = casesOf(subject, cases);
    Duration part = time.dividedBy(possible.size() + 1L);
    worker.spread(possible.get(0), part);
    for (LatencyCase load : possible) {
      worker.measure(load, part);
      worker.verify();
    }
  }

  @Override
  public void measure(
      List<LatencyCase> cases, Duration window, BiConsumer<LatencyCase, Figures> results)
      throws Exception {
    for (LatencyCase load : casesOf(subject, cases)) {
      Figures measured = meter.withCosts(subject, () -> worker.measure(load, window));
      worker.verify();
      results.accept(load, measured);
    }
  }
}

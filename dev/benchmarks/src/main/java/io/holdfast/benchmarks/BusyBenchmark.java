// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.BusyWorker.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** Measures the cases of the busy stream with one subject. Not thread-safe. */
final class BusyBenchmark implements AutoCloseable {
  private final JobSubject subject;
  private final List<LatencyCase> cases;
  private final DatabaseCosts costs;
  private final WorkerProcess worker;

  BusyBenchmark(
      Site site,
      List<LatencyCase> cases,
      String classPath,
      List<String> jvmOptions,
      DatabaseCosts costs)
      throws IOException {
    subject = site.subject();
    this.cases = cases;
    this.costs = costs;
    worker =
        WorkerProcess.start(
            subject.toString(),
            classPath,
            BusyWorker.class,
            new BusyWorker.Start(site, cases),
            jvmOptions);
  }

  /** A peer has no plain appends, and its one actor does the same work in a larger cluster. */
  static List<LatencyCase> casesOf(JobSubject subject, List<LatencyCase> cases) {
    return cases.stream()
        .filter(load -> !subject.isPeer() || (load.use == Use.COMMAND && load.nodes() == 1))
        .toList();
  }

  void warmUp(Duration time) throws Exception {
    Duration part = time.dividedBy(cases.size() + 1L);
    ask(Step.SPREAD, cases.get(0), part);
    for (LatencyCase load : cases) {
      ask(Step.MEASURE, load, part);
      ask(Step.VERIFY, load, Duration.ZERO);
    }
  }

  /** Measures each case once. */
  void measure(Duration window, BiConsumer<LatencyCase, Latencies> results) throws Exception {
    for (LatencyCase load : cases) {
      Latencies measured = costs.of(subject, () -> ask(Step.MEASURE, load, window));
      ask(Step.VERIFY, load, Duration.ZERO);
      results.accept(load, measured);
    }
  }

  private Latencies ask(Step step, LatencyCase load, Duration window) throws Exception {
    return worker.ask(
        BusyWorker.Request.class,
        new BusyWorker.Request(step, load, window.toMillis()),
        Latencies.class);
  }

  @Override
  public void close() {
    worker.close();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.ColdWorker.Step;
import io.holdfast.benchmarks.ColdWorker.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the cold cases of one subject. No node runs between two calls, so that subjects do not
 * disturb each other. Not thread-safe.
 */
final class ColdBenchmark implements AutoCloseable {
  /** Shorter waits in the start and the stop of a node, which are not measured. */
  private static final List<String> QUICK_RESTARTS =
      List.of(
          "-Dpekko.cluster.leader-actions-interval=200ms",
          "-Dpekko.cluster.periodic-tasks-initial-delay=200ms",
          "-Ddatastax-java-driver.advanced.metadata.schema.debouncer.window=10ms",
          "-Ddatastax-java-driver.advanced.netty.io-group.shutdown.quiet-period=0",
          "-Ddatastax-java-driver.advanced.netty.admin-group.shutdown.quiet-period=0");

  /** The warm-up of the replay has this many times its commands. */
  private static final int WARM_UP_REPLAYS = 5;

  /**
   * The cases and their sizes.
   *
   * @param streams of a case with one client
   * @param commands of the replay
   */
  record Scope(
      List<LatencyCase> cases,
      int streams,
      int commands,
      @Nullable String log,
      List<String> jvmOptions) {}

  private final Scope scope;
  private final Site site;
  private final String classPath;
  private final DatabaseCosts costs;
  private final WorkerProcess worker;
  private int trials;

  ColdBenchmark(Scope scope, Site site, String classPath, DatabaseCosts costs) throws IOException {
    this.scope = scope;
    this.site = site;
    this.classPath = classPath;
    this.costs = costs;
    worker = startProcess();
  }

  private WorkerProcess startProcess(String... options) throws IOException {
    return WorkerProcess.start(
        site.subject().toString(),
        classPath,
        ColdWorker.class,
        new ColdWorker.Start(scope.log()),
        Stream.of(QUICK_RESTARTS, scope.jvmOptions(), List.of(options))
            .flatMap(List::stream)
            .toList());
  }

  /** Runs the cases with many clients at least once, and again until the time is over. */
  void warmUp(Duration time) throws Exception {
    List<LatencyCase> loads = scope.cases().stream().map(LatencyCase::warmUp).distinct().toList();
    long began = System.nanoTime();
    do {
      for (Handover handover : handovers(loads)) {
        Trial trial = handOver(handover, loads);
        if (handover == Handover.STOP && scope.cases().contains(LatencyCase.REPLAY)) {
          replay(Step.WARM_UP_REPLAY, WARM_UP_REPLAYS * scope.commands());
        }
        useAndStop(trial, (load, measured) -> {});
      }
    } while (System.nanoTime() - began < time.toNanos());
  }

  /** Measures each case once. */
  void measure(BiConsumer<LatencyCase, Latencies> results) throws Exception {
    for (Handover handover : handovers(scope.cases())) {
      useAndStop(handOver(handover, scope.cases()), results);
    }
    if (scope.cases().contains(LatencyCase.REPLAY)) {
      results.accept(LatencyCase.REPLAY, replay(Step.REPLAY, scope.commands()));
    }
  }

  private Latencies replay(Step step, int commands) throws Exception {
    return ask(worker, step, new Trial(site, ++trials, List.of(LatencyCase.REPLAY), commands));
  }

  private static List<Handover> handovers(List<LatencyCase> cases) {
    return Stream.of(Handover.values())
        .filter(handover -> cases.stream().anyMatch(load -> load.handover == handover))
        .toList();
  }

  /** The cases of one handover share its two nodes, but no stream. */
  private Trial handOver(Handover handover, List<LatencyCase> cases) throws Exception {
    Trial trial =
        write(handover, cases.stream().filter(load -> load.handover == handover).toList());
    ask(worker, Step.START, trial);
    return trial;
  }

  private void useAndStop(Trial trial, BiConsumer<LatencyCase, Latencies> results)
      throws Exception {
    for (LatencyCase load : trial.cases()) {
      results.accept(
          load, costs.of(site.subject(), () -> ask(worker, Step.MEASURE, trial.only(load))));
    }
    ask(worker, Step.VERIFY, trial);
    ask(worker, Step.STOP, trial);
  }

  private Trial write(Handover handover, List<LatencyCase> loads) throws Exception {
    int number = ++trials;
    if (handover == Handover.CRASH) {
      // With shared tables, the nodes of later cases would clean up after this crash.
      Trial trial = new Trial(site.another(number), number, loads, scope.streams());
      try (WorkerProcess victim = startProcess("-XX:TieredStopAtLevel=1")) {
        ask(victim, Step.WRITE, trial);
        victim.kill();
      }
      return trial;
    }
    Trial trial = new Trial(site, number, loads, scope.streams());
    ask(worker, Step.WRITE, trial);
    if (handover == Handover.STOP) {
      ask(worker, Step.STOP, trial);
    }
    return trial;
  }

  private static Latencies ask(WorkerProcess process, Step step, Trial trial) throws Exception {
    return process.ask(
        ColdWorker.Request.class, new ColdWorker.Request(step, trial), Latencies.class);
  }

  @Override
  public void close() {
    worker.close();
  }
}

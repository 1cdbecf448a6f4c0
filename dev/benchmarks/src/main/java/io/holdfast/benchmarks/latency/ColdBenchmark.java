// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Rounds;
import io.holdfast.benchmarks.harness.WorkerProcess;
import io.holdfast.benchmarks.latency.ColdWorker.Trial;
import io.holdfast.benchmarks.subject.DatabaseMeter;
import io.holdfast.benchmarks.subject.Site;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Measures the cold cases of one subject. No node runs between two calls, so that subjects do not
 * disturb each other. Not thread-safe.
 */
final class ColdBenchmark implements LatencyBenchmark {
  /** Shorter waits in the start and the stop of a node, which are not measured. */
  static final List<String> QUICK_RESTARTS =
      List.of(
          "-Dpekko.cluster.leader-actions-interval=200ms",
          "-Dpekko.cluster.periodic-tasks-initial-delay=200ms",
          "-Ddatastax-java-driver.advanced.metadata.schema.debouncer.window=10ms",
          "-Ddatastax-java-driver.advanced.netty.io-group.shutdown.quiet-period=0",
          "-Ddatastax-java-driver.advanced.netty.admin-group.shutdown.quiet-period=0");

  /** The warm-up of the replay has this many times its commands. */
  private static final int WARM_UP_REPLAYS = 5;

  /** The steps that a {@link ColdWorker} runs. */
  interface Calls {
    /** Starts a node, which creates the streams of the cases. */
    void write(Trial trial) throws Exception;

    /** Starts a node that has not used these streams. */
    void startSuccessor(Trial trial) throws Exception;

    /** Lets the latest node use each stream of a case once. */
    Figures measure(Trial trial, LatencyCase load) throws Exception;

    /** Checks the number of events in each stream. */
    void verify(Trial trial) throws Exception;

    /** Stops all nodes in order. */
    void stopNodes() throws Exception;

    /** Runs {@link Replay#warmUp} on the latest node. */
    void warmUpReplay(Trial trial) throws Exception;

    /** Measures a {@link Replay}, which starts its own nodes. */
    Figures replay(Trial trial) throws Exception;
  }

  /** Starts a further process of the subject. */
  interface Launcher {
    WorkerProcess<Calls> start(String... jvmOptions) throws IOException;
  }

  private final Site site;
  private final int streams;
  private final int commands;
  private final Launcher launcher;
  private final DatabaseMeter meter;
  private final Calls worker;
  private int trials;

  /**
   * Starts the worker.
   *
   * @param streams of a case with one client
   * @param commands of the replay
   */
  ColdBenchmark(Site site, int streams, int commands, Launcher launcher, DatabaseMeter meter)
      throws IOException {
    this.site = site;
    this.streams = streams;
    this.commands = commands;
    this.launcher = launcher;
    this.meter = meter;
    worker = launcher.start().remote();
  }

  @Override
  public void warmUp(List<LatencyCase> cases, Duration time) throws Exception {
    List<LatencyCase> loads = cases.stream().map(LatencyCase::warmUp).distinct().toList();
    Rounds.warmUp(
        time,
        round -> {
          for (Handover handover : handovers(loads)) {
            Trial trial = handOver(handover, loads);
            if (handover == Handover.STOP && cases.contains(LatencyCase.REPLAY)) {
              worker.warmUpReplay(replayOf(WARM_UP_REPLAYS * commands));
            }
            useAndStop(trial, (load, measured) -> {});
          }
        });
  }

  /** A cold case ends with its last stream, so the window has no effect. */
  @Override
  public void measure(
      List<LatencyCase> cases, Duration window, BiConsumer<LatencyCase, Figures> results)
      throws Exception {
    for (Handover handover : handovers(cases)) {
      useAndStop(handOver(handover, cases), results);
    }
    if (cases.contains(LatencyCase.REPLAY)) {
      results.accept(LatencyCase.REPLAY, worker.replay(replayOf(commands)));
    }
  }

  private Trial replayOf(int size) {
    return new Trial(site, ++trials, List.of(LatencyCase.REPLAY), size);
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
    worker.startSuccessor(trial);
    return trial;
  }

  private void useAndStop(Trial trial, BiConsumer<LatencyCase, Figures> results) throws Exception {
    for (LatencyCase load : trial.cases()) {
      results.accept(load, meter.withCosts(site.subject(), () -> worker.measure(trial, load)));
    }
    worker.verify(trial);
    worker.stopNodes();
  }

  private Trial write(Handover handover, List<LatencyCase> loads) throws Exception {
    int number = ++trials;
    if (handover == Handover.CRASH) {
      // With shared tables, the nodes of later cases would clean up after this crash.
      Trial trial = new Trial(site.another(number), number, loads, streams);
      WorkerProcess<Calls> victim = launcher.start("-XX:TieredStopAtLevel=1");
      victim.remote().write(trial);
      victim.kill();
      return trial;
    }
    Trial trial = new Trial(site, number, loads, streams);
    worker.write(trial);
    if (handover == Handover.STOP) {
      worker.stopNodes();
    }
    return trial;
  }
}

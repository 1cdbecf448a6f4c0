// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.EventLog;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.Use;
import io.holdfast.benchmarks.load.Workload;
import io.holdfast.benchmarks.subject.ColdNode;
import io.holdfast.benchmarks.subject.Site;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A worker of {@link ColdBenchmark}. Its nodes come and go, and its JVM stays warm. */
final class ColdWorker implements ColdBenchmark.Calls {
  private static final int EVENTS = 4;

  /** The cases with many clients use this many times the streams of those with one. */
  private static final int MANY = 5;

  /** Names the log of the replay, as {@link EventLog#of} takes it. */
  record Start(@Nullable String log) implements Worker<ColdBenchmark.Calls> {
    @Override
    public ColdBenchmark.Calls start() throws IOException {
      return new ColdWorker(this);
    }
  }

  /**
   * The streams on which steps work.
   *
   * @param number makes the ids of its streams new
   * @param size the streams of a case with one client, or the commands of a replay
   */
  record Trial(Site site, int number, List<LatencyCase> cases, int size) {

    String prefix(LatencyCase load) {
      return load + "-" + number + "-";
    }

    int streams(LatencyCase load) {
      return load.clients == 1 ? size : Math.max(load.clients, MANY * size);
    }
  }

  private final EventLog log;

  /** The running nodes, the latest one first. */
  private final Deque<ColdNode> nodes = new ArrayDeque<>();

  private ColdWorker(Start start) throws IOException {
    log = EventLog.of(start.log());
  }

  @Override
  public void startSuccessor(Trial trial) throws Exception {
    start(trial).settle();
  }

  @Override
  public void stopNodes() {
    nodes.forEach(ColdNode::close);
    nodes.clear();
  }

  @Override
  public void warmUpReplay(Trial trial) throws Exception {
    Replay.warmUp(nodes.getFirst(), workload(trial), trial.prefix(LatencyCase.REPLAY));
  }

  @Override
  public Figures replay(Trial trial) throws Exception {
    return new Replay(Restarts.of(workload(trial)), trial.prefix(LatencyCase.REPLAY))
        .measure(trial.site());
  }

  private Workload workload(Trial trial) {
    return new Workload(log, trial.size(), Workload.Order.LOG);
  }

  private ColdNode start(Trial trial) throws Exception {
    nodes.push(
        new ColdNode(
            trial.site(),
            trial.cases().stream().map(load -> load.use).collect(Collectors.toSet())));
    return nodes.getFirst();
  }

  @Override
  public void write(Trial trial) throws Exception {
    ColdNode node = start(trial);
    for (LatencyCase load : trial.cases()) {
      ColdNode.write(node.streams(load.use), trial.prefix(load), trial.streams(load), EVENTS);
    }
  }

  @Override
  public Figures measure(Trial trial, LatencyCase load) throws Exception {
    Use.Streams streams = nodes.getFirst().streams(load.use);
    Measurement.Recorder recorder = new Measurement.Recorder();
    ClosedLoop.send(
        trial.streams(load),
        load.clients,
        number -> {
          String stream = trial.prefix(load) + number;
          long sent = System.nanoTime();
          CompletionStage<?> answer =
              load.use == Use.READ
                  ? streams.read(stream, EVENTS)
                  : streams.append(stream, EVENTS, StreamEvent.written(1));
          return answer.thenRun(() -> recorder.record(System.nanoTime() - sent));
        });
    return Figures.inMillis(trial.streams(load), recorder.close(), Figures.REQUEST_RATE);
  }

  @Override
  public void verify(Trial trial) throws Exception {
    for (LatencyCase load : trial.cases()) {
      Use.Streams streams = nodes.getFirst().streams(load.use);
      if (load.use != Use.READ) {
        ClosedLoop.send(
            trial.streams(load), number -> streams.verify(trial.prefix(load) + number, EVENTS + 1));
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A process of {@link ColdBenchmark}. Its nodes come and go, and its JVM stays warm. */
public final class ColdWorker {
  private static final int EVENTS = 4;

  /** The cases with many clients use this many times the streams of those with one. */
  private static final int MANY = 5;

  /**
   * The argument of the process.
   *
   * @param log as {@link EventLog#of} takes it
   */
  record Start(@Nullable String log) {}

  enum Step {
    /** Starts a node, which creates the streams of the cases. */
    WRITE,
    /** Starts a node that has not used these streams. */
    START,
    /** The latest node uses each stream of the only case once. */
    MEASURE,
    /** Checks the number of events in each stream. */
    VERIFY,
    /** Stops all nodes in order. */
    STOP,
    /** Runs {@link Replay#warmUp} on the latest node. */
    WARM_UP_REPLAY,
    /** Measures a {@link Replay}, which starts its own nodes. */
    REPLAY
  }

  /**
   * The streams on which steps work.
   *
   * @param number makes the ids of its streams new
   * @param size the streams of a case with one client, or the commands of a replay
   */
  record Trial(Site site, int number, List<LatencyCase> cases, int size) {
    Trial only(LatencyCase load) {
      return new Trial(site, number, List.of(load), size);
    }

    String prefix(LatencyCase load) {
      return load + "-" + number + "-";
    }

    int streams(LatencyCase load) {
      return load.clients == 1 ? size : Math.max(load.clients, MANY * size);
    }
  }

  record Request(Step step, Trial trial) {}

  private final EventLog log;

  /** The running nodes, the latest one first. */
  private final Deque<ColdNode> nodes = new ArrayDeque<>();

  private ColdWorker(Start start) throws IOException {
    log = EventLog.of(start.log());
  }

  /** Serves until the standard input ends. */
  public static void main(String[] arguments) throws Exception {
    WorkerMain.serve(
        Request.class,
        () -> new ColdWorker(new ObjectMapper().readValue(arguments[0], Start.class))::answer);
  }

  private Latencies answer(Request request) throws Exception {
    Trial trial = request.trial();
    switch (request.step()) {
      case WRITE -> write(trial);
      case START -> start(trial).settle();
      case MEASURE -> {
        return measure(trial, trial.cases().get(0));
      }
      case VERIFY -> verify(trial);
      case STOP -> {
        nodes.forEach(ColdNode::close);
        nodes.clear();
      }
      case WARM_UP_REPLAY ->
          Replay.warmUp(nodes.getFirst(), workload(trial), trial.prefix(LatencyCase.REPLAY));
      case REPLAY -> {
        return new Replay(Restarts.of(workload(trial)), trial.prefix(LatencyCase.REPLAY))
            .measure(trial.site());
      }
    }
    return new Latencies(0, Map.of());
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

  private void write(Trial trial) throws Exception {
    ColdNode node = start(trial);
    for (LatencyCase load : trial.cases()) {
      ColdNode.write(node.streams(load.use), trial.prefix(load), trial.streams(load), EVENTS);
    }
  }

  private Latencies measure(Trial trial, LatencyCase load) throws Exception {
    Use.Streams streams = nodes.getFirst().streams(load.use);
    Measurement.Recorder recorder = new Measurement.Recorder();
    Bulk.send(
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
    return Latencies.of(trial.streams(load), recorder.close(), Latencies.REQUEST_RATE);
  }

  private void verify(Trial trial) throws Exception {
    for (LatencyCase load : trial.cases()) {
      Use.Streams streams = nodes.getFirst().streams(load.use);
      if (load.use != Use.READ) {
        Bulk.send(
            trial.streams(load), number -> streams.verify(trial.prefix(load) + number, EVENTS + 1));
      }
    }
  }
}

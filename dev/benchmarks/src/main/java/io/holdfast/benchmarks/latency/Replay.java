// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.Progress;
import io.holdfast.benchmarks.load.Use;
import io.holdfast.benchmarks.load.Workload;
import io.holdfast.benchmarks.load.WorkloadConsumer;
import io.holdfast.benchmarks.load.WorkloadWriter;
import io.holdfast.benchmarks.subject.ColdNode;
import io.holdfast.benchmarks.subject.Site;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.SharedKillSwitch;

/**
 * Sends each event of a log as a command, while one consumer follows. The node {@link Restarts} in
 * between, after its consumer has caught up. Only the commands are timed. Use an instance once.
 */
final class Replay {
  private final Restarts restarts;
  private final Workload workload;
  private final String prefix;
  private final List<Restarts.Kind> kinds;
  private final int[] versions;
  private final Measurement.Recorder all = new Measurement.Recorder();
  private final Map<Restarts.Kind, Measurement.Recorder> byKind =
      new EnumMap<>(Restarts.Kind.class);

  /**
   * @param prefix of the ids of the streams, which must be new
   */
  Replay(Restarts restarts, String prefix) {
    this.restarts = restarts;
    this.prefix = prefix;
    workload = restarts.workload();
    kinds = restarts.kinds();
    versions = new int[workload.streams()];
  }

  /** Sends one command at a time, in the order of the log. */
  Figures measure(Site site) throws Exception {
    WorkloadConsumer consumer = new WorkloadConsumer(workload, prefix);
    for (int number = 0; number < restarts.nodes(); number++) {
      try (ColdNode node = new ColdNode(site, Set.of(Use.COMMAND))) {
        if (number == 0) {
          node.settle();
        }
        Use.Streams streams = node.streams(Use.COMMAND);
        int first = restarts.first(number);
        int commands = restarts.first(number + 1) - first;
        Progress delivered = new Progress(commands);
        SharedKillSwitch end = node.follow(consumer::accept, delivered);
        ClosedLoop.send(commands, 1, command -> send(streams, first + command));
        delivered.await("delivered");
        end.shutdown();
        if (number == restarts.nodes() - 1) {
          ClosedLoop.send(
              workload.streams(),
              stream -> streams.verify(prefix + stream, workload.length(stream)));
        }
      }
    }
    return figures();
  }

  /** Runs the same code faster: on one node, with many commands in flight. */
  static void warmUp(ColdNode node, Workload workload, String prefix) throws Exception {
    Progress delivered = new Progress(workload.events());
    SharedKillSwitch end = node.follow(new WorkloadConsumer(workload, prefix)::accept, delivered);
    new WorkloadWriter(workload, prefix, node.streams(Use.COMMAND)).write();
    delivered.await("delivered");
    end.shutdown();
  }

  private CompletionStage<?> send(Use.Streams streams, int command) {
    int stream = workload.streamOf(command);
    int version = ++versions[stream];
    Measurement.Recorder ofKind =
        byKind.computeIfAbsent(kinds.get(command), kind -> new Measurement.Recorder());
    long sent = System.nanoTime();
    return streams
        .append(prefix + stream, version - 1, List.of(workload.event(stream, version)))
        .thenRun(() -> {
          long nanos = System.nanoTime() - sent;
          all.record(nanos);
          ofKind.record(nanos);
        });
  }

  private Figures figures() {
    Measurement measured = all.close();
    Figures result =
        new Figures(measured.count(), Map.of(Figures.MEAN_MILLIS, measured.mean() / 1e3))
            .withPercentiles("", measured);
    for (Map.Entry<Restarts.Kind, Measurement.Recorder> kind : byKind.entrySet()) {
      String name = kind.getKey().name().toLowerCase(Locale.ROOT);
      result = result.with(name + " " + Figures.MEAN_MILLIS, kind.getValue().close().mean() / 1e3);
    }
    return result.with("cold %", 100 * restarts.coldShare());
  }
}

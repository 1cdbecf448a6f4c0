// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.latency.BusyNodes.Cause;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.StreamEvent.Written;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * One measurement, in which all clients sell from one new stream. Each event has its own number, so
 * that the stream can be compared with the answers.
 *
 * <p>A starved client gets its turn only when the others stop. Therefore rates and shares count the
 * commands that are acknowledged within the window, and latencies also those that end after it.
 */
final class BusyStream {
  static final String LEAST_SHARE = "least share %";

  private static final String TEXT = ((Written) StreamEvent.written(1).get(0).payload()).text();

  private final BusyNodes nodes;
  private final LatencyCase load;
  private final String stream;
  private final AtomicLong numbers = new AtomicLong();
  private final Queue<Long> acknowledged = new ConcurrentLinkedQueue<>();
  private final Map<Long, Cause> failed = new ConcurrentHashMap<>();
  private final AtomicLongArray byNode;

  BusyStream(BusyNodes nodes, LatencyCase load, String stream) {
    this.nodes = nodes;
    this.load = load;
    this.stream = stream;
    byNode = new AtomicLongArray(load.nodes());
  }

  /** The first command of each node, which creates or loads the stream, is not measured. */
  Figures measure(Duration window) throws Exception {
    ClosedLoop.send(load.nodes(), 1, this::sell);
    Measurement.Recorder recorder = new Measurement.Recorder(window, List.of());
    Measurement.Recorder waits = new Measurement.Recorder();
    Measurement inWindow =
        ClosedLoop.measure(
            load.clients,
            recorder,
            client -> {
              long sent = System.nanoTime();
              return sellUntilAcknowledged(client, recorder)
                  .thenRun(() -> waits.record(System.nanoTime() - sent));
            });
    Measurement all = waits.close();
    Figures result =
        Figures.inMillis(acknowledged.size(), inWindow, Figures.REQUEST_RATE)
            .with(Figures.MEAN_MILLIS, all.mean() / 1e3)
            .withPercentiles("", all);
    for (Cause cause : Cause.values()) {
      result =
          result.with(
              cause.figure(), (double) failed.values().stream().filter(cause::equals).count());
    }
    result = result.with("failed %", 100.0 * failed.size() / numbers.get());
    return load.nodes() == 1 ? result : withShares(result);
  }

  /** A client whose command has failed sends a new one, and its latency includes both. */
  private CompletionStage<Boolean> sellUntilAcknowledged(
      int client, Measurement.Recorder recorder) {
    int node = client % load.nodes();
    return sell(node)
        .thenCompose(isAcknowledged -> {
          if (!recorder.isOpen()) {
            return CompletableFuture.completedFuture(isAcknowledged);
          } else if (isAcknowledged) {
            byNode.incrementAndGet(node);
            return CompletableFuture.completedFuture(true);
          }
          // The pause keeps the stack flat if commands are refused at once.
          return new CompletableFuture<Boolean>()
              .completeOnTimeout(false, 1, TimeUnit.MILLISECONDS)
              .thenCompose(paused -> sellUntilAcknowledged(client, recorder));
        });
  }

  /** Completes with whether the command was acknowledged. */
  private CompletionStage<Boolean> sell(int node) {
    long number = numbers.incrementAndGet();
    String prefix = number + " ";
    return nodes
        .sell(node, stream, new Written(prefix + TEXT.substring(prefix.length())))
        .handle((answer, failure) -> {
          if (failure == null) {
            acknowledged.add(number);
          } else {
            failed.put(number, nodes.causeOf(failure));
          }
          return failure == null;
        });
  }

  /** The stream's host comes first, because it differs between the rounds. */
  private Figures withShares(Figures figures) {
    int host = nodes.host(stream);
    long all = IntStream.range(0, load.nodes()).mapToLong(byNode::get).sum();
    Figures result = figures;
    double least = 100;
    for (int next = 0; next < load.nodes(); next++) {
      double share = 100.0 * byNode.get((host + next) % load.nodes()) / all;
      result = result.with(next == 0 ? "host %" : "node " + (next + 1) + " %", share);
      least = Math.min(least, share);
    }
    return result.with(LEAST_SHARE, least);
  }

  /**
   * Compares the stream with the answers.
   *
   * @throws IllegalStateException unless it has each acknowledged event once, and other events only
   *     of commands with an unknown outcome
   */
  void verify() throws Exception {
    Set<Long> missing = new HashSet<>(acknowledged);
    Set<Long> seen = new HashSet<>();
    for (Written event : nodes.stored(stream)) {
      long number = Long.parseLong(event.text().substring(0, event.text().indexOf(' ')));
      if (!seen.add(number)) {
        throw new IllegalStateException(
            "%s has the event of command %s twice".formatted(stream, number));
      }
      if (!missing.remove(number) && failed.get(number) != Cause.UNKNOWN) {
        throw new IllegalStateException(
            "%s has the event of command %s, which failed with %s"
                .formatted(stream, number, failed.get(number)));
      }
    }
    if (!missing.isEmpty()) {
      throw new IllegalStateException(
          "%s lacks the events of %s acknowledged commands, such as %s"
              .formatted(stream, missing.size(), missing.iterator().next()));
    }
  }
}

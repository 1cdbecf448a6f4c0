// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.OpenLoop;
import io.holdfast.benchmarks.load.Progress;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.WorkloadConsumer;
import io.holdfast.benchmarks.subject.JobStore;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;

/**
 * Appends at random moments with a fixed mean rate, while one consumer follows. Times count from
 * the moment when an append was due, so a stall hides nothing. Not thread-safe.
 */
final class FixedRate {
  private static final String NAME = "fixed";
  private static final int STREAMS = 20;

  private record Event(int stream, long version) {}

  private final JobStore store;
  private final Appends.Streams streams;
  private final long[] versions = new long[STREAMS];
  private final Map<Event, Runnable> onDelivery = new ConcurrentHashMap<>();

  FixedRate(JobStore store) throws Exception {
    this.store = store;
    this.streams = store.prepareWriting(NAME);
  }

  Figures measure(int perSecond, Duration window) throws Exception {
    ClosedLoop.send(STREAMS, stream -> append(stream, () -> {}));
    Progress subscribed = new Progress(1);
    int appends = appends(perSecond, window);
    Progress delivered = new Progress(appends);
    SharedKillSwitch end = KillSwitches.shared(NAME);
    try {
      store
          .follow(NAME, 1)
          .get(0)
          .via(end.flow())
          .runForeach(this::deliver, store.system())
          .exceptionally(failure -> {
            subscribed.fail(failure);
            delivered.fail(failure);
            return null;
          });
      ClosedLoop.send(1, stream -> append(stream, subscribed::advance));
      subscribed.await("delivered");

      Measurement.Recorder deliveries = new Measurement.Recorder();
      Measurement answers =
          OpenLoop.atRandom(
              appends,
              perSecond,
              (number, due) -> append(number % STREAMS, () -> record(due, deliveries, delivered)));
      Figures result = Figures.inMillis(appends + STREAMS + 1L, answers, Figures.APPEND_RATE);
      delivered.await("delivered");
      return result.withPercentiles("handler ", deliveries.close());
    } finally {
      end.shutdown();
      onDelivery.clear();
    }
  }

  /** The same load without a store and a consumer. */
  static Figures measureAlone(
      int perSecond, Duration window, IntFunction<CompletionStage<?>> append) throws Exception {
    int appends = appends(perSecond, window);
    Measurement answers =
        OpenLoop.atRandom(appends, perSecond, (number, due) -> append.apply(number % STREAMS));
    return Figures.inMillis(appends, answers, Figures.APPEND_RATE);
  }

  private static int appends(int perSecond, Duration window) {
    return (int) Math.max(1, perSecond * window.toMillis() / 1_000);
  }

  private static void record(long dueNanos, Measurement.Recorder recorder, Progress progress) {
    recorder.record(System.nanoTime() - dueNanos);
    progress.advance();
  }

  private CompletionStage<?> append(int stream, Runnable delivered) {
    onDelivery.put(new Event(stream, ++versions[stream]), delivered);
    return streams.append(NAME + "-" + stream, Appends.ANY_VERSION, StreamEvent.written(1));
  }

  private void deliver(WorkloadConsumer.Delivered event) {
    int stream = Integer.parseInt(event.stream().substring(event.stream().lastIndexOf('-') + 1));
    Runnable awaited = onDelivery.remove(new Event(stream, event.version()));
    if (awaited != null) {
      awaited.run();
    }
  }
}

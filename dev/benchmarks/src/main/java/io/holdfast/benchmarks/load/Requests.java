// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Measures requests to stored streams, one at a time. */
public final class Requests {
  /**
   * The time between a stop request to a stream and the next message, which starts the stream
   * again.
   */
  private static final long STOP_MILLIS = 50;

  /** Returns when it is done. */
  @FunctionalInterface
  public interface Step {
    void run(int stream) throws Exception;
  }

  private Requests() {}

  /** Measures requests to streams that are in memory, each of which adds an event. */
  public static Figures measure(List<Integer> streams, Measurement.Recorder recorder, Step request)
      throws Exception {
    return Figures.of(measure(streams, recorder, stream -> {}, request), 1);
  }

  /**
   * Measures requests to streams that are not in memory.
   *
   * @param stop asks a stream to stop
   */
  public static Figures measureFirst(
      Load.StoredStreams stored, Measurement.Recorder recorder, Consumer<String> stop, Step request)
      throws Exception {
    return Figures.ofLatencies(
        measure(
            stored.numbers(),
            recorder,
            stream -> {
              stop.accept(stored.id(stream));
              TimeUnit.MILLISECONDS.sleep(STOP_MILLIS);
            },
            request));
  }

  private static Measurement measure(
      List<Integer> streams, Measurement.Recorder recorder, Step preparation, Step request)
      throws Exception {
    for (int number = 0; recorder.isOpen(); number++) {
      int stream = streams.get(number % streams.size());
      preparation.run(stream);
      long start = System.nanoTime();
      request.run(stream);
      recorder.record(System.nanoTime() - start);
    }
    return recorder.close();
  }
}

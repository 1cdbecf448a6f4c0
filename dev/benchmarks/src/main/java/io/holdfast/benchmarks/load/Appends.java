// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The loads that append to streams with ids: {@link Load.Append} and {@link Load.AppendToTwo}. */
public final class Appends {
  /** An expected version that every stream has. */
  public static final long ANY_VERSION = -1;

  /** The streams of a subject. */
  public interface Streams {
    /**
     * Appends events, all or none.
     *
     * @param expectedVersion the version of the stream's last event, 0 for a new stream, or {@link
     *     #ANY_VERSION}. The append fails if the stream has another one
     */
    CompletionStage<?> append(String stream, long expectedVersion, List<StreamEvent> events);

    /** Removes a stream from memory, which would otherwise happen after two idle minutes. */
    void stop(String stream);
  }

  /** Appends one event to each of two streams. */
  @FunctionalInterface
  public interface Pairs {
    CompletionStage<?> append(String first, String second);
  }

  private final Streams streams;
  private final Map<Load.Append, StreamChooser> choosers = new HashMap<>();

  public Appends(Streams streams) {
    this.streams = streams;
  }

  public Figures measure(Load.Append load, Measurement.Recorder recorder) throws Exception {
    StreamChooser chooser = choosers.computeIfAbsent(load, StreamChooser::of);
    String prefix =
        "%s-%s-%s-%s-".formatted(load.choice(), load.streams(), load.inFlight(), load.events());
    boolean expectsNew = load.choice() == Load.Choice.EXPECTED_NEW;
    return Figures.of(
        ClosedLoop.measure(
            load.inFlight(),
            recorder,
            place -> {
              String stream = prefix + chooser.next(place);
              CompletionStage<?> appended =
                  streams.append(
                      stream, expectsNew ? 0 : ANY_VERSION, StreamEvent.written(load.events()));
              return expectsNew || load.choice() == Load.Choice.NEW
                  ? appended.thenRun(() -> streams.stop(stream))
                  : appended;
            }),
        load.events());
  }

  public static Figures measure(Load.AppendToTwo load, Measurement.Recorder recorder, Pairs pairs)
      throws Exception {
    StreamChooser chooser = StreamChooser.of(load.choice(), load.streams());
    String prefix = "two-%s-%s-%s-".formatted(load.choice(), load.streams(), load.inFlight());
    return Figures.of(
        "pairs/s",
        ClosedLoop.measure(
            load.inFlight(),
            recorder,
            place -> {
              int first = chooser.next(2 * place);
              int second = first;
              while (second == first) {
                second = chooser.next(2 * place + 1);
              }
              return pairs.append(prefix + first, prefix + second);
            }),
        2);
  }
}

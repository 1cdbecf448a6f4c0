// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import java.util.Arrays;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;

/** A number of events of a log, in the order in which they are appended. Immutable. */
public final class Workload {
  /** The order of the events. The events of one stream always keep their order. */
  public enum Order {
    /** Each stream's events are spread over the whole run, as when many streams are alive. */
    SCATTERED,
    /** The order of the log. */
    LOG;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final EventLog log;

  /** The stream of each event. */
  private final int[] streams;

  private final int[] lengths;

  /** Takes the first events of a log. After its end, the log begins again with new streams. */
  public Workload(EventLog log, int events, Order order) {
    this.log = log;
    streams = IntStream.range(0, events).map(log::streamOf).toArray();
    lengths = new int[Arrays.stream(streams).max().orElseThrow() + 1];
    for (int stream : streams) {
      lengths[stream]++;
    }
    if (order == Order.SCATTERED) {
      Random random = new Random(StreamChooser.SEED);
      for (int i = events - 1; i > 0; i--) {
        int other = random.nextInt(i + 1);
        int stream = streams[other];
        streams[other] = streams[i];
        streams[i] = stream;
      }
    }
  }

  public int events() {
    return streams.length;
  }

  public int streams() {
    return lengths.length;
  }

  /** The stream of an event. Both are numbered from 0. */
  public int streamOf(int event) {
    return streams[event];
  }

  /** The number of events in a stream. */
  public int length(int stream) {
    return lengths[stream];
  }

  /** The event with a version, from 1. */
  public StreamEvent event(int stream, int version) {
    return log.events(stream).get(version - 1);
  }
}

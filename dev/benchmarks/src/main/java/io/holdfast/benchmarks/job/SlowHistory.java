// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.Workload;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The events of a service that appends 50 per second: those of a workload, and evenly between them
 * a few of a rare type, in a stream of their own.
 */
final class SlowHistory {
  static final String PREFIX = "write-";
  static final String RARE = "rare";
  static final int RARE_EVENTS = 20;

  private static final int MEAN_GAP_MILLIS = 20;

  record Appended(String stream, int version, StreamEvent event, Instant time) {}

  private SlowHistory() {}

  static List<Appended> of(Workload workload) {
    List<Appended> history = new ArrayList<>();
    Random gaps = new Random(1);
    Instant time = Instant.now().minusMillis(2L * MEAN_GAP_MILLIS * workload.events());
    int[] versions = new int[workload.streams()];
    int rare = 0;
    for (int i = 0; i < workload.events(); i++) {
      int stream = workload.streamOf(i);
      StreamEvent event = workload.event(stream, ++versions[stream]);
      time = time.plusMillis(gaps.nextInt(1, 2 * MEAN_GAP_MILLIS));
      history.add(new Appended(PREFIX + stream, versions[stream], event, time));
      while (rare < (i + 1L) * RARE_EVENTS / workload.events()) {
        history.add(new Appended(RARE, ++rare, new StreamEvent(RARE, event.payload(), null), time));
      }
    }
    return history;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import java.util.List;

/**
 * Appends the events of a workload one by one, each at its expected version. A stream has one
 * append in flight at most: an event of a busy stream waits, and later events pass it. A stream
 * leaves memory after its last event. Use an instance once.
 */
public final class WorkloadWriter {
  public static final int IN_FLIGHT = 200;

  private static final int NONE = -1;

  private final Workload workload;
  private final String prefix;
  private final Appends.Streams streams;
  private final Progress progress;

  /** For each stream, the number of its events before the {@link #cursor}. */
  private final int[] due;

  private final int[] stored;
  private int cursor;
  private double seconds;

  /**
   * Creates a writer.
   *
   * @param prefix of the ids of the streams, which end with their numbers
   */
  public WorkloadWriter(Workload workload, String prefix, Appends.Streams streams) {
    this.workload = workload;
    this.prefix = prefix;
    this.streams = streams;
    progress = new Progress(workload.events());
    due = new int[workload.streams()];
    stored = new int[workload.streams()];
  }

  /** Returns when all events are acknowledged. */
  public void write() throws InterruptedException {
    long start = System.nanoTime();
    for (int i = 0; i < IN_FLIGHT; i++) {
      sendNext(NONE);
    }
    progress.await("acknowledged");
    seconds = (System.nanoTime() - start) / 1e9;
  }

  /** The time that {@link #write} took. */
  public double seconds() {
    return seconds;
  }

  private void sendNext(int acknowledged) {
    int stream;
    int version;
    synchronized (this) {
      boolean hasMore = acknowledged != NONE && ++stored[acknowledged] < due[acknowledged];
      stream = hasMore ? acknowledged : nextIdleStream();
      if (stream == NONE) {
        return;
      }
      version = stored[stream] + 1;
    }
    String id = prefix + stream;
    streams
        .append(id, version - 1, List.of(workload.event(stream, version)))
        .thenRun(() -> {
          if (version == workload.length(stream)) {
            streams.stop(id);
          }
          progress.advance();
          sendNext(stream);
        })
        .exceptionally(failure -> {
          progress.fail(failure);
          return null;
        });
  }

  private int nextIdleStream() {
    while (cursor < workload.events()) {
      int stream = workload.streamOf(cursor++);
      if (due[stream]++ == stored[stream]) {
        return stream;
      }
    }
    return NONE;
  }
}

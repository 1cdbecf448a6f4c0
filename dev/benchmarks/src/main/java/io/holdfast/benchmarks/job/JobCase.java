// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import java.util.Locale;

/** The cases of {@link JobCommand}, in the order of a round. */
enum JobCase {
  /** Appends without a consumer. Each round begins with it. */
  WRITE,
  /** One consumer reads the events of {@link #WRITE} from the beginning. */
  REBUILD,
  /** The same with {@code FeedOffset.streamsFirst()}. */
  STREAMS_FIRST,
  /** Appends while one consumer receives all events. */
  FOLLOW,
  /** Appends while 100 subscribers receive a hundredth each. */
  FOLLOW_100,
  /** Compares the rate and the heap of a rebuild with those of ten times as many events. */
  REBUILD_10X,
  /** A rebuild and a search for rare events, in a store of its own with one event per log row. */
  REBUILD_SLOW,
  /** The same with an empty row after each event, as a mostly idle writer leaves it. */
  REBUILD_IDLE,
  /**
   * Durable subscriptions beside {@code readAll}, in a store like that of {@link #REBUILD_SLOW}.
   */
  SUBSCRIPTION;

  /** Whether {@link SlowStoreBenchmark} measures it. */
  boolean isSlow() {
    return this == REBUILD_SLOW || this == REBUILD_IDLE || this == SUBSCRIPTION;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}

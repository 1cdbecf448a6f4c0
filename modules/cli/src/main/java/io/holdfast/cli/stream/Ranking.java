// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Keeps the streams with the highest ranks, and takes memory for these only. Thread-safe. */
final class Ranking {
  /**
   * A stream with its rank: the number of its events, or the time of its last write.
   *
   * @param version the version that it had when it got this rank
   */
  record Ranked(String stream, long rank, long version) {}

  private static final Comparator<Ranked> BY_RANK =
      Comparator.comparingLong(Ranked::rank).thenComparingLong(Ranked::version);

  private final int capacity;

  @GuardedBy("this")
  private final Map<String, Ranked> streams = new HashMap<>();

  @GuardedBy("this")
  private final TreeSet<Ranked> lowestFirst =
      new TreeSet<>(BY_RANK.thenComparing(Ranked::stream, Comparator.reverseOrder()));

  Ranking(int capacity) {
    this.capacity = capacity;
  }

  /** Adds a stream. If it was added before, its higher rank counts. */
  synchronized void add(Ranked stream) {
    Ranked before = streams.get(stream.stream());
    if (before != null) {
      if (BY_RANK.compare(before, stream) >= 0) {
        return;
      }
      lowestFirst.remove(before);
    }
    streams.put(stream.stream(), stream);
    lowestFirst.add(stream);
    if (lowestFirst.size() > capacity) {
      Ranked lowest = lowestFirst.first();
      lowestFirst.remove(lowest);
      streams.remove(lowest.stream());
    }
  }

  /** Streams with a lower rank are not kept. */
  synchronized long lowestRank() {
    return lowestFirst.size() < capacity ? Long.MIN_VALUE : lowestFirst.first().rank();
  }

  synchronized List<Ranked> highestFirst() {
    return List.copyOf(lowestFirst.descendingSet());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A set of lanes, with a bit for each. Stream ids are hashed into 1,024 slices, and a lane is a
 * range of 32 of them: a reader of the slices 0–255 needs the lanes 0–7. Entries of logs and copies
 * are stored in maps whose keys begin with the lane, so that a node selects only the lanes of its
 * readers, and a write is still one mutation.
 */
public record Lanes(int bits) {
  public static final Lanes ALL = new Lanes(-1);
  public static final Lanes NONE = new Lanes(0);

  static final int COUNT = 32;

  /** The most ranges of keys that one query selects. */
  static final int RANGES = 8;

  private static final int SLICES_PER_LANE = 32;

  /** The highest six bits of a key are its lane. */
  private static final int KEY_SHIFT = 58;

  /** The lanes that have any of these slices, both inclusive. */
  public static Lanes ofSlices(int min, int max) {
    long upToLast = (2L << (max / SLICES_PER_LANE)) - 1;
    long belowFirst = (1L << (min / SLICES_PER_LANE)) - 1;
    return new Lanes((int) (upToLast - belowFirst));
  }

  /** The lane of a stream. Its slice is calculated as in Pekko. */
  static int of(String persistenceId) {
    return Math.abs(persistenceId.hashCode() % (COUNT * SLICES_PER_LANE)) / SLICES_PER_LANE;
  }

  /** A key in a lane, with the low bits of a number. */
  static long key(int lane, long number) {
    return ((long) lane << KEY_SHIFT) | (number & ((1L << KEY_SHIFT) - 1));
  }

  /** The number of runs of neighbouring lanes: counts the lanes without a lower neighbour. */
  int ranges() {
    return Integer.bitCount(bits & ~(bits << 1));
  }

  public Lanes with(Lanes other) {
    return new Lanes(bits | other.bits);
  }

  boolean has(int lane) {
    return ((bits >>> lane) & 1) != 0;
  }

  /** Whether the rows were read with all these lanes. Unread entries are placeholders. */
  public boolean areIn(List<LogRow> rows) {
    for (LogRow row : rows) {
      for (LogEntry entry : row.entries()) {
        int lane = LaneEntries.unreadLane(entry); // negative unless it is a placeholder
        if (lane >= 0 && has(lane)) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * The values to bind to a {@link LaneQuery}: the first and last key of each range, then {@code
   * others}. If the lanes need more ranges, the smallest gaps are selected, too. For example, the
   * lanes 1, 2, 4, 9 in two ranges are 1–4 and 9–9.
   */
  Object[] values(int ranges, Object... others) {
    List<Integer> edges = edges();
    while (edges.size() > 2 * ranges) {
      closeSmallestGap(edges);
    }
    List<Object> values = new ArrayList<>();
    for (int i = 0; i < 2 * ranges; i += 2) {
      long noKey = -1L - i; // for an unused range; no cell has a negative key
      values.add(i < edges.size() ? key(edges.get(i), 0) : noKey);
      values.add(i < edges.size() ? key(edges.get(i + 1) - 1, Long.MAX_VALUE) : noKey);
    }
    Collections.addAll(values, others);
    return values.toArray();
  }

  /** The first lane of each range, and the one after its last: [1, 3, 4, 5] for lanes 1, 2, 4. */
  private List<Integer> edges() {
    List<Integer> edges = new ArrayList<>();
    for (int lane = 0; lane <= COUNT; lane++) {
      boolean isRangeOpen = edges.size() % 2 == 1;
      if ((lane < COUNT && has(lane)) != isRangeOpen) {
        edges.add(lane);
      }
    }
    return edges;
  }

  private static void closeSmallestGap(List<Integer> edges) {
    int smallest = 1; // A gap goes from an odd index to the next one.
    for (int i = 3; i < edges.size() - 1; i += 2) {
      if (edges.get(i + 1) - edges.get(i) < edges.get(smallest + 1) - edges.get(smallest)) {
        smallest = i;
      }
    }
    edges.subList(smallest, smallest + 2).clear();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.time.Instant;
import java.util.LongSummaryStatistics;

/**
 * How far the recorded times of a writer's events can be from its log's time when it issues them.
 * The writer stores its skew in its entry, and widens it before it sends an event that exceeds it:
 * after a long wait, in an import, or with another clock. So a search knows which rows can have the
 * events of a time range. The values are 0 or powers of two, so they rarely change.
 *
 * @param lagSeconds no event is older than this
 * @param leadSeconds no event is further ahead than this
 */
public record TimeSkew(long lagSeconds, long leadSeconds) {
  public static final TimeSkew INITIAL = new TimeSkew(8, 0);

  /** For an entry without a skew, as earlier releases make it. Its events may be of any age. */
  public static final TimeSkew UNKNOWN = new TimeSkew(1L << 54, 64);

  /**
   * The skew that a batch needs. The lag also counts from the writer's creation, which is later if
   * its clock was set back, so that a search can skip writers by their ids.
   */
  static TimeSkew of(LongSummaryStatistics eventMillis, Instant issuedAt, Instant createdAt) {
    if (eventMillis.getCount() == 0) {
      return INITIAL;
    }
    long issued = issuedAt.toEpochMilli();
    return new TimeSkew(
        secondsBetween(eventMillis.getMin(), Math.max(issued, createdAt.toEpochMilli())),
        secondsBetween(issued, eventMillis.getMax()));
  }

  /** Rounds up to a power of two. */
  private static long secondsBetween(long fromMillis, long toMillis) {
    long seconds = Math.floorDiv(toMillis, 1_000) - Math.floorDiv(fromMillis, 1_000) + 1;
    return toMillis <= fromMillis ? 0 : Long.highestOneBit(2 * seconds - 1);
  }

  boolean includes(TimeSkew other) {
    return lagSeconds >= other.lagSeconds && leadSeconds >= other.leadSeconds;
  }

  TimeSkew union(TimeSkew other) {
    return new TimeSkew(
        Math.max(lagSeconds, other.lagSeconds), Math.max(leadSeconds, other.leadSeconds));
  }

  /** A small number that grows with each widening. */
  public int rank() {
    return 2 * Long.SIZE
        - Long.numberOfLeadingZeros(lagSeconds)
        - Long.numberOfLeadingZeros(leadSeconds);
  }
}

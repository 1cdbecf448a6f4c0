// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import java.nio.ByteBuffer;
import java.util.Map;

/** Some or all cells of the summary of a log's rows from {@code from} to below {@code to}. */
public record StoredSummary(long from, long to, Map<Long, ByteBuffer> cells) {
  public static final int MAX_ROWS = 10_000;

  /** The positions whose summaries share a partition. No stretch spans two of these sections. */
  static final long SECTION_ROWS = 100_000;

  public static long sectionStart(long position) {
    return position - position % SECTION_ROWS;
  }

  public static long sectionEnd(long position) {
    return sectionStart(position) + SECTION_ROWS;
  }
}

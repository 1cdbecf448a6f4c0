// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import io.holdfast.internal.cassandra.memory.ReadBudget.Need;

/**
 * Chooses how many rows to request in the next page, and how much memory to reserve for them in the
 * node's budget for reads. Cassandra limits a page by rows and does not tell their sizes in
 * advance, so these are estimated from earlier rows.
 *
 * <p>While a row is {@linkplain #inFlight in flight}, its size is unknown, so at least half of the
 * largest possible size is reserved: 512 KiB if rows may have 1 MiB. After its arrival, only its
 * {@linkplain #held real cost} counts: 3 KiB for a row of 1 KiB.
 *
 * @param rows how many rows to request if there is enough memory; at least 1
 * @param rowBytes the memory to reserve for each row in flight
 * @param largestBytes the memory that the largest possible row needs after its arrival
 */
public record PageSize(long rows, long rowBytes, long largestBytes) {
  /** The approximate size of a page. */
  public static final int BYTES = 2 << 20;

  /** The approximate size of a first page, of which nothing is known. */
  private static final int FIRST_BYTES = 256 << 10;

  private static final int MAX_FIRST_ROWS = 200;
  private static final int USUAL_FIRST_ROWS = 50;

  /** A first page has this many rows even if they are large, unless they exceed two pages. */
  private static final int MIN_FIRST_ROWS = 4;

  /** The next rows are assumed to be at most this many times larger than recent ones. */
  private static final long GROWTH = 8;

  /** The memory that a row takes in addition to its bytes. */
  private static final int ROW_OVERHEAD = 512;

  /**
   * Sizes a page from three row sizes in bytes. A reader's first page is small; later ones have as
   * many rows as fit into {@link #BYTES}.
   *
   * @param largest the largest row that the settings allow; a stored one may still be larger
   * @param recentOfNode the largest row that any reader has seen recently; 0 for none
   * @param recentOfReader the same for this reader
   * @param maxRows the most rows that the reader can use
   */
  public static PageSize of(long largest, long recentOfNode, long recentOfReader, long maxRows) {
    long recent = Math.max(recentOfNode, recentOfReader);
    long fitting = recentOfReader == 0 ? firstRows(recentOfNode) : BYTES / recentOfReader;
    long rows = Math.max(1, Math.min(fitting, maxRows));
    long roomOfRow = Math.max(inFlight(largest, recent), held(1, recent));
    return new PageSize(rows, roomOfRow, /* largestBytes= */ held(1, largest));
  }

  /** This page if no row can exceed {@code largest}: more rows, with less memory for each. */
  public PageSize limitedTo(long largest, long maxRows) {
    long room = held(1, largest);
    long moreRows = Math.max(rows, Math.min(BYTES / largest, maxRows));
    return new PageSize(moreRows, Math.min(rowBytes, room), Math.min(largestBytes, room));
  }

  static int firstRows(long recentOfNode) {
    if (recentOfNode == 0) {
      return USUAL_FIRST_ROWS;
    }
    long minRows = Math.max(1, Math.min(MIN_FIRST_ROWS, 2L * BYTES / recentOfNode));
    return (int) Math.max(minRows, Math.min(MAX_FIRST_ROWS, FIRST_BYTES / recentOfNode));
  }

  /** The memory for a requested row: the recent size with growth, within 50–100% of the largest. */
  static long inFlight(long largest, long recent) {
    long worstCase = Math.max(largest, recent);
    return recent == 0 ? worstCase : Math.min(worstCase, Math.max(GROWTH * recent, worstCase / 2));
  }

  /** Rows that have arrived count twice: their bytes, and the objects that are made of them. */
  public static long held(long rows, long bytes) {
    return 2 * (bytes + rows * ROW_OVERHEAD);
  }

  /** Whether rows that have arrived fit into one page with this much reserved memory. */
  public static boolean fits(int rows, long bytes, long room) {
    return held(rows, bytes) <= room && (rows == 1 || bytes <= BYTES);
  }

  /** The memory to ask for. A large page may begin, with fewer rows, at 1/16 of the budget. */
  public Need need(long budgetBytes) {
    long pageBytes = rows * rowBytes;
    long least = Math.max(rowBytes, Math.min(pageBytes, budgetBytes / 16));
    return new Need(least, /* most= */ Math.max(pageBytes, largestBytes));
  }

  /** How many rows to request with this much reserved memory; at least 1. */
  public int rowsIn(long bytes) {
    return (int) Math.max(1, Math.min(rows, bytes / rowBytes));
  }
}

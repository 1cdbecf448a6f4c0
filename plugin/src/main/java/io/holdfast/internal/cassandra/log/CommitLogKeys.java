// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.SuspectedWriters.Suspicion;

/**
 * The keys of the table {@code commit_log}. A writer's log has the positions from 1 on. The lower
 * positions are reserved for facts about the log. The lowest buckets, to which no position maps,
 * are reserved for its {@link LogAnnex}. All values are stored, and must never change.
 */
public final class CommitLogKeys {
  /** The number of positions in a bucket. */
  public static final long BUCKET_SIZE = 10_000;

  /** The row whose {@code settled_to} is the first position that is not deleted. */
  static final long BEGIN = LogRow.FIRST_POSITION - 1;

  /** The row whose {@code settled_to} is the log's end when others began to close it. */
  static final long LIMIT = -BUCKET_SIZE;

  /** The row of the seal, and the key in its {@code voided} that has the streams in doubt. */
  static final long SEAL = LIMIT - 1;

  /** Has the pointers for each batch, at the batch's log position. */
  static final long POINTERS_BUCKET = Long.MIN_VALUE;

  /** Its highest position is the writer number up to which logs need no more summaries. */
  static final long BACKFILL_BUCKET = POINTERS_BUCKET + 1;

  /** Has a copy of each summarized row of adoptions, at that row's position. */
  static final long KEPT_ROWS_BUCKET = POINTERS_BUCKET + 2;

  /** Summaries take one bucket per section from here on, so the next buckets are not free. */
  private static final long FIRST_SUMMARY_BUCKET = POINTERS_BUCKET + 3;

  /** A summary's position is its end times this, plus its length. */
  private static final long SUMMARY_LENGTHS = 1 << 14;

  private static final long PARTS_PER_STAGE = 100;

  private CommitLogKeys() {}

  /** The bucket of a log's row, or of a fact about the log. */
  static long bucketOf(long position) {
    return position / BUCKET_SIZE;
  }

  /**
   * The row that says that a part (0–99) of a sweep is done. The time of the writer's last
   * heartbeat selects a negative bucket, in which each stage has its own positions.
   */
  static long sweptPosition(Suspicion suspicion, int part) {
    long bucket = Math.abs(suspicion.heartbeat().toEpochMilli()) + 1;
    return -(bucket * BUCKET_SIZE + suspicion.stage() * PARTS_PER_STAGE + part);
  }

  /** The bucket of the summaries that cover a log's row. */
  static long summaryBucket(long position) {
    return FIRST_SUMMARY_BUCKET + position / StoredSummary.SECTION_ROWS;
  }

  /** The position of the summary of the rows from {@code from} to below {@code to}. */
  static long summaryPosition(long from, long to) {
    return to * SUMMARY_LENGTHS + to - from;
  }

  /** A lower bound for the positions of the summaries that end after a log's row. */
  static long firstSummaryAfter(long position) {
    return (position + 1) * SUMMARY_LENGTHS;
  }

  static long summaryFrom(long summaryPosition) {
    return summaryTo(summaryPosition) - summaryPosition % SUMMARY_LENGTHS;
  }

  static long summaryTo(long summaryPosition) {
    return summaryPosition / SUMMARY_LENGTHS;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.memory.HeapShare;
import io.holdfast.internal.writerlog.WriterLog;
import java.time.Duration;

/**
 * The settings of a writer.
 *
 * @param maxOverlappingFenceReads the most fence reads in flight at a time, from 1
 * @param maxOpenLogRows the most rows of the writer log that are in flight, or wait for the outcome
 *     of their batches, at a time; 0 for no log. One row may always follow a marker
 * @param maxBatchSize the most sequence numbers in a batch, including filled ones
 * @param maxRememberedStreams how many idle streams to remember, so that their next use costs less
 * @param trustsSeals whether another writer's seal may save a full claim
 * @param minVoidDelay the shortest time for which an early log entry waits for its event
 */
public record WriterSettings(
    int maxOverlappingFenceReads,
    int maxOpenLogRows,
    int maxBatchSize,
    int maxRememberedStreams,
    boolean trustsSeals,
    Duration minVoidDelay) {
  /** The limit of {@code maxOpenLogRows}. A log may lack as many rows when its writer dies. */
  public static final int MOST_OPEN_LOG_ROWS = 100;

  private static final int DEFAULT_REMEMBERED = 100_000;

  /** The settings of a writer that relies on seals. */
  public WriterSettings(
      int maxOverlappingFenceReads,
      int maxOpenLogRows,
      int maxBatchSize,
      int maxRememberedStreams) {
    this(
        maxOverlappingFenceReads,
        maxOpenLogRows,
        maxBatchSize,
        maxRememberedStreams,
        /* trustsSeals= */ true,
        WriterLog.MIN_VOID_DELAY);
  }

  /** Only the default follows the heap. It cannot be "auto": programs may read it as a number. */
  int cacheSize() {
    return maxRememberedStreams == DEFAULT_REMEMBERED
        ? HeapShare.of(DEFAULT_REMEMBERED)
        : maxRememberedStreams;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

/** The journal's limits for batches. Other parts read them too, and need the same ranges. */
public final class BatchSettings {
  /**
   * The maximum size in bytes of the persistence id, event types and tags of one batch. The writer
   * log stores them a second time, and its readers hold a hundred of its rows in memory.
   */
  public static final int MAX_LOGGED_BYTES = 1 << 20;

  private static final int MAX_ROWS = 65_535;

  private BatchSettings() {}

  /** The most sequence numbers in a batch. The binary protocol counts its rows in two bytes. */
  public static int maxBatchSize(Section journal) {
    return journal.integer("max-batch-size", 1, MAX_ROWS);
  }

  /** The most bytes of a batch. */
  public static int maxBatchBytes(Section journal) {
    return journal.bytes("max-batch-bytes", 1 << 10, 16 << 20);
  }
}

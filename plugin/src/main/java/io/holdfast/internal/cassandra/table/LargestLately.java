// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

/**
 * The largest size that was seen recently. It rises immediately and falls slowly. Thread-safe; a
 * lost update does no harm.
 */
public final class LargestLately {
  private volatile long bytes;

  /** 0 until something has been seen. */
  public long bytes() {
    return bytes;
  }

  public void saw(long seen) {
    long known = bytes;
    bytes = Math.max(seen, known - known / 16);
  }
}

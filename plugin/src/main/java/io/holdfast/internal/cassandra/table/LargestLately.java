// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import java.util.concurrent.atomic.LongAccumulator;

/**
 * The largest size that was seen recently. It rises immediately and falls slowly. Thread-safe; a
 * lost update does no harm.
 */
public final class LargestLately {
  private volatile long bytes;
  private final LongAccumulator ever = new LongAccumulator(Math::max, 0);

  /** 0 until something has been seen. */
  public long bytes() {
    return bytes;
  }

  /** The largest size that was ever seen or met; 0 for none. */
  public long ever() {
    return ever.get();
  }

  /** Notes a size for {@link #ever} alone. */
  public void met(long size) {
    ever.accumulate(size);
  }

  public void saw(long seen) {
    met(seen);
    long known = bytes;
    bytes = Math.max(seen, known - known / 16);
  }
}

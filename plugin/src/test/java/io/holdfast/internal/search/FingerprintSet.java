// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.search;

/** A set for many millions: open addressing, at most half full; a pair of zeros is free. */
final class FingerprintSet {
  private long[] slots = new long[1 << 12];
  private int size;

  synchronized int size() {
    return size;
  }

  /** Returns whether it is new. */
  synchronized boolean add(Fingerprint fingerprint) {
    if (size * 4L > slots.length) {
      long[] old = slots;
      slots = new long[old.length * 2];
      for (int i = 0; i < old.length; i += 2) {
        if (old[i + 1] != 0) {
          place(old[i], old[i + 1]);
        }
      }
    }
    boolean isNew = place(fingerprint.high(), fingerprint.low());
    size += isNew ? 1 : 0;
    return isNew;
  }

  private boolean place(long high, long low) {
    int mask = slots.length - 1;
    int at = (int) (low * 2) & mask;
    while (slots[at + 1] != 0) {
      if (slots[at] == high && slots[at + 1] == low) {
        return false;
      }
      at = at + 2 & mask;
    }
    slots[at] = high;
    slots[at + 1] = low;
    return true;
  }
}

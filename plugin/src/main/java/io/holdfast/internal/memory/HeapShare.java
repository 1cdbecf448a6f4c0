// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.memory;

/** Fits the caches with an entry per stream to the heap, so that they fill only a part of it. */
public final class HeapShare {
  /** A little less than the recommended 1 GiB, because some collectors report less than -Xmx. */
  private static final long FULL_HEAP_BYTES = 800L << 20;

  private HeapShare() {}

  /** A cache's limit on this JVM: the given number, or proportionally fewer in a small heap. */
  public static int of(int entries) {
    return of(entries, Runtime.getRuntime().maxMemory());
  }

  static int of(int entries, long heapBytes) {
    return (int) Math.ceil(entries * Math.min(1, (double) heapBytes / FULL_HEAP_BYTES));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

/** Measures the memory of this JVM's live objects. */
public final class UsedHeap {
  private UsedHeap() {}

  /**
   * The memory in bytes, after two garbage collections. The second one frees objects that the first
   * one has released.
   */
  public static long bytes() {
    System.gc();
    System.gc();
    // The present usage would include the buffers that threads have taken since.
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}

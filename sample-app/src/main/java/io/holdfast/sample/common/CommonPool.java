// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.common;

/**
 * Java's common pool of threads. With one or two processors, it has a single thread. All callbacks
 * of the stages that Pekko returns run there, so a slow one would hold up most requests.
 */
public final class CommonPool {
  private static final String PARALLELISM = "java.util.concurrent.ForkJoinPool.common.parallelism";
  private static final int MIN_THREADS = 2;

  private CommonPool() {}

  /**
   * Gives the pool a second thread, unless its size is configured. Call it first in {@code main}:
   * the size is fixed when the pool is first used.
   */
  public static void enable() {
    // By default, the pool has one thread less than there are processors.
    if (Runtime.getRuntime().availableProcessors() <= MIN_THREADS) {
      System.getProperties().putIfAbsent(PARALLELISM, Integer.toString(MIN_THREADS));
    }
  }
}

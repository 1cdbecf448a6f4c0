// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import java.time.Duration;

/**
 * Whether the instances on a node take turns. Batches that change the same rows deadlock again and
 * again, and cannot run at the same time anyway. So after a conflict, they run one by one for a
 * while. This affects speed only. Thread-safe.
 */
final class Turns {
  private static final Duration PERIOD = Duration.ofSeconds(30);

  final TransactionQueue queue = new TransactionQueue("the batches of other instances");

  private volatile long untilNanos = System.nanoTime();

  boolean areTaken() {
    return System.nanoTime() - untilNanos < 0;
  }

  void conflicted() {
    untilNanos = System.nanoTime() + PERIOD.toNanos();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.internal.subscription.handler.LedgerStore;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lets the instances on a node take turns. Batches that change the same rows deadlock again and
 * again, and cannot run at the same time anyway. So after a conflict, they run one by one for a
 * while. This affects speed only. Thread-safe.
 *
 * <p>For example, instance 0 updates the rows A and B, while instance 1 updates B and A. The
 * database rolls one of them back, and {@link Database} calls {@link #conflicted}. For the next 30
 * seconds, it runs each batch through {@link #take}. Then the batches run side by side again.
 */
final class ConflictQueue {
  private static final Duration PERIOD = Duration.ofSeconds(30);

  interface Batch {
    void run() throws Exception;
  }

  private final Semaphore turn = new Semaphore(1, true);
  private volatile long untilNanos = System.nanoTime();

  /** Whether batches must take turns now, because of a recent conflict. */
  boolean areTaken() {
    return System.nanoTime() - untilNanos < 0;
  }

  void conflicted() {
    untilNanos = System.nanoTime() + PERIOD.toNanos();
  }

  /** Waits for the turn without a connection, and runs a batch. */
  void take(Duration limit, Batch batch) throws Exception {
    if (!turn.tryAcquire(limit.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new OutageException(
          "has waited %s s for other instances that change the same rows"
              .formatted(limit.toSeconds()),
          null);
    }
    AtomicBoolean hasTurn = new AtomicBoolean(true);
    Runnable leave =
        () -> {
          if (hasTurn.getAndSet(false)) {
            turn.release();
          }
        };
    try {
      LedgerStore.whenGivenUp(leave); // The handler may never return.
      batch.run();
    } finally {
      leave.run();
    }
  }
}

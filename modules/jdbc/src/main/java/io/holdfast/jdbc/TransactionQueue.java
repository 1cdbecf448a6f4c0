// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.internal.subscription.LedgerStore;
import io.holdfast.internal.subscription.LedgerStore.OutageException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs transactions one by one, so that those which wait hold no connection. Thread-safe. */
final class TransactionQueue {
  interface Entry {
    void run() throws Exception;
  }

  private final Semaphore turn = new Semaphore(1, true);
  private final String ahead;

  /**
   * @param ahead names a transaction in messages
   */
  TransactionQueue(String ahead) {
    this.ahead = ahead;
  }

  void run(Duration limit, Entry entry) throws Exception {
    try {
      if (!turn.tryAcquire(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new OutageException(
            "has waited %s s for %s in the database".formatted(limit.toSeconds(), ahead), null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OutageException("was interrupted while it waited for " + ahead, null);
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
      entry.run();
    } finally {
      leave.run();
    }
  }
}

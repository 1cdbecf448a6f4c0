// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import io.holdfast.jdbc.Transaction.Work;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides whether a statement's timeout counts against the event. The statement is either too slow
 * for its event, or has waited for a lock:
 *
 * <ol>
 *   <li>The handler's {@code UPDATE} exceeds its query timeout of 2 s. The reason is unknown, so
 *       this is an outage.
 *   <li>The next attempt waits for no lock. If a lock is in the way, it fails with a conflict,
 *       which is an outage again.
 *   <li>If it times out once more, the statement itself is slow, and the failure counts. MySQL
 *       always waits a little, so there the server's count of lock waits must also be unchanged.
 * </ol>
 */
final class StatementTimeouts {
  /** Runs work with the locks and limits of one kind of transaction, and throws its failure. */
  interface Execution {
    void run(Work work) throws Exception;
  }

  /** The instances whose last batch has ended with a cancelled statement of the handler. */
  private final Set<Integer> timedOutInstances = ConcurrentHashMap.newKeySet();

  /** Reads the server's count of lock waits, for step 3. */
  private final Callable<Long> lockWaits;

  StatementTimeouts(Callable<Long> lockWaits) {
    this.lockWaits = lockWaits;
  }

  /** Runs the work. A timeout that does not count is thrown as an {@link OutageException}. */
  void judging(int instance, Work work, Execution execution) throws Exception {
    boolean avoidsLocks = timedOutInstances.remove(instance);
    long lockWaitsBefore = avoidsLocks ? lockWaits.call() : 0;
    try {
      execution.run(transaction -> {
        if (avoidsLocks) {
          transaction.ledger().dialect().waitForNoLock();
        }
        work.run(transaction);
      });
    } catch (Exception e) {
      if (e instanceof OutageException || !SqlFailures.isCancelled(e)) {
        throw e;
      }
      timedOutInstances.add(instance);
      boolean isStatementSlow = avoidsLocks && lockWaits.call() == lockWaitsBefore;
      throw isStatementSlow ? e : new OutageException(e.toString(), e);
    }
  }
}

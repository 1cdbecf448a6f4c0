// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

/** Another transaction was first, so a new attempt will probably succeed. It needs no backoff. */
final class LostRaceException extends Exception {
  private static final long serialVersionUID = 1L;
  private static final int MAX_ATTEMPTS = 5;

  private final Exception ifLast;

  /**
   * @param ifLast the failure if no attempt follows
   */
  LostRaceException(Exception ifLast) {
    super(null, null, false, false);
    this.ifLast = ifLast;
  }

  /** Runs a transaction until it loses no race, or has lost several. */
  static void retrying(ConflictQueue.Batch transaction) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        transaction.run();
        return;
      } catch (LostRaceException lost) {
        if (attempt == MAX_ATTEMPTS) {
          throw lost.ifLast;
        }
      }
    }
  }
}

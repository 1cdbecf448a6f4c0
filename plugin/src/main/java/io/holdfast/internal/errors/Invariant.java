// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.errors;

/**
 * The invariants that the protocols keep; {@code docs/internals/fencing.md} says which rule serves
 * which.
 *
 * <p>Code states them where its state changes, in one of two ways. A cheap check whose violation
 * could store wrong data always runs, and fails the operation:
 *
 * <pre>{@code ONE_OWNER.require(epoch > previous, "a claim raises the epoch", stream);}</pre>
 *
 * <p>All others run only with {@code -ea}, as in tests and chaos runs:
 *
 * <pre>{@code assert row.stored : WHOLE_FEED.violated("a decided row is stored", row);}</pre>
 *
 * <p>Both also log the violation, because the protocols survive failed operations: a retry would
 * hide the exception. Tests fail if this class logs anything.
 */
public enum Invariant {
  /** At most one writer stores rows in each epoch, and it gives each place only one content. */
  ONE_OWNER,
  /** A takeover finds every batch that the former owner has acknowledged, or will acknowledge. */
  NOTHING_LOST,
  /** A row that a takeover has not kept never becomes a part of the stream. */
  NO_LEFTOVERS,
  /**
   * Readers get only settled events, and a linearizable answer lacks no acknowledged one. If a
   * writer says that nothing was stored, that stays true.
   */
  TRUE_ANSWERS,
  /** Each batch that a stream keeps reaches the feed, and each of its readers. */
  WHOLE_FEED,
  /** A call takes effect at most once, however often it is retried. */
  AT_MOST_ONCE;

  /**
   * Fails the operation unless a rule holds. Nothing is known about its effect then.
   *
   * @param state for the message. It must not show payloads
   */
  public void require(boolean holds, String rule, Object state) {
    if (!holds) {
      throw new StorageException(violated(rule, state), StorageException.Effect.UNKNOWN);
    }
  }

  /** Logs that a rule does not hold, and returns the message. */
  public String violated(String rule, Object state) {
    String message =
        "Holdfast has violated its invariant %s, which needs that %s, at: %s. Please report this bug"
            .formatted(this, rule, state);
    // All releases log under this name.
    System.getLogger("io.holdfast.internal.Invariant")
        .log(System.Logger.Level.ERROR, message, new AssertionError(this));
    return message;
  }
}

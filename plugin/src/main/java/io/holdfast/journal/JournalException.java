// SPDX-License-Identifier: Apache-2.0
package io.holdfast.journal;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.errors.DamageException;

/**
 * A write, recovery or deletion of events, a snapshot or a durable state failed. Pekko stops a
 * persistent actor whose write failed. The actor finds out at its next recovery what is stored.
 * {@link #outcome()} says what to tell a client until then.
 */
public final class JournalException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The outcome of the operation. */
  public enum Outcome {
    /** Nothing was stored, and nothing will be stored later. Trying again later may succeed. */
    UNAVAILABLE,
    /**
     * The events or the state may have been stored. The next recovery will show whether they were.
     */
    UNKNOWN
  }

  private final Outcome outcome;

  public JournalException(String message, Outcome outcome, Throwable cause) {
    super(message, cause);
    this.outcome = requireNonNull(outcome, "outcome");
  }

  public Outcome outcome() {
    return outcome;
  }

  /**
   * Whether stored events, a snapshot or a state are lost or were changed. This is not an outage:
   * the operation fails again until an operator has followed the remedy in the message.
   */
  public boolean isDamage() {
    return DamageException.in(this).isPresent();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

/**
 * Tells a process manager how to treat a parked command that an operator discards. The command is
 * never sent. For all other parked events, the two meanings have the same effect.
 *
 * @see DurableSubscription#discardParkedAs
 */
public enum DiscardMeaning {
  /**
   * The command counts as refused, so the manager's {@code onRefused} compensates for it. If no
   * function receives the refusal, the commands that wait behind it are dropped, too.
   */
  REFUSED,

  /**
   * The process is not told, so nothing is compensated, and its later commands are sent. Choose
   * this if you have compensated by hand. Nodes of release 37a8bd50 compensate anyway.
   */
  NEVER_MIND
}

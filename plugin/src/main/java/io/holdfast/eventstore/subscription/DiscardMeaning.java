// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

/**
 * Tells a process manager how to treat a parked command that an operator discards. The command is
 * never sent, and the later commands of its process follow. For all other parked events, the two
 * meanings have the same effect.
 *
 * @see DurableSubscription#discardParkedAs
 */
public enum DiscardMeaning {
  /** The command counts as refused, so the manager's {@code onRefused} compensates for it. */
  REFUSED,

  /**
   * The process is not told, so nothing is compensated. Choose this if you have compensated by
   * hand. Nodes of release 37a8bd50 do not know this meaning, and compensate anyway.
   */
  NEVER_MIND
}

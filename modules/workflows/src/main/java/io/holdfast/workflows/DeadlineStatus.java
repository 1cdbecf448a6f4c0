// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

/**
 * The deadlines of one process manager, as one node sees them. The node with instance 0 of its
 * subscription fires them, and the others count none.
 *
 * @param overdue deadlines that are more than a second late, and have not failed. Those that the
 *     manager's subscription has not reached yet count in its lag instead
 * @param failing deadlines whose last attempt has failed. They are retried until they succeed
 * @param interruptions how many times this node could not read or write the streams of the
 *     deadlines since it started. During an interruption, it neither fires nor counts deadlines
 */
public record DeadlineStatus(long overdue, long failing, long interruptions) {
  public static final DeadlineStatus NONE = new DeadlineStatus(0, 0, 0);

  public DeadlineStatus plus(DeadlineStatus other) {
    return new DeadlineStatus(
        overdue + other.overdue, failing + other.failing, interruptions + other.interruptions);
  }
}

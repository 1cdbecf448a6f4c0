// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.queue;

/** Refuses the step of an event that must follow other messages of its process. */
public final class OutOfTurnException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Whether running the queue for a moment may bring the event's turn. */
  public final boolean mayBeBrief;

  public OutOfTurnException(boolean mayBeBrief) {
    super(
        "the event must wait",
        null,
        /* enableSuppression= */ false,
        /* writableStackTrace= */ false);
    this.mayBeBrief = mayBeBrief;
  }

  public static void unless(boolean isInTurn) {
    if (!isInTurn) {
      throw new OutOfTurnException(/* mayBeBrief= */ false);
    }
  }
}

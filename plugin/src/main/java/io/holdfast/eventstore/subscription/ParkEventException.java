// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

/**
 * The failure of a {@link FeedEventHandler} that can never handle an event, for example because the
 * event has no valid data. The event is parked immediately, if the subscription has a policy that
 * parks events, such as {@link FailurePolicy#parkStream()}. Use other exceptions for transient
 * failures, such as a database outage.
 */
public final class ParkEventException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * @param message why the event cannot be handled, for the operator who decides what to do with it
   */
  public ParkEventException(String message) {
    super(message);
  }

  /**
   * @param message why the event cannot be handled, for the operator who decides what to do with it
   */
  public ParkEventException(String message, Throwable cause) {
    super(message, cause);
  }
}

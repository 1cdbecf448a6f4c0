// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

/**
 * A business rule does not allow a command, for example because the balance is too low. A decider
 * throws this exception, or a subclass with the details, from {@code decide}. Nothing was written,
 * and the same command is refused again on the same state.
 *
 * <p>{@link CommandService#tryHandle} returns it as a value. Any other exception of a decider may
 * be a bug, and stays a failure.
 */
public class CommandRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * @param message the reason, worded for the caller
   */
  public CommandRefusedException(String message) {
    super(message);
  }
}

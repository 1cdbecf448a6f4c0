// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.orders;

import io.holdfast.eventstore.decider.CommandRefusedException;

/** The order's state does not allow the command. The message explains why. Nothing has changed. */
public final class OrderRefusedException extends CommandRefusedException {
  private static final long serialVersionUID = 1L;

  OrderRefusedException(String reason) {
    super(reason);
  }
}

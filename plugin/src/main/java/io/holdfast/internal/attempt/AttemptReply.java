// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

/** The replies that only an {@link Attempt} can get. The attempt has had no effect. */
public sealed interface AttemptReply {
  /**
   * The attempt had no valid ticket. Its sender sends it again with this one, if it still waits.
   */
  record Returned(Ticket ticket) implements AttemptReply {}

  /** Nobody can find out any more whether an earlier attempt was stored. */
  record Untraceable(String reason) implements AttemptReply {}
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

/** The replies that only an {@link Attempt} can get. The attempt has had no effect so far. */
public sealed interface AttemptReply {
  /**
   * The attempt had no valid ticket. Its sender sends it again with this one, if it still waits.
   */
  record Returned(Ticket ticket) implements AttemptReply {}

  /** Nobody can find out any more whether an earlier attempt was stored. */
  record Untraceable(String reason) implements AttemptReply {}

  /** The stream writes a transaction's part now, and serves nobody else until that has ended. */
  record Reserved() implements AttemptReply {}

  /** Another node has taken a {@link Reserved} stream, so the transaction must begin again. */
  record Displaced() implements AttemptReply {}
}

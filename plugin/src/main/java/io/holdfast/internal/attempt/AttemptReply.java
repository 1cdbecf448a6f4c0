// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

/**
 * The replies of a stream's actor that concern the protocol for safe retries, and not the command
 * itself. The event store handles them internally. The {@link Attempt} that gets one has had no
 * effect so far. The configuration names this interface, so it must not be renamed.
 */
public sealed interface AttemptReply {
  /** The attempt's ticket was missing or outdated. The sender may resend it with this one. */
  record Returned(Ticket ticket) implements AttemptReply {}

  /** The stream can no longer tell whether an earlier attempt of the call was stored. */
  record Untraceable(String reason) implements AttemptReply {}

  /**
   * The stream is now reserved for the sender's transaction, and serves nobody else until its end.
   */
  record Reserved() implements AttemptReply {}

  /** Another node has taken a {@link Reserved} stream, so the transaction must start over. */
  record Displaced() implements AttemptReply {}
}

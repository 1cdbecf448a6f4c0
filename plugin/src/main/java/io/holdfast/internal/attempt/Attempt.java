// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import io.holdfast.eventstore.protocol.StreamCommand;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The message in which the event store sends a write to a stream's actor: the command, and a header
 * that makes retries safe. Each retry of a call is a new attempt. The configuration names this
 * class, so it must not be renamed.
 *
 * @param stamp lets the actor recognize a delayed attempt that a retry has replaced
 * @param reservedTo in a transaction, is told as soon as the stream is reserved for it
 */
public record Attempt(
    StreamCommand command, Stamp stamp, @Nullable ActorRef<AttemptReply.Reserved> reservedTo) {
  public Attempt(StreamCommand command, Stamp stamp) {
    this(command, stamp, /* reservedTo= */ null);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import io.holdfast.eventstore.protocol.StreamCommand;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * A command that writes, as an event store sends it. A node of an earlier release reads it from the
 * network as the command alone.
 *
 * @param reservedTo is told when a transaction's part has its stream. Earlier releases ignore it
 */
public record Attempt(
    StreamCommand command, Stamp stamp, @Nullable ActorRef<AttemptReply.Reserved> reservedTo) {
  public Attempt(StreamCommand command, Stamp stamp) {
    this(command, stamp, /* reservedTo= */ null);
  }
}

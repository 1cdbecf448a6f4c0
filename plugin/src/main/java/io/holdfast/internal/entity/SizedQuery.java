// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.SizeBound;

/**
 * A query as an event store sends it. It also asks for the size of the stream's rows, because the
 * caller's node reads them. A node of an earlier release reads it from the network as the command
 * alone, and sends the plain reply.
 */
public record SizedQuery(StreamCommand.GetInfo command) {
  /** Only a {@link StreamReply.Info} crosses the network in this form. */
  public record Answer(StreamReply.ToGetInfo reply, SizeBound sizes) {
    /** A reply that tells no sizes. */
    public static Answer of(StreamReply.ToGetInfo reply) {
      return new Answer(reply, SizeBound.NONE);
    }
  }
}

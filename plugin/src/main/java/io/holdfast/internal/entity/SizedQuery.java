// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.memory.SizeBound;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * A query as an event store sends it. It also asks for the size of the stream's rows, because the
 * caller's node reads them. A node of an earlier release reads it from the network as the command
 * alone, and sends the plain reply.
 *
 * @param previewTo may get the probable answer, at most once, while the stream confirms it
 */
public record SizedQuery(StreamCommand.GetInfo command, @Nullable ActorRef<Answer> previewTo) {
  /**
   * An answer, or its preview. Only a {@link StreamReply.Info} crosses the network in this form. A
   * preview that its answer has overtaken is a dead letter.
   *
   * @param isPreviewSettled whether the stream knows by now that the events of the query's preview
   *     were settled when it was sent
   */
  public record Answer(StreamReply.ToGetInfo reply, SizeBound sizes, boolean isPreviewSettled)
      implements DeadLetterSuppression {
    /** A reply that tells no sizes. */
    public static Answer of(StreamReply.ToGetInfo reply) {
      return new Answer(reply, SizeBound.NONE, /* isPreviewSettled= */ false);
    }
  }
}

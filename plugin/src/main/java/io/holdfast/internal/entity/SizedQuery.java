// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.memory.SizeBound;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The message with which the event store asks a stream's actor for its version and metadata. The
 * reply also bounds the size of the stream's rows, so that the caller's node can size its reads of
 * the events. The configuration names this class, so it must not be renamed.
 *
 * @param previewTo may get the probable answer early, at most once, while the actor confirms it.
 *     The caller can then start to read
 */
public record SizedQuery(StreamCommand.GetInfo command, @Nullable ActorRef<Answer> previewTo) {
  /**
   * The final answer, or its preview. Only a {@link StreamReply.Info} crosses the network in this
   * form. A preview that arrives after its answer is a harmless dead letter.
   *
   * @param isPreviewSettled whether the events up to the previewed version were already final when
   *     the preview was sent, so that the caller may use what it has read
   */
  public record Answer(StreamReply.ToGetInfo reply, SizeBound sizes, boolean isPreviewSettled)
      implements DeadLetterSuppression {
    /** A reply that tells no sizes. */
    public static Answer of(StreamReply.ToGetInfo reply) {
      return new Answer(reply, SizeBound.NONE, /* isPreviewSettled= */ false);
    }
  }
}

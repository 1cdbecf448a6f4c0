// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamReply;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A change of the whole stream that is in flight. A refused one writes nothing, but confirms that
 * this node still owns the stream, because the refusal could otherwise rest on an outdated state.
 *
 * @param refusal {@code null} if the change is made
 * @param change {@code null} if no command has asked for it
 */
record ChangeInFlight(
    StreamState stream,
    StreamState.Effect effect,
    StreamReply.@Nullable ToChange refusal,
    @Nullable PendingChange change)
    implements InFlight {

  static ChangeInFlight of(PendingChange pending, StreamState stream) {
    return new ChangeInFlight(
        stream,
        stream.effectOf(pending.command().change()),
        stream
            .refuseChange(pending.command().change(), pending.command().expectedVersion())
            .orElse(null),
        pending);
  }

  /** Deletes events that the stream no longer keeps. */
  static ChangeInFlight deletion(long to, StreamState stream) {
    return new ChangeInFlight(stream, new StreamState.Effect(to, Optional.empty()), null, null);
  }

  /** Stores a blank stream as it is, which gives it an owner. */
  static ChangeInFlight creation(StreamState stream) {
    return new ChangeInFlight(
        stream, new StreamState.Effect(0, Optional.of(StreamProperties.NONE)), null, null);
  }

  boolean isOfRetention() {
    return change == null && !storesProperties();
  }

  boolean storesProperties() {
    return refusal == null && effect.properties().isPresent();
  }

  @Override
  public void send(StreamJournal journal) {
    if (refusal == null) {
      journal.change(effect);
    } else {
      journal.confirm();
    }
  }

  @Override
  public void succeed() {
    if (refusal == null) {
      stream.change(effect);
    }
    if (change != null) {
      change.command().replyTo().tell(refusal == null ? stream.info() : refusal);
    }
  }

  @Override
  public void fail(StreamReply.ToWrite reply) {
    if (change != null) {
      change.refuse(refusal == null ? reply : NOT_CONFIRMED);
    }
  }

  @Override
  public List<PendingCommands.Pending> withdraw(StreamReply.ToWrite reply, boolean nothingStored) {
    if (change != null && (nothingStored || refusal != null)) {
      return List.of(change);
    }
    fail(reply);
    return List.of();
  }
}

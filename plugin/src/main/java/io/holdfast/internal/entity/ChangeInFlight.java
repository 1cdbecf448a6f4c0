// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.criteria.Truncation;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A deletion, closing or change of metadata, from the moment when {@link StreamEntity} sends it to
 * the journal until the journal answers. Only then is it applied to the actor's state.
 *
 * <p>A refused change writes nothing, but confirms that this node still owns the stream. Suppose
 * that a deletion expects version 8, and the actor knows 7. Another node may have taken the stream
 * and appended event 8, so an immediate conflict could be false.
 *
 * @param refusal {@code null} if the change is made
 * @param change the caller's command; {@code null} for a {@link #deletion} or a {@link #creation}
 */
record ChangeInFlight(
    StreamState stream,
    StreamState.Effect effect,
    StreamReply.@Nullable ToChange refusal,
    @Nullable PendingChange change)
    implements InFlight {

  static ChangeInFlight of(PendingChange pending, StreamState stream) {
    var command = pending.command();
    StreamState.Effect effect = stream.effectOf(command.change());
    Optional<StreamReply.ToChange> refusal =
        stream.refuseChange(command.change(), command.expectedVersion());
    return new ChangeInFlight(stream, effect, refusal.orElse(null), pending);
  }

  /** Deletes events for retention: {@code maxCount} or {@code maxAge} no longer keeps them. */
  static ChangeInFlight deletion(long to, StreamState stream) {
    var effect = stream.effectOfExpiry(to);
    return new ChangeInFlight(stream, effect, /* refusal= */ null, /* change= */ null);
  }

  /** Stores an empty stream, so that it has an owner who can shut out late attempts. */
  static ChangeInFlight creation(StreamState stream) {
    var effect =
        new StreamState.Effect(
            /* deleteTo= */ 0, Optional.of(StreamProperties.NONE), Truncation.NONE);
    return new ChangeInFlight(stream, effect, /* refusal= */ null, /* change= */ null);
  }

  boolean isOfRetention() {
    return change == null && !storesProperties(); // neither a caller's command nor a creation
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
      return List.of(change); // It has had no effect, so the actor gets it back unanswered.
    }
    fail(reply);
    return List.of();
  }
}

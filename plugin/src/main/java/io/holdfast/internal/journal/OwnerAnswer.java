// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.memory.SizeBound;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.jspecify.annotations.Nullable;

/**
 * The journal's reply to an {@link OwnerRequest} from a stream's actor. A node owns a stream if it
 * is the only one that may write to it. {@link #correlation} repeats the request's number, so that
 * the actor can ignore replies to requests that it has abandoned.
 */
public sealed interface OwnerAnswer extends NoSerializationVerificationNeeded {
  long correlation();

  /** This actor system owned the stream at some moment after the request was sent. */
  record Confirmed(long correlation) implements OwnerAnswer {}

  /** All events are stored, and this actor system owned the stream. */
  record Appended(long correlation, SizeBound sizes) implements OwnerAnswer {}

  /** The events exceed a limit. They are not stored and never will be. */
  record Rejected(long correlation, Exception cause) implements OwnerAnswer {}

  /**
   * This actor system owns the stream, and this is the stream's state.
   *
   * @param highestSequenceNr the highest sequence number ever stored; 0 for a new stream
   * @param deletedTo the events up to this sequence number are deleted; 0 if none are
   * @param properties the properties that are stored with the stream; {@code null} if there are
   *     none
   * @param epoch changes with each claim of the stream; 0 for a stream without an owner
   */
  record State(
      long correlation,
      long highestSequenceNr,
      long deletedTo,
      @Nullable String properties,
      Truncation truncation,
      long epoch,
      SizeBound sizes)
      implements OwnerAnswer {}

  /** This actor system owns the stream, but its id belongs to a persistent actor. */
  record OfActor(State state) implements OwnerAnswer {
    @Override
    public long correlation() {
      return state.correlation();
    }
  }

  /** The stream had this state after the request was sent. This actor system does not own it. */
  record Seen(State state) implements OwnerAnswer {
    @Override
    public long correlation() {
      return state.correlation();
    }
  }

  /**
   * The request has failed, for example because another node has taken the stream over. The actor
   * must recover. A {@link StorageException} tells whether the request may have taken effect.
   */
  record Failed(long correlation, Throwable cause) implements OwnerAnswer {}
}

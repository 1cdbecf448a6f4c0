// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.criteria.Truncation;
import io.holdfast.serialization.RecordedEvent;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;

/**
 * The messages that a stream's actor sends to the journal {@code holdfast.journal}. They extend
 * Pekko's journal protocol with what the event store needs: recovery without replay, checks of the
 * ownership, and transactions. A node owns a stream if it is the only one that may write to it.
 *
 * <p>The actor must belong to the journal's actor system, because the messages are not
 * serializable. Requests and writes of one stream are executed in the order in which they are sent.
 * Each request is answered once, with an {@link OwnerAnswer}.
 */
public sealed interface OwnerRequest extends NoSerializationVerificationNeeded {
  String persistenceId();

  /** A number that the answer repeats. */
  long correlation();

  ActorRef replyTo();

  /**
   * Makes this actor system the stream's owner without replaying events. Otherwise it works like a
   * recovery. The answer is {@link OwnerAnswer.State} or {@link OwnerAnswer.OfActor}.
   */
  record Recover(String persistenceId, long correlation, ActorRef replyTo) implements OwnerRequest {
    public Recover {
      requireNonNull(persistenceId, "persistenceId");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /**
   * Asks for the stream's current state without taking ownership. The answer is {@link
   * OwnerAnswer.Seen}. If the state cannot be determined that way, this works like {@link Recover}.
   */
  record ReadState(
      String persistenceId, long correlation, PreviewListener preview, ActorRef replyTo)
      implements OwnerRequest {}

  /** Gets the probable result of a {@link ReadState} early, and its confirmation, on any thread. */
  interface PreviewListener {
    /** Passes on the state, at most once, while the journal is still checking it. */
    void show(OwnerAnswer.State probable);

    /** Reports that the check has succeeded, so events read since {@link #show} may be used. */
    void confirm();
  }

  /**
   * Asks whether this actor system still owned the stream after the request was sent. An actor may
   * then answer from its memory as if it had asked all nodes. Any number of these requests may be
   * in flight. They share their cost with each other and with the writes. The answer is {@link
   * OwnerAnswer.Confirmed}.
   */
  record Confirm(String persistenceId, long correlation, ActorRef replyTo) implements OwnerRequest {
    public Confirm {
      requireNonNull(persistenceId, "persistenceId");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /**
   * Appends events of an event store to the stream, all or none, if this actor system owns it. The
   * answer is {@link OwnerAnswer.Appended} or {@link OwnerAnswer.Rejected}.
   *
   * @param highestSequenceNr the stream's highest sequence number; the events get the numbers after
   *     it
   * @param events at least one
   */
  record Append(
      String persistenceId,
      long correlation,
      long highestSequenceNr,
      List<RecordedEvent> events,
      ActorRef replyTo)
      implements OwnerRequest {
    public Append {
      requireNonNull(persistenceId, "persistenceId");
      requireNonNull(events, "events");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /**
   * Makes the stream a participant of a two-phase commit. Later requests of the stream wait until
   * the transaction is decided. After a commit, the answer is {@link OwnerAnswer.Appended}. After
   * an abort, the request fails and nothing is stored. A participant without events gets {@link
   * OwnerAnswer.Confirmed} in both cases.
   *
   * @param highestSequenceNr the stream's highest sequence number
   * @param events empty if the transaction only depends on that number
   * @param transaction a random id; a stream participates in a transaction at most once
   * @param prepared is called, on any thread, when this stream is ready to commit. Its stage must
   *     complete, and tells whether the transaction is committed. If it fails, the journal aborts
   *     the transaction unless that is already decided
   */
  record TakePart(
      String persistenceId,
      long correlation,
      long highestSequenceNr,
      List<RecordedEvent> events,
      UUID transaction,
      Supplier<CompletionStage<Boolean>> prepared,
      ActorRef replyTo)
      implements OwnerRequest {
    public TakePart {
      requireNonNull(persistenceId, "persistenceId");
      requireNonNull(events, "events");
      requireNonNull(transaction, "transaction");
      requireNonNull(prepared, "prepared");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /**
   * Deletes events and replaces the stream's properties in one step, if this actor system owns the
   * stream. The answer is {@link OwnerAnswer.State}.
   *
   * @param deleteTo the events up to this sequence number are deleted; 0 for none
   * @param properties the new properties; empty to keep the present ones
   */
  record Change(
      String persistenceId,
      long correlation,
      long deleteTo,
      Optional<String> properties,
      Truncation truncation,
      ActorRef replyTo)
      implements OwnerRequest {
    public Change {
      requireNonNull(persistenceId, "persistenceId");
      requireNonNull(properties, "properties");
      requireNonNull(replyTo, "replyTo");
    }
  }
}

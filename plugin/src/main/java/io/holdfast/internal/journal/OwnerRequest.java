// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.Objects.requireNonNull;

import io.holdfast.serialization.RecordedEvent;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;

/**
 * Requests that an actor can send to the journal {@code holdfast.journal}, in addition to Pekko's
 * journal protocol. The actor must belong to the same actor system, because the messages are not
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
   * Asks for the stream's present state. The answer is {@link OwnerAnswer.Seen} if that needs no
   * ownership; otherwise this works like {@link Recover}.
   */
  record Look(String persistenceId, long correlation, PreviewListener preview, ActorRef replyTo)
      implements OwnerRequest {}

  /** Gets the {@link io.holdfast.internal.fence.Preview} of a {@link Look}, on any thread. */
  interface PreviewListener {
    void show(OwnerAnswer.State probable);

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
   * Makes the stream take part in a transaction: an append to several streams, all or none. Later
   * requests of the stream wait until the transaction is decided. The answer is {@link
   * OwnerAnswer.Appended} after a commit. After an abort, the request has failed and nothing is
   * stored; a stream without events to append gets the same answer after both.
   *
   * @param highestSequenceNr the stream's highest sequence number
   * @param events none if the transaction only depends on that number
   * @param transaction a random id; a stream takes part in a transaction once at most
   * @param prepared is called when the transaction may be committed as far as this stream is
   *     concerned, on any thread. The stage must end: it tells whether the transaction is
   *     committed. If it fails, the journal aborts the transaction unless it is decided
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
      ActorRef replyTo)
      implements OwnerRequest {
    public Change {
      requireNonNull(persistenceId, "persistenceId");
      requireNonNull(properties, "properties");
      requireNonNull(replyTo, "replyTo");
    }
  }
}

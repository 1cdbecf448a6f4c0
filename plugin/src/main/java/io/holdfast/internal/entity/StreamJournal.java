// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.StorageException;
import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.internal.journal.OwnerRequest;
import io.holdfast.serialization.RecordedEvent;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.pattern.CircuitBreakerOpenException;

/**
 * The stream's connection to the journal. The journal's sequence numbers are the stream's versions.
 *
 * <p>The stream talks to the journal directly and is not an {@code EventSourcedBehavior}, because
 * it needs three things that such a behavior does not offer. It takes commands while a write is in
 * flight, so that they can share the next write. It recovers without replaying events. It learns
 * why a write failed without being stopped by the failure.
 */
final class StreamJournal {

  private final ActorRef journal;
  private final ActorRef self;
  private final String streamId;

  /** Distinguishes answers to the current request from answers to earlier ones. */
  private int attempt;

  StreamJournal(ActorRef journal, ActorRef self, String streamId) {
    this.journal = journal;
    this.self = self;
    this.streamId = streamId;
  }

  /**
   * Makes this node the stream's owner, without replaying events.
   *
   * @param expectsNew whether an append waits that expects the stream to be new
   */
  void recover(boolean expectsNew) {
    attempt++;
    journal.tell(new OwnerRequest.Recover(streamId, attempt, expectsNew, self), self);
  }

  /** Asks for the stream's state, without taking the stream if that can be avoided. */
  void look() {
    attempt++;
    journal.tell(new OwnerRequest.Look(streamId, attempt, self), self);
  }

  /** Changes the whole stream. */
  void change(StreamState.Effect effect) {
    attempt++;
    journal.tell(
        new OwnerRequest.Change(
            streamId,
            attempt,
            effect.deleteTo(),
            effect.properties().map(StreamProperties::json),
            self),
        self);
  }

  /**
   * Checks that the stream has not changed. Success means that this was true at some moment after
   * the call.
   */
  void confirm() {
    attempt++;
    journal.tell(new OwnerRequest.Confirm(streamId, attempt, self), self);
  }

  /** Writes the events after {@code version}, all or none. */
  void write(long version, List<RecordedEvent> events) {
    attempt++;
    journal.tell(new OwnerRequest.Append(streamId, attempt, version, events, self), self);
  }

  /**
   * Writes the events after {@code version} as a part of a transaction, or keeps the stream as it
   * is if there are none, until the transaction is decided. Success means that events are stored;
   * if there are none, it comes after any decision.
   *
   * @param patience the timeout for the decision
   */
  void takePart(long version, List<RecordedEvent> events, TransactionPart part, Duration patience) {
    attempt++;
    journal.tell(
        new OwnerRequest.TakePart(
            streamId,
            attempt,
            version,
            events,
            requireNonNull(part.transaction(), "transaction"),
            () -> part.prepared(patience),
            self),
        self);
  }

  /** Stops waiting for the answer to the current request. The answer will be ignored. */
  void abandon() {
    attempt++;
  }

  /** Whether this is the answer to the current request, which then ends. */
  boolean isEndedBy(OwnerAnswer answer) {
    if (answer.correlation() != attempt) {
      return false;
    }
    attempt++;
    return true;
  }

  /** The reason of a failure, as clients see it. */
  static String reason(Throwable cause) {
    return cause instanceof CircuitBreakerOpenException
        ? "the journal has failed too often, as it does when Cassandra does not answer, and refuses requests for a moment (circuit breaker); see its log"
        : String.valueOf(cause.getMessage());
  }

  /** Whether it is certain that a failed request has had no effect and never will. */
  static boolean hasNoEffect(Throwable cause) {
    return cause instanceof CircuitBreakerOpenException || StorageException.hasNoEffect(cause);
  }
}

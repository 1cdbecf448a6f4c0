// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.internal.journal.OwnerRequest;
import io.holdfast.journal.JournalException;
import io.holdfast.serialization.RecordedEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.pattern.CircuitBreakerOpenException;

/**
 * The stream's connection to the journal. Only this class knows both vocabularies: sequence numbers
 * in the journal, versions in the event store.
 *
 * <p>The stream talks to the journal directly and is not an {@code EventSourcedBehavior}, because
 * it needs three things that such a behavior does not offer. It takes commands while a write is in
 * flight, so that they can share the next write. It recovers without replaying events. It learns
 * why a write failed without being stopped by the failure.
 */
final class StreamJournal {
  /** The journal's answer, in the terms of the event store. */
  sealed interface Answer {}

  /** This node owns the stream, and this is its state. All events up to its version are settled. */
  record Stands(long version, long deletedTo, StreamProperties properties) implements Answer {}

  /** The whole write is stored, and this node owned the stream. */
  record Written() implements Answer {}

  /** Nothing of the write is stored. */
  record Rejected(Throwable cause) implements Answer {}

  /**
   * The request failed, and the stream must recover.
   *
   * @param nothingStored whether it is certain that the request has had no effect and never will
   */
  record Failed(Throwable cause, boolean nothingStored) implements Answer {}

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
   * Makes this node the stream's owner, without replaying events. The answer is {@link Stands}.
   *
   * @param expectsNew whether an append waits that expects the stream to be new
   */
  void recover(boolean expectsNew) {
    attempt++;
    journal.tell(new OwnerRequest.Recover(streamId, attempt, expectsNew, self), self);
  }

  /** Changes the whole stream. The answer is {@link Stands}. */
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
   * Checks that the stream has not changed. The answer {@link Written} means that this was true at
   * some moment after the call.
   */
  void confirm() {
    attempt++;
    journal.tell(new OwnerRequest.Confirm(streamId, attempt, self), self);
  }

  /** Writes the events after {@code version}, all or none. The answer is {@link Written}. */
  void write(long version, List<RecordedEvent> events) {
    attempt++;
    journal.tell(new OwnerRequest.Append(streamId, attempt, version, events, self), self);
  }

  /**
   * Writes the events after {@code version} as a part of a transaction, or keeps the stream as it
   * is if there are none, until the transaction is decided. The answer {@link Written} means that
   * events are stored; if there are none, it comes after any decision.
   *
   * @param patience how long to wait for the decision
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

  /** Translates an answer of the journal. Empty if it needs no reaction. */
  Optional<Answer> interpret(OwnerAnswer message) {
    if (message instanceof OwnerAnswer.State stands) {
      return ended(message.correlation(), stands(stands));
    } else if (message instanceof OwnerAnswer.Failed failed) {
      return ended(message.correlation(), failed(failed.cause()));
    } else if (message instanceof OwnerAnswer.Rejected rejected) {
      return ended(message.correlation(), new Rejected(rejected.cause()));
    }
    return ended(message.correlation(), new Written());
  }

  private static Answer stands(OwnerAnswer.State state) {
    try {
      return new Stands(
          state.highestSequenceNr(), state.deletedTo(), StreamProperties.of(state.properties()));
    } catch (IllegalArgumentException unreadable) {
      return new Failed(unreadable, false);
    }
  }

  /** Ignores answers to earlier requests. */
  private Optional<Answer> ended(long answered, Answer answer) {
    if (answered != attempt) {
      return Optional.empty();
    }
    attempt++;
    return Optional.of(answer);
  }

  /** The reason of a failure, as clients see it. */
  static String reason(Throwable cause) {
    return cause instanceof CircuitBreakerOpenException
        ? "the journal has failed too often, as it does when Cassandra does not answer, and refuses requests for a moment (circuit breaker); see its log"
        : String.valueOf(cause.getMessage());
  }

  private static Failed failed(Throwable cause) {
    boolean nothingStored =
        cause instanceof CircuitBreakerOpenException
            || (cause instanceof JournalException failure
                && failure.outcome() == JournalException.Outcome.UNAVAILABLE);
    return new Failed(cause, nothingStored);
  }
}

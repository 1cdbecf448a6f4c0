// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.OverloadException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.internal.journal.OwnerRequest;
import io.holdfast.serialization.RecordedEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.pattern.CircuitBreakerOpenException;

/**
 * Sends the requests of one stream's actor to the journal, one at a time, and recognizes their
 * answers. The journal's sequence numbers are the stream's versions.
 *
 * <p>The actor talks to the journal directly, because Pekko's {@code EventSourcedBehavior} lacks
 * three things that it needs. It accepts commands while a write is in flight, so that they can
 * share the next write. It recovers without replaying events. And it learns why a write failed
 * without being stopped.
 *
 * <p>All streams of a node share a limited number of slots for journal requests, called turns here.
 * This bounds the node's load, however many other nodes send to it.
 */
final class StreamJournal {
  private final StreamEntity.Environment environment;
  private final ActorRef self;
  private final String streamId;

  /** Distinguishes answers to the current request from answers to earlier ones. */
  private int currentCorrelation;

  /** Completing it ends the current request's turn, so that another stream's request may begin. */
  private CompletableFuture<Done> turn = CompletableFuture.completedFuture(Done.done());

  StreamJournal(StreamEntity.Environment environment, ActorRef self, String streamId) {
    this.environment = environment;
    this.self = self;
    this.streamId = streamId;
  }

  /** Makes this node the stream's owner, without replaying events. */
  void recover(long bytesOfWaitingCommands) {
    send(new OwnerRequest.Recover(streamId, begin(), self), bytesOfWaitingCommands);
  }

  /** Asks for the stream's state, without taking the stream if that can be avoided. */
  void readState(Previews previews) {
    send(new OwnerRequest.ReadState(streamId, begin(), previews, self), /* bytes= */ 0);
  }

  void change(StreamState.Effect effect) {
    Optional<String> properties = effect.properties().map(StreamProperties::json);
    send(
        new OwnerRequest.Change(
            streamId, begin(), effect.deleteTo(), properties, effect.truncation(), self),
        0);
  }

  /** Checks that this node still owns the stream, at some moment after this call. */
  void confirm() {
    send(new OwnerRequest.Confirm(streamId, begin(), self), /* bytes= */ 0);
  }

  /** Writes the events after {@code version}, all or none. */
  void write(long version, List<RecordedEvent> events) {
    send(new OwnerRequest.Append(streamId, begin(), version, events, self), bytesOf(events));
  }

  /**
   * Reserves the stream for a transaction until the commit or abort. With events, it writes them
   * after {@code version}, and succeeds only after a commit. Without events, it only keeps the
   * stream unchanged, and succeeds after an abort, too.
   */
  void takePart(
      long version, List<RecordedEvent> events, Participant participant, Duration decisionTimeout) {
    int correlation = begin();
    CompletableFuture<Done> ownTurn = turn;
    UUID id = requireNonNull(participant.transaction(), "transaction");
    Supplier<CompletionStage<Boolean>> onPrepared =
        () -> {
          ownTurn.complete(Done.done()); // The transaction's other streams may need the turn.
          return participant.prepared(decisionTimeout); // Votes, and awaits the decision.
        };
    send(
        new OwnerRequest.TakePart(streamId, correlation, version, events, id, onPrepared, self),
        bytesOf(events));
  }

  private static long bytesOf(List<RecordedEvent> events) {
    long bytes = 0;
    for (RecordedEvent event : events) {
      bytes += event.data().sizeInBytes();
    }
    return bytes;
  }

  /** Makes a new request the current one, with its own turn. Returns its correlation number. */
  private int begin() {
    turn = new CompletableFuture<>();
    return ++currentCorrelation;
  }

  private void send(OwnerRequest request, long bytes) {
    CompletableFuture<Done> ownTurn = turn;
    Supplier<CompletionStage<Done>> inTurn =
        () -> {
          environment
              .mayHost()
              .get()
              .whenComplete((allowed, refusal) -> {
                if (refusal != null) {
                  self.tell(
                      new OwnerAnswer.Failed(request.correlation(), Stages.unwrap(refusal)), self);
                } else if (!ownTurn.isDone()) { // Otherwise it was abandoned while it waited.
                  environment.journal().tell(request, self);
                }
              });
          return ownTurn;
        };
    Function<StreamReply.ToAny, Done> ifRefused =
        refusal -> {
          self.tell(new OwnerAnswer.Failed(request.correlation(), failure(refusal)), self);
          return Done.done();
        };
    environment.turns().run(bytes, environment.settings().turnTimeout(), inTurn, ifRefused);
  }

  private static StorageException failure(StreamReply.ToAny refusal) {
    return refusal instanceof StreamReply.Overloaded full
        ? new StorageException(full.reason(), Effect.NONE, new OverloadException(full.reason()))
        : new StorageException(((StreamReply.Unavailable) refusal).reason(), Effect.NONE);
  }

  /** Stops waiting for the answer to the current request. The answer will be ignored. */
  void abandon() {
    currentCorrelation++;
    turn.complete(Done.done());
  }

  /** Whether this is the answer to the current request, which then ends. */
  boolean isEndedBy(OwnerAnswer answer) {
    if (answer.correlation() != currentCorrelation) {
      return false;
    }
    abandon();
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

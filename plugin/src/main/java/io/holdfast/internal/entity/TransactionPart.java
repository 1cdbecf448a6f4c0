// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.attempt.AttemptReply;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * A stream's side of a {@link StreamTransaction}. Only the stream's actor uses it, except for
 * {@link #prepared}, which the journal calls. It passes these states:
 *
 * <ol>
 *   <li>Queued. It ends here if it is refused, or if it is a trial, which {@link #fits} answers.
 *   <li>{@link #reserved}: its write has begun, and the transaction may go on to its next stream.
 *   <li>{@link #prepared}: its events are written, and the stream waits for the decision.
 *   <li>{@linkplain #decide Decided}: the journal learns of the commit or the abort.
 *   <li>{@linkplain #end Ended}: the sender of the decision gets the write's outcome.
 * </ol>
 */
final class TransactionPart {
  private final @Nullable UUID transaction;
  private final ActorRef<StreamReply.ToPrepare> replyTo;
  private final ActorRef<StreamCommand> stream;
  private final @Nullable ActorRef<AttemptReply.Reserved> reservedTo;
  private final long arrivedNanos = System.nanoTime();
  private final CompletableFuture<Boolean> committed = new CompletableFuture<>();
  private volatile boolean hasSaidPrepared;

  /** Gets an answer when this stream has acted on the decision. */
  private @Nullable ActorRef<StreamReply.ToAppend> decisionReplyTo;

  TransactionPart(
      StreamCommand.Prepare command,
      ActorRef<StreamCommand> stream,
      @Nullable ActorRef<AttemptReply.Reserved> reservedTo) {
    this.transaction = command.transaction().orElse(null);
    this.replyTo = command.replyTo();
    this.stream = stream;
    this.reservedTo = reservedTo;
  }

  /** The transaction; {@code null} for a trial, which only asks whether the events fit. */
  @Nullable UUID transaction() {
    return transaction;
  }

  /**
   * Whether this part has waited so long for its turn that its sender may give up before it gets an
   * answer. It would block the stream until its transaction is aborted, and the parts behind it
   * would become stale as well. A quarter of the time is left for the write; a trial has none.
   */
  boolean isStale(Duration senderWait, long nowNanos) {
    long maxWaitNanos = transaction == null ? senderWait.toNanos() : senderWait.toNanos() / 4 * 3;
    return nowNanos - arrivedNanos > maxWaitNanos;
  }

  /** Whether the stream has said that it is prepared, or has heard a decision. */
  boolean hasBegun() {
    return hasSaidPrepared || decisionReplyTo != null;
  }

  void reserved() {
    if (reservedTo != null) {
      reservedTo.tell(new AttemptReply.Reserved());
    }
  }

  /** Whether the transaction goes on to later streams as soon as this one is {@link #reserved}. */
  boolean overlapsLaterParts() {
    return reservedTo != null;
  }

  void fits() {
    replyTo.tell(new StreamReply.Prepared(null)); // A trial has no actor that awaits a decision.
  }

  /** Answers "prepared". The result is true for a commit, and fails if no decision comes. */
  CompletionStage<Boolean> prepared(Duration decisionTimeout) {
    hasSaidPrepared = true;
    replyTo.tell(new StreamReply.Prepared(stream));
    return Stages.limited(decisionTimeout, committed, SharedThreads.workers());
  }

  /** Hears the decision. Returns false if it is about another transaction. */
  boolean decide(StreamCommand.EndTransaction decision) {
    if (!decision.transaction().equals(transaction)) {
      return false;
    }
    decisionReplyTo = decision.replyTo();
    committed.complete(decision.committed());
    return true;
  }

  /** Answers the decision, or else the request to prepare, unless that has its answer already. */
  void end(StreamReply.ToAppend reply) {
    if (decisionReplyTo != null) {
      decisionReplyTo.tell(reply);
    } else if (!hasSaidPrepared) {
      replyTo.tell(reply);
    }
  }
}

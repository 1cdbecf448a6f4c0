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
 * One stream's side of a two-phase commit, which {@link StreamTransaction} coordinates on the
 * caller's node. Only the stream's actor uses it, except for {@link #prepared}, which the journal
 * calls. It goes through these states:
 *
 * <ol>
 *   <li>Queued. It ends here if it is refused, or if it is a dry run (a <em>trial</em>), which
 *       {@link #fits} answers.
 *   <li>{@link #reserved}: its write has begun, and the coordinator may ask its next stream.
 *   <li>{@link #prepared}: its events are written, it has voted, and it waits for the decision.
 *   <li>{@linkplain #decide Decided}: the journal learns of the commit or the abort.
 *   <li>{@linkplain #end Ended}: the coordinator gets the write's outcome.
 * </ol>
 */
final class Participant {
  private final @Nullable UUID transaction;
  private final ActorRef<StreamReply.ToPrepare> replyTo;
  private final ActorRef<StreamCommand> stream;
  private final @Nullable ActorRef<AttemptReply.Reserved> reservedTo;
  private final long arrivedNanos = System.nanoTime();
  private final CompletableFuture<Boolean> committed = new CompletableFuture<>();
  private volatile boolean hasSaidPrepared;

  /** Gets an answer when this stream has acted on the decision. */
  private @Nullable ActorRef<StreamReply.ToAppend> decisionReplyTo;

  Participant(
      StreamCommand.Prepare command,
      ActorRef<StreamCommand> stream,
      @Nullable ActorRef<AttemptReply.Reserved> reservedTo) {
    this.transaction = command.transaction().orElse(null);
    this.replyTo = command.replyTo();
    this.stream = stream;
    this.reservedTo = reservedTo;
  }

  /**
   * The transaction's id; {@code null} for a dry run, which only asks whether the append would
   * succeed.
   */
  @Nullable UUID transaction() {
    return transaction;
  }

  /**
   * Whether it has been queued for so long that the coordinator may time out before it is answered.
   * It would then block the stream until the abort, and make the participants behind it stale as
   * well. A quarter of the time is reserved for the write, except in a dry run.
   */
  boolean isStale(Duration senderWait, long nowNanos) {
    long maxWaitNanos = transaction == null ? senderWait.toNanos() : senderWait.toNanos() / 4 * 3;
    return nowNanos - arrivedNanos > maxWaitNanos;
  }

  /** Whether the stream has voted "prepared", or has received a decision. */
  boolean hasBegun() {
    return hasSaidPrepared || decisionReplyTo != null;
  }

  void reserved() {
    if (reservedTo != null) {
      reservedTo.tell(new AttemptReply.Reserved());
    }
  }

  /** Whether the coordinator asks further streams as soon as this one is {@link #reserved}. */
  boolean overlapsLaterParticipants() {
    return reservedTo != null;
  }

  void fits() {
    replyTo.tell(new StreamReply.Prepared(null)); // After a dry run, nobody awaits a decision.
  }

  /** Votes "prepared". The result is true for a commit, and fails if no decision comes in time. */
  CompletionStage<Boolean> prepared(Duration decisionTimeout) {
    hasSaidPrepared = true;
    replyTo.tell(new StreamReply.Prepared(stream));
    return Stages.limited(decisionTimeout, committed, SharedThreads.workers());
  }

  /** Receives the decision. Returns false if it is about another transaction. */
  boolean decide(StreamCommand.EndTransaction decision) {
    if (!decision.transaction().equals(transaction)) {
      return false;
    }
    decisionReplyTo = decision.replyTo();
    committed.complete(decision.committed());
    return true;
  }

  /**
   * Replies to the decision, or else to the request to prepare, unless that was answered already.
   */
  void end(StreamReply.ToAppend reply) {
    if (decisionReplyTo != null) {
      decisionReplyTo.tell(reply);
    } else if (!hasSaidPrepared) {
      replyTo.tell(reply);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.JournalProtocol.RecoverySuccess;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessagesFailure;
import org.apache.pekko.persistence.JournalProtocol.ReplayedMessage;
import org.apache.pekko.persistence.PersistentRepr;
import org.jspecify.annotations.Nullable;

/**
 * A persistent actor's request to recover, and the only way for answers to that actor. Nothing is
 * sent after the replay has ended or has been abandoned; {@link OpenReplays} says why. Thread-safe.
 *
 * <p>The actor's mailbox gets the next answer only when the actor has taken the previous one. If an
 * event handler throws, no further event is then in that mailbox. Pekko would put such events into
 * the stash of the next incarnation, where each blocks the commands behind it, and the passivation.
 */
public final class ReplayRequest {
  /** A name, because Pekko 1 does not have the class. */
  private static final String OFFER_OF_BATCHES =
      "org.apache.pekko.persistence.JournalProtocol$ReplayMessagesWithBatching";

  /** Boxed, because each probe carries it. */
  final Long id;

  private final ReplayMessages request;
  private final OpenReplays replays;
  private volatile Consumer<Object> answers = this::deliver;

  @GuardedBy("this")
  private boolean isOpen = true;

  @GuardedBy("this")
  private final Queue<Object> unsent = new ArrayDeque<>();

  /** Completes when all answers are taken; null while none is in the actor's mailbox. */
  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> taken;

  ReplayRequest(long id, ReplayMessages request, OpenReplays replays) {
    this.id = id;
    this.request = request;
    this.replays = replays;
  }

  /**
   * Whether an actor of Pekko 2 offers to recover in batches of sequence numbers. The protocol lets
   * a journal ignore this offer, and ours does. It paces a replay itself, in pages that are also
   * limited in bytes, and reads the whole range from one state of the stream.
   */
  public static boolean offersBatches(Object message) {
    return message.getClass().getName().equals(OFFER_OF_BATCHES);
  }

  /**
   * Returns {@code null} if the message is something else. {@link RecoveryMailbox} has opened the
   * request already, unless the application has given the journal another dispatcher.
   */
  public static @Nullable ReplayRequest of(Object message, ActorSystem system) {
    if (message instanceof ReplayMessages replay) {
      return OpenReplays.of(system).open(replay);
    }
    return message instanceof ReplayRequest opened ? opened : null;
  }

  private static IllegalStateException abandoned() {
    return new IllegalStateException("the actor stopped before its recovery was complete");
  }

  public String persistenceId() {
    return request.persistenceId();
  }

  public long fromSequenceNr() {
    return request.fromSequenceNr();
  }

  public long toSequenceNr() {
    return request.toSequenceNr();
  }

  public long maxEvents() {
    return request.max();
  }

  public ActorRef actor() {
    return request.persistentActor();
  }

  /** Puts a step in front of the delivery. Call it before the first answer. */
  void routeThrough(UnaryOperator<Consumer<Object>> step) {
    answers = step.apply(this::deliver);
  }

  public void send(PersistentRepr event) {
    answers.accept(new ReplayedMessage(event));
  }

  public void succeed(long highestSequenceNr) {
    answers.accept(new RecoverySuccess(highestSequenceNr));
  }

  public void fail(Throwable cause) {
    answers.accept(new ReplayMessagesFailure(cause));
  }

  static boolean isLast(Object answer) {
    return !(answer instanceof ReplayedMessage);
  }

  private synchronized void deliver(Object answer) {
    if (!isOpen) {
      return;
    }
    if (taken == null) {
      taken = new CompletableFuture<>();
      tell(answer);
    } else {
      unsent.add(answer);
    }
  }

  @GuardedBy("this")
  private void tell(Object answer) {
    if (isLast(answer)) {
      close();
      actor().tell(answer, ActorRef.noSender());
    } else {
      actor().tell(answer, ActorRef.noSender());
      replays.probe(this);
    }
  }

  void onTaken() {
    CompletableFuture<Void> done;
    synchronized (this) {
      done = taken;
      Object next = unsent.poll();
      if (next == null) {
        taken = null;
      } else {
        tell(next);
        if (!isLast(next)) {
          return;
        }
      }
    }
    if (done != null) {
      done.complete(null);
    }
  }

  /**
   * Completes when the actor has taken the events that it was sent. Fails if it has stopped, or has
   * abandoned the replay.
   */
  public synchronized CompletableFuture<Void> whenTaken() {
    if (!isOpen) {
      return failedFuture(abandoned());
    }
    return taken == null ? completedFuture(null) : taken;
  }

  /** The actor gets no further answer. */
  public void abandon() {
    CompletableFuture<Void> pending;
    synchronized (this) {
      close();
      pending = taken;
    }
    if (pending != null) {
      pending.completeExceptionally(abandoned());
    }
  }

  @GuardedBy("this")
  private void close() {
    isOpen = false;
    unsent.clear();
    replays.remove(this);
  }
}

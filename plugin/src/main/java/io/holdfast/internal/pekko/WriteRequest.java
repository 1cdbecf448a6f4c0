// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.JournalProtocol.WriteMessages;
import org.apache.pekko.persistence.NonPersistentRepr;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * A persistent actor's write request, in Pekko's journal protocol. The actor first receives the
 * outcome of the request, and then the outcome of each event in order. The sender of an event's
 * outcome is the sender of the command to the actor.
 */
public final class WriteRequest {
  private final WriteMessages request;
  private final ActorRef journal;

  private WriteRequest(WriteMessages request, ActorRef journal) {
    this.request = request;
    this.journal = journal;
  }

  /** Returns {@code null} if the message is something else. */
  public static @Nullable WriteRequest of(Object message, ActorRef journal) {
    return message instanceof WriteMessages write ? new WriteRequest(write, journal) : null;
  }

  public ActorRef actor() {
    return request.persistentActor();
  }

  /** The writes as the actor has sent them. */
  public List<AtomicWrite> writes() {
    return CollectionConverters.asJava(request.messages()).stream()
        .filter(AtomicWrite.class::isInstance)
        .map(AtomicWrite.class::cast)
        .toList();
  }

  /**
   * The writes as the event adapters make them.
   *
   * @param adapters the journal's {@code preparePersistentBatch}
   */
  public List<AtomicWrite> adapted(Function<Seq<PersistentEnvelope>, Seq<AtomicWrite>> adapters) {
    return CollectionConverters.asJava(adapters.apply(request.messages()));
  }

  /**
   * Tells the actor that its writes are stored or rejected.
   *
   * @param reasons for each atomic write the reason for its rejection, if it was rejected; empty if
   *     no write was rejected
   */
  public void succeed(List<Optional<Exception>> reasons) {
    Iterator<Optional<Exception>> rejections = reasons.iterator();
    tell(JournalProtocol.WriteMessagesSuccessful$.MODULE$, journal);
    int instance = request.actorInstanceId();
    for (PersistentEnvelope message : messages()) {
      Exception rejection =
          message instanceof AtomicWrite && rejections.hasNext()
              ? rejections.next().orElse(null)
              : null;
      tell(
          message,
          event ->
              rejection == null
                  ? new JournalProtocol.WriteMessageSuccess(event, instance)
                  : new JournalProtocol.WriteMessageRejected(event, rejection, instance));
    }
  }

  /** Tells the actor that all its writes have failed. */
  public void fail(Throwable cause) {
    tell(new JournalProtocol.WriteMessagesFailed(cause, writes().size()), journal);
    int instance = request.actorInstanceId();
    for (PersistentEnvelope message : messages()) {
      tell(message, event -> new JournalProtocol.WriteMessageFailure(event, cause, instance));
    }
  }

  private Iterable<PersistentEnvelope> messages() {
    return CollectionConverters.asJava(request.messages());
  }

  /**
   * Sends the outcome of one message. A message that is not stored ({@code defer}) is returned in
   * its place in the order, independently of the outcome of the others.
   */
  private void tell(PersistentEnvelope message, Function<PersistentRepr, Object> answer) {
    if (message instanceof AtomicWrite write) {
      CollectionConverters.asJava(write.payload())
          .forEach(event -> tell(answer.apply(event), event.sender()));
    } else if (message instanceof NonPersistentRepr loop) {
      tell(
          new JournalProtocol.LoopMessageSuccess(loop.payload(), request.actorInstanceId()),
          loop.sender());
    }
  }

  private void tell(Object message, ActorRef sender) {
    request.persistentActor().tell(message, sender);
  }
}

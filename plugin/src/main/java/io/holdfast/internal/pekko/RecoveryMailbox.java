// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.apache.pekko.persistence.RecoveryPermitter;
import scala.Option;

/**
 * The mailbox of the journal and of Pekko's recovery permitter; {@code reference.conf} names it. It
 * is Pekko's unbounded one, but tells {@link OpenReplays} when an actor asks for a replay, and when
 * it asks for a permit or returns one. A mailbox runs on the sender's thread, so it sees an actor's
 * messages to both receivers in the order in which they were sent.
 */
public final class RecoveryMailbox implements MailboxType {
  /** Pekko calls this by reflection. */
  public RecoveryMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    MessageQueue queue = new UnboundedMailbox().create(owner, system);
    return system.isEmpty() ? queue : new Observed(queue, OpenReplays.of(system.get()));
  }

  private record Observed(MessageQueue queue, OpenReplays replays) implements MessageQueue {
    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      if (envelope.message() instanceof ReplayMessages replay) {
        queue.enqueue(receiver, envelope.copy(replays.open(replay), envelope.sender()));
        return;
      }
      if (envelope.message() instanceof RecoveryPermitter.Request) {
        replays.abandon(envelope.sender());
      }
      queue.enqueue(receiver, envelope);
    }

    @Override
    public Envelope dequeue() {
      return queue.dequeue();
    }

    @Override
    public int numberOfMessages() {
      return queue.numberOfMessages();
    }

    @Override
    public boolean hasMessages() {
      return queue.hasMessages();
    }

    @Override
    public void cleanUp(ActorRef owner, MessageQueue deadLetters) {
      queue.cleanUp(owner, deadLetters);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import io.holdfast.test.Patience;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;

/** A persistent actor whose state is the text of all its events. It answers with its state. */
public final class Notebook extends AbstractPersistentActor {
  /** Saves a snapshot, and deletes all events before it. */
  public static final Object COMPACT = new Object();

  private String text = "";
  private ActorRef asker = ActorRef.noSender();

  public static ActorRef open(ActorSystem system) {
    return system.actorOf(Props.create(Notebook.class, Notebook::new));
  }

  /** Sends {@link #COMPACT} or an event. The journal rejects an event that is no string. */
  public static Object ask(ActorRef notebook, Object command) throws Exception {
    return Patience.get(Patterns.ask(notebook, command, Patience.LIMIT));
  }

  @Override
  public String persistenceId() {
    return "notebook";
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(SnapshotOffer.class, offer -> text = (String) offer.snapshot())
        .match(String.class, event -> text += event)
        .build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(SaveSnapshotSuccess.class, saved -> deleteMessages(lastSequenceNr()))
        .match(DeleteMessagesSuccess.class, deleted -> asker.tell(text, getSelf()))
        .matchAny(this::handle)
        .build();
  }

  private void handle(Object command) {
    asker = getSender();
    if (COMPACT.equals(command)) {
      saveSnapshot(text);
    } else {
      persist(
          command,
          event -> {
            text += event;
            asker.tell(text, getSelf());
          });
    }
  }

  @Override
  public void onPersistRejected(Throwable cause, Object event, long sequenceNr) {
    asker.tell(text, getSelf());
  }
}

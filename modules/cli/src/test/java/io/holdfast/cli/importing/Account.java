// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.test.Patience;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;

/** A persistent actor whose state is the list of its amounts. It answers with state and number. */
final class Account extends AbstractPersistentActor {
  static final String TAG = "money";

  record Add(List<Integer> amounts, boolean tagged) {}

  record Save() {}

  record Delete(long toSequenceNr) {}

  record DeleteSnapshots(long toSequenceNr) {}

  record Read() {}

  private final String id;
  private final SnapshotSelectionCriteria from;
  private String state = "";
  private ActorRef asker = ActorRef.noSender();

  private Account(String id, SnapshotSelectionCriteria from) {
    this.id = id;
    this.from = from;
  }

  static ActorRef open(ActorSystem system, String id, SnapshotSelectionCriteria from) {
    return system.actorOf(Props.create(Account.class, () -> new Account(id, from)));
  }

  /** Sends commands one after the other, and returns the last answer. */
  static String ask(ActorRef account, Object... commands) throws Exception {
    Object answer = "";
    for (Object command : commands) {
      answer = Patience.get(Patterns.ask(account, command, Patience.LIMIT));
    }
    return (String) answer;
  }

  @Override
  public String persistenceId() {
    return id;
  }

  @Override
  public Recovery recovery() {
    return Recovery.create(from);
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(SnapshotOffer.class, offer -> state = (String) offer.snapshot())
        .match(Integer.class, amount -> state += "+" + amount)
        .build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Add.class, this::add)
        .match(Save.class, save -> later(() -> saveSnapshot(state)))
        .match(Delete.class, delete -> later(() -> deleteMessages(delete.toSequenceNr())))
        .match(
            DeleteSnapshots.class,
            delete ->
                later(() ->
                    deleteSnapshots(
                        SnapshotSelectionCriteria.create(delete.toSequenceNr(), Long.MAX_VALUE))))
        .match(Read.class, read -> later(this::answer))
        .match(SaveSnapshotSuccess.class, saved -> answer())
        .match(DeleteMessagesSuccess.class, deleted -> answer())
        .match(DeleteSnapshotsSuccess.class, deleted -> answer())
        .build();
  }

  private void add(Add add) {
    asker = getSender();
    List<Object> events = new ArrayList<>();
    for (int amount : add.amounts()) {
      events.add(add.tagged() ? new Tagged(amount, Set.of(TAG)) : amount);
      state += "+" + amount;
    }
    persistAll(events, event -> {});
    defer("stored", done -> answer());
  }

  private void later(Runnable request) {
    asker = getSender();
    request.run();
  }

  private void answer() {
    asker.tell(state + " at " + lastSequenceNr(), getSelf());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.get;

import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.test.Patience;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.Status;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import scala.Option;

/** A persistent actor whose state is its texts, joined. It answers each command with its state. */
final class Diary extends AbstractPersistentActor {
  static final String TAG = "diary";

  /** Persists one event for each letter. */
  record Write(String letters) {}

  record Save() {}

  /** Saves a {@link TestEvent} in the place of the state. */
  record SaveUnreadable(String text) {}

  record Delete(long toSequenceNr) {}

  private final String id;
  private final Recovery recovery;
  private final CompletableFuture<String> recovered;
  private String state = "";
  private ActorRef asker = ActorRef.noSender();

  private Diary(String id, Recovery recovery, CompletableFuture<String> recovered) {
    this.id = id;
    this.recovery = recovery;
    this.recovered = recovered;
  }

  /** Starts an actor, or throws the failure of its recovery. */
  static ActorRef open(JournalSystem node, String id) {
    return open(node, id, Recovery.create());
  }

  static ActorRef open(JournalSystem node, String id, Recovery recovery) {
    CompletableFuture<String> recovered = new CompletableFuture<>();
    ActorRef actor =
        node.system().actorOf(Props.create(Diary.class, () -> new Diary(id, recovery, recovered)));
    get(recovered);
    return actor;
  }

  /** Sends the commands to a new actor, stops it, and returns its state and sequence number. */
  static String run(JournalSystem node, String id, Object... commands) {
    ActorRef actor = open(node, id);
    for (Object command : commands) {
      ask(actor, command);
    }
    String state = ask(actor, new Write(""));
    node.system().stop(actor);
    return state;
  }

  static String ask(ActorRef actor, Object command) {
    return (String) get(Patterns.ask(actor, command, Patience.LIMIT));
  }

  static HoldfastReadJournal queries(JournalSystem node) {
    return PersistenceQuery.get(node.system())
        .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER);
  }

  /** The letters of an id that the feed has. */
  static String inFeed(JournalSystem node, String id) {
    return get(
        queries(node)
            .currentEventsByTag(TAG, Offset.noOffset())
            .filter(event -> event.persistenceId().equals(id))
            .runFold("", (all, event) -> all + event.event(), node.system()));
  }

  @Override
  public String persistenceId() {
    return id;
  }

  @Override
  public Recovery recovery() {
    return recovery;
  }

  @Override
  public String snapshotPluginId() {
    return "holdfast.snapshot-store";
  }

  @Override
  public void onRecoveryFailure(Throwable cause, Option<Object> event) {
    recovered.completeExceptionally(cause);
  }

  @Override
  public void onPersistFailure(Throwable cause, Object event, long sequenceNr) {
    asker.tell(new Status.Failure(cause), getSelf());
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(SnapshotOffer.class, offer -> state = (String) offer.snapshot())
        .match(String.class, letter -> state += letter)
        .match(RecoveryCompleted.class, done -> recovered.complete(state))
        .build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Write.class, this::write)
        .match(Save.class, save -> save(state))
        .match(SaveUnreadable.class, save -> save(new TestEvent(save.text())))
        .match(Delete.class, this::delete)
        .match(SaveSnapshotSuccess.class, saved -> answer())
        .match(DeleteMessagesSuccess.class, deleted -> answer())
        .build();
  }

  private void write(Write write) {
    asker = getSender();
    state += write.letters();
    persistAll(
        write
            .letters()
            .chars()
            .mapToObj(letter -> new Tagged(Character.toString(letter), Set.of(TAG)))
            .toList(),
        event -> {});
    defer("stored", done -> answer());
  }

  private void save(Object snapshot) {
    asker = getSender();
    saveSnapshot(snapshot);
  }

  private void delete(Delete delete) {
    asker = getSender();
    deleteMessages(delete.toSequenceNr());
  }

  private void answer() {
    asker.tell(state + " at " + lastSequenceNr(), getSelf());
  }
}

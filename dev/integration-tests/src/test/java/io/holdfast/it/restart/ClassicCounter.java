// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.restart;

import io.holdfast.it.restart.Witness.Point;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.OneForOneStrategy;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SupervisorStrategy;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.japi.pf.DeciderBuilder;
import org.apache.pekko.pattern.BackoffOpts;
import org.apache.pekko.pattern.BackoffSupervisor;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** A {@link Counter} as a classic actor. Only a restart without a backoff keeps its address. */
final class ClassicCounter extends AbstractPersistentActor {
  private final Counter counter;
  private final long acknowledgedAtStart;
  private Tally tally = Tally.EMPTY;

  private ClassicCounter(Counter counter) {
    this.counter = counter;
    this.acknowledgedAtStart = counter.witness().acknowledged();
  }

  /** Returns the actor's parent, which forwards commands. */
  static ActorRef start(ActorSystem system, Counter counter) {
    Props actor = Props.create(ClassicCounter.class, () -> new ClassicCounter(counter));
    return system.actorOf(
        counter.backoff().isZero()
            ? Props.create(Restarter.class, () -> new Restarter(actor))
            : BackoffSupervisor.props(
                BackoffOpts.onStop(actor, "counter", counter.backoff(), counter.backoff(), 0)));
  }

  /** Restarts its child after any exception, and stops with it. */
  private static final class Restarter extends AbstractActor {
    private final ActorRef child;

    Restarter(Props actor) {
      child = getContext().watch(getContext().actorOf(actor));
    }

    @Override
    public SupervisorStrategy supervisorStrategy() {
      return new OneForOneStrategy(
          DeciderBuilder.matchAny(failure -> SupervisorStrategy.restart()).build());
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Terminated.class, ended -> getContext().stop(getSelf()))
          .matchAny(message -> child.forward(message, getContext()))
          .build();
    }
  }

  private void pass(Point point) {
    counter.witness().pass(point, getSelf());
  }

  @Override
  public String persistenceId() {
    return counter.id();
  }

  @Override
  public String snapshotPluginId() {
    return counter.snapshots().pluginId();
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(
            SnapshotOffer.class,
            offer -> {
              pass(Point.SNAPSHOT_OFFERED);
              tally = Tally.ofSnapshot(offer.snapshot());
            })
        .match(
            Long.class,
            event -> {
              pass(Point.EVENT_REPLAYED);
              tally = tally.with(event);
            })
        .match(
            RecoveryCompleted.class,
            done -> {
              counter.witness().onRecovered(tally, lastSequenceNr(), acknowledgedAtStart);
              pass(Point.RECOVERED);
            })
        .build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Counter.Add.class, this::add)
        .match(SaveSnapshotSuccess.class, saved -> onSnapshot(saved.metadata().sequenceNr()))
        .match(DeleteMessagesSuccess.class, deleted -> onDeletion(deleted.toSequenceNr()))
        .build();
  }

  private void add(Counter.Add add) {
    pass(Point.COMMAND);
    long before = tally.count();
    persistAll(
        tally.nextEvents(add.events()),
        event -> {
          tally = tally.with(event);
          if (tally.count() == before + add.events()) {
            counter.witness().onStored(tally.count());
            pass(Point.EVENTS_STORED);
            add.stored().complete(null);
            snapshotIfDue(before);
          }
        });
  }

  private void snapshotIfDue(long before) {
    if (counter.snapshots().areTaken()
        && before / Counter.SNAPSHOT_EVERY < tally.count() / Counter.SNAPSHOT_EVERY) {
      saveSnapshot(tally.snapshot());
      pass(Point.SNAPSHOT_TAKEN);
    }
  }

  private void onSnapshot(long sequenceNr) {
    if (counter.snapshots() == Counter.Snapshots.DELETING_EVENTS) {
      deleteMessages(sequenceNr);
    }
    pass(Point.SNAPSHOT_STORED);
  }

  private void onDeletion(long sequenceNr) {
    deleteSnapshots(SnapshotSelectionCriteria.create(sequenceNr - 1, Long.MAX_VALUE));
    pass(Point.EVENTS_DELETED);
  }
}
